package io.cyxcloud.machine.log;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.kafka.broker.LogMetadata;
import io.cyxcloud.machine.log.core.LogStep;
import io.cyxcloud.runtime.access.ClusterTls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/** Reads and changes the log's membership through Kafka's Admin API. Calls block for up to 5 s. */
final class LogAdmin implements AutoCloseable {
    private static final int REQUEST_TIMEOUT_MS = 3_000;
    private static final int CALL_TIMEOUT_MS = 5_000;

    /** Kafka's cluster id and the registered brokers, including those that are down. */
    record Members(String clusterId, List<Integer> brokerIds) {}

    private final Admin admin;

    LogAdmin(String bootstrapServers, TlsFiles tls) {
        KafkaAccess kafka =
                new KafkaAccess(bootstrapServers, ClusterTls.clientProperties(Map.of(), tls));
        this.admin =
                Admin.create(
                        kafka.with(
                                Map.of(
                                        "client.id",
                                        "cyxcloud-log-replicas",
                                        "request.timeout.ms",
                                        REQUEST_TIMEOUT_MS,
                                        "default.api.timeout.ms",
                                        CALL_TIMEOUT_MS,
                                        "reconnect.backoff.max.ms",
                                        200)));
    }

    Members members() throws ExecutionException, InterruptedException {
        var cluster =
                admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true));
        return new Members(
                cluster.clusterId().get(), cluster.nodes().get().stream().map(Node::id).toList());
    }

    boolean hasAllLeaders() throws ExecutionException, InterruptedException {
        Set<String> names =
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
        return admin.describeTopics(names).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(partition -> partition.leader() != null && !partition.leader().isEmpty());
    }

    /**
     * Attempts all steps.
     *
     * @param cluster the registrations from which they were planned
     * @throws ExecutionException if any step failed, or its outcome is unknown
     */
    void apply(List<LogStep> steps, LogMetadata cluster)
            throws ExecutionException, InterruptedException {
        Map<ConfigResource, Collection<AlterConfigOp>> configs = new HashMap<>();
        Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
        List<KafkaFuture<Void>> results = new ArrayList<>();
        for (LogStep step : steps) {
            switch (step) {
                case LogStep.SetMinInSync(String topic, int count) ->
                        configs.put(
                                new ConfigResource(ConfigResource.Type.TOPIC, topic),
                                List.of(setMinInSync(count)));
                case LogStep.Reassign(String topic, int partition, List<Integer> replicas) ->
                        moves.put(
                                new TopicPartition(topic, partition),
                                Optional.of(new NewPartitionReassignment(replicas)));
                case LogStep.CancelReassignment(String topic, int partition) ->
                        moves.put(new TopicPartition(topic, partition), Optional.empty());
                case LogStep.AddVoter(int id) -> {
                    if (findVoter(id).isEmpty()) {
                        cluster.addVoter(admin, id).ifPresent(results::add);
                    }
                }
                case LogStep.RemoveVoter(int id) ->
                        findVoter(id)
                                .map(voter -> admin.removeRaftVoter(id, voter.replicaDirectoryId()))
                                .ifPresent(removal -> results.add(removal.all()));
                case LogStep.Unregister(int id) -> results.add(admin.unregisterBroker(id).all());
            }
        }
        if (!configs.isEmpty()) {
            results.add(admin.incrementalAlterConfigs(configs).all());
        }
        if (!moves.isEmpty()) {
            results.add(admin.alterPartitionReassignments(moves).all());
        }
        KafkaFuture.allOf(results.toArray(KafkaFuture<?>[]::new)).get();
    }

    private static AlterConfigOp setMinInSync(int count) {
        return new AlterConfigOp(
                new ConfigEntry(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, String.valueOf(count)),
                AlterConfigOp.OpType.SET);
    }

    /**
     * Must precede each change of voters. A broker of Kafka 4.2 keeps forwarding those changes to a
     * former controller, until another kind of request makes it look for the active one.
     */
    private Optional<QuorumInfo.ReplicaState> findVoter(int id)
            throws ExecutionException, InterruptedException {
        QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
        return quorum.voters().stream().filter(voter -> voter.replicaId() == id).findFirst();
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
