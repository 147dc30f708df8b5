package io.cyxcloud.admin.status;

import io.cyxcloud.admin.status.core.LogRedundancy;
import io.cyxcloud.backup.growth.GrowingTopics;
import io.cyxcloud.backup.growth.core.CountMismatch;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.log.AdminFutures;
import io.cyxcloud.runtime.log.BrokerLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@link LogRedundancy} of the catalogue's topics from any Kafka. It needs DESCRIBE and
 * DESCRIBE_CONFIGS on them, and uses what the cluster reveals beyond that. Thread-safe.
 */
public final class LogRedundancyReader implements AutoCloseable {
    private static final int TIMEOUT_MS = 2_000;

    private final Admin admin;
    private volatile boolean hasGrown;

    public LogRedundancyReader(CyxConfig.Kafka config) {
        this.admin =
                Admin.create(
                        BrokerLink.access(config)
                                .with(
                                        Map.of(
                                                "client.id", "cyxcloud-log-status",
                                                "request.timeout.ms", TIMEOUT_MS,
                                                "default.api.timeout.ms", TIMEOUT_MS)));
    }

    /**
     * Returns the current state. Blocks for a few seconds at most.
     *
     * @throws LogUnavailableException if no broker responds, or the request is denied
     */
    public LogRedundancy read() throws InterruptedException {
        List<String> names = Topics.ALL.stream().map(Topic::name).toList();
        var topics = admin.describeTopics(names).allTopicNames();
        var configs =
                admin.describeConfigs(names.stream().map(LogRedundancyReader::resource).toList());
        var reassignments = admin.listPartitionReassignments().reassignments();
        var quorum =
                admin.describeMetadataQuorum().quorumInfo().thenApply(LogRedundancyReader::voters);
        var registered =
                admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true));
        Map<TopicPartition, PartitionReassignment> moving = orElse(reassignments, Map.of());
        Map<ConfigResource, Config> settings = AdminFutures.get(configs.all());
        List<LogRedundancy.Partition> partitions = new ArrayList<>();
        Set<Integer> ids = new TreeSet<>();
        for (TopicDescription topic : AdminFutures.get(topics).values()) {
            int minInSync = minInSync(settings.get(resource(topic.name())));
            for (TopicPartitionInfo info : topic.partitions()) {
                var move = moving.get(new TopicPartition(topic.name(), info.partition()));
                partitions.add(partition(info, move, minInSync));
                ids.addAll(partitions.getLast().replicas());
            }
        }
        Map<String, TopicDescription> described = AdminFutures.get(topics);
        hasGrown =
                Topics.ALL.stream()
                                .filter(topic ->
                                        Topics.grows(topic)
                                                || topic.equals(Topics.WITH_INITIAL_COUNT))
                                .map(topic ->
                                        Objects.requireNonNull(described.get(topic.name()))
                                                .partitions()
                                                .size())
                                .distinct()
                                .count()
                        > 1;
        // Kafka before 4.0 cannot list the brokers that are down.
        List<Node> nodes = new ArrayList<>(orElse(registered.nodes(), List.of()));
        if (nodes.isEmpty()) {
            nodes.addAll(AdminFutures.get(admin.describeCluster().nodes()));
        }
        Set<Integer> voters = orElse(quorum, Set.of());
        boolean combined = ids(nodes).containsAll(voters);
        if (combined) {
            ids.addAll(voters);
        }
        return new LogRedundancy(
                ids.stream()
                        .map(id -> replica(id, nodes, combined && voters.contains(id)))
                        .toList(),
                partitions);
    }

    /** Checks the partition counts, unless the last {@link #read} found the initial ones. */
    Optional<CountMismatch> mismatch() throws InterruptedException {
        return hasGrown ? GrowingTopics.mismatch(admin) : Optional.empty();
    }

    private static LogRedundancy.Partition partition(
            TopicPartitionInfo info, @Nullable PartitionReassignment move, int minInSync) {
        boolean hasLeader = info.leader() != null && !info.leader().isEmpty();
        Set<Integer> inSync = hasLeader ? ids(info.isr()) : Set.of();
        Set<Integer> replicas = new TreeSet<>(ids(info.replicas()));
        if (move != null) {
            replicas.removeIf(id -> move.addingReplicas().contains(id) && !inSync.contains(id));
        }
        // Kafka caps the setting at the number of replicas.
        return new LogRedundancy.Partition(
                replicas, inSync, Math.min(minInSync, info.replicas().size()));
    }

    private static LogRedundancy.Replica replica(int id, List<Node> nodes, boolean voter) {
        String name = "broker " + id;
        for (Node node : nodes) {
            if (node.id() == id) {
                boolean isDisk = node.hasRack() && DiskName.parse(node.rack()).isPresent();
                return new LogRedundancy.Replica(
                        id, isDisk ? node.rack() : name, node.host(), !node.isFenced(), voter);
            }
        }
        return new LogRedundancy.Replica(id, name, name, false, voter);
    }

    private static int minInSync(@Nullable Config config) {
        ConfigEntry entry =
                config == null ? null : config.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);
        return entry == null || entry.value() == null ? 1 : Integer.parseInt(entry.value().strip());
    }

    private static Set<Integer> voters(QuorumInfo quorum) {
        return quorum.voters().stream()
                .map(QuorumInfo.ReplicaState::replicaId)
                .collect(Collectors.toSet());
    }

    private static Set<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).collect(Collectors.toSet());
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    /** A managed Kafka may deny or lack these calls. */
    private static <T> T orElse(KafkaFuture<T> future, T fallback) throws InterruptedException {
        try {
            return AdminFutures.get(future);
        } catch (LogUnavailableException e) {
            if (e.getCause() != null && e.getCause().getCause() instanceof RetriableException) {
                throw e;
            }
            return fallback;
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
