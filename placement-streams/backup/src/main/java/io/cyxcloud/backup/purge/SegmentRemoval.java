package io.cyxcloud.backup.purge;

import io.cyxcloud.backup.checkpoint.CheckpointLeader;
import io.cyxcloud.backup.purge.core.ReplicaShrinkage;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.integrity.DerivedTopics;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.server.PlacementService;
import io.cyxcloud.runtime.log.AdminFutures;
import io.cyxcloud.runtime.log.ReplicaSizes;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the records that can hold object data from the brokers' disks. Truncation alone does not:
 * a broker deletes whole segments, never the active one, and only when its retention task runs.
 * This class therefore rolls the segments first, and afterwards confirms that every replica has
 * shrunk by its earlier size. Confined to the leader's thread, except for its sampling thread.
 */
final class SegmentRemoval implements AutoCloseable {
    /** The state of the removal. */
    enum Outcome {
        WAITING,
        DONE,
        /** The brokers had time to delete the segments, but the sizes do not show it. */
        UNCONFIRMED
    }

    private static final Logger LOG = LoggerFactory.getLogger(SegmentRemoval.class);

    private static final Duration SEGMENT_AGE = Duration.ofSeconds(1);

    /**
     * Brokers apply a setting asynchronously, and a fold writes its changelog at its next commit.
     */
    private static final int ROLL_ROUNDS = 3;

    private static final Duration ROUND = SEGMENT_AGE.plusMillis(100);
    private static final Duration SAMPLE_EVERY = Duration.ofMillis(250);

    /** The time for the retention tasks themselves, beyond the delays in the brokers' settings. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final long CHECK_INTERVAL_MS_DEFAULT = 300_000;

    /** A broker first runs its retention task this long after it starts. */
    private static final long FIRST_CHECK_MS_DEFAULT = 30_000;

    private final PurgeContext context;
    private final Admin admin;
    private final List<String> topics =
            List.of(
                    Topics.OBJECT_COMMANDS.name(),
                    Topics.OBJECT_EVENTS.name(),
                    DerivedTopics.changelog(
                            PlacementService.applicationId(), AggregateKind.OBJECTS.store()));
    private final Map<TopicPartitionReplica, ReplicaShrinkage> replicas = new ConcurrentHashMap<>();
    private @Nullable Thread sampler;
    private Duration checkInterval = Duration.ZERO;
    private Duration firstCheck = Duration.ZERO;
    private Duration deleteDelay = Duration.ZERO;
    private long truncatedNs;
    private OptionalLong confirmedNs = OptionalLong.empty();
    private String waitingFor = "";

    SegmentRemoval(PurgeContext context) {
        this.context = context;
        this.admin = Admin.create(context.kafka().with(Map.of()));
    }

    /**
     * Returns the brokers that must catch up before {@link #truncate}. A replica that is behind
     * misses the roll, and later fetches records that its initial size does not cover.
     */
    List<Integer> laggingBrokers() throws InterruptedException {
        return AdminFutures.get(admin.describeTopics(topics).allTopicNames()).values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(one -> one.replicas().stream().filter(node -> !one.isr().contains(node)))
                .map(Node::id)
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Rolls the segments and purges the log. Blocks; call it once.
     *
     * @throws IOException if a replica is offline, among other causes
     */
    void truncate(CheckpointLeader leader) throws IOException, InterruptedException {
        Set<TopicPartitionReplica> assigned = assignedReplicas();
        Map<TopicPartitionReplica, Long> sizes = sizes(assigned);
        for (TopicPartitionReplica replica : assigned) {
            Long sizeBytes = sizes.get(replica);
            if (sizeBytes == null) {
                throw new IOException(
                        "broker %d does not report its replica of %s-%d"
                                .formatted(
                                        replica.brokerId(), replica.topic(), replica.partition()));
            }
            replicas.put(replica, ReplicaShrinkage.of(sizeBytes));
        }
        sampler = Thread.ofVirtual().name("segment-sizes").start(this::sampleUntilInterrupted);
        try {
            roll();
        } finally {
            leader.applyTopicSettings();
        }
        var _ = leader.purge();
        truncatedNs = System.nanoTime();
        checkInterval =
                ofBrokers(assigned, "log.retention.check.interval.ms", CHECK_INTERVAL_MS_DEFAULT);
        firstCheck = ofBrokers(assigned, "log.initial.task.delay.ms", FIRST_CHECK_MS_DEFAULT);
        deleteDelay = deleteDelay();
    }

    /** Checks the progress after {@link #truncate}. */
    Outcome poll() throws InterruptedException {
        long nowNs = System.nanoTime();
        if (confirmedNs.isEmpty()) {
            Duration waited = Duration.ofNanos(nowNs - truncatedNs);
            boolean hasRun = waited.compareTo(checkInterval.plus(ROUND)) > 0;
            // A replica that was moved away is deleted as a whole.
            Set<TopicPartitionReplica> assigned = assignedReplicas();
            Set<TopicPartitionReplica> online = sizes(assigned).keySet();
            List<Integer> brokers =
                    assigned.stream()
                            .filter(one ->
                                    !online.contains(one) || !isRemoved(replicas.get(one), hasRun))
                            .map(TopicPartitionReplica::brokerId)
                            .distinct()
                            .sorted()
                            .toList();
            if (!brokers.isEmpty()) {
                waitingFor = "brokers " + brokers + " to delete segment files";
                Duration waitMax = firstCheck.plus(checkInterval.multipliedBy(2)).plus(PATIENCE);
                return waited.compareTo(waitMax) > 0 ? Outcome.UNCONFIRMED : Outcome.WAITING;
            }
            confirmedNs = OptionalLong.of(nowNs);
        }
        // A deleted segment is renamed, and no longer counted, some time before it is unlinked.
        waitingFor = "the brokers' file.delete.delay.ms";
        return nowNs - confirmedNs.getAsLong() > deleteDelay.plus(ROUND).toNanos()
                ? Outcome.DONE
                : Outcome.WAITING;
    }

    /** Describes the cause of the last {@link Outcome#WAITING}. */
    String waitingFor() {
        return waitingFor;
    }

    @Override
    public void close() {
        if (sampler != null) {
            sampler.interrupt();
        }
        admin.close(Duration.ZERO);
    }

    /** A replica that was added meanwhile has no initial size, and needs another attempt. */
    private static boolean isRemoved(@Nullable ReplicaShrinkage replica, boolean hasRetentionRun) {
        return replica != null
                && (replica.isProven() || (hasRetentionRun && replica.isPlausible()));
    }

    /**
     * A broker rolls a segment when a record arrives that is {@code segment.ms} newer than its
     * first.
     */
    private void roll() throws InterruptedException {
        var set =
                new AlterConfigOp(
                        new ConfigEntry("segment.ms", String.valueOf(SEGMENT_AGE.toMillis())),
                        AlterConfigOp.OpType.SET);
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        topicResources().forEach(topic -> changes.put(topic, List.of(set)));
        AdminFutures.get(admin.incrementalAlterConfigs(changes).all());
        Thread.sleep(ROUND);
        for (int round = 0; round < ROLL_ROUNDS; round++) {
            for (int p = 0; p < context.log().partitionCount(Topics.OBJECT_EVENTS); p++) {
                var _ = PurgeContext.await(context.log().appendPadding(Topics.OBJECT_EVENTS, p));
            }
            var _ = context.advance();
            var _ = context.pending(false); // Returns when the folds have applied the commands.
            Thread.sleep(ROUND);
        }
    }

    private void sampleUntilInterrupted() {
        try {
            while (true) {
                Thread.sleep(SAMPLE_EVERY);
                try {
                    sizes(replicas.keySet())
                            .forEach((replica, sizeBytes) ->
                                    replicas.computeIfPresent(
                                            replica, (_, before) -> before.sampled(sizeBytes)));
                } catch (RuntimeException e) {
                    LOG.debug("cannot read the sizes of the replicas", e);
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("stopped sampling the sizes of the replicas");
        }
    }

    private Set<TopicPartitionReplica> assignedReplicas() throws InterruptedException {
        Set<TopicPartitionReplica> assigned = new HashSet<>();
        for (TopicDescription topic :
                AdminFutures.get(admin.describeTopics(topics).allTopicNames()).values()) {
            for (TopicPartitionInfo partition : topic.partitions()) {
                partition
                        .replicas()
                        .forEach(broker ->
                                assigned.add(
                                        new TopicPartitionReplica(
                                                topic.name(), partition.partition(), broker.id())));
            }
        }
        return assigned;
    }

    /** Returns the sizes in bytes of those replicas that are online. */
    private Map<TopicPartitionReplica, Long> sizes(Set<TopicPartitionReplica> wanted)
            throws InterruptedException {
        Map<TopicPartitionReplica, Long> sizes =
                ReplicaSizes.read(
                        admin,
                        id -> wanted.stream().anyMatch(replica -> replica.brokerId() == id),
                        new DescribeLogDirsOptions(),
                        failure -> {
                            throw failure;
                        });
        sizes.keySet().retainAll(wanted);
        return sizes;
    }

    private Duration ofBrokers(Set<TopicPartitionReplica> assigned, String name, long defaultMs)
            throws InterruptedException {
        List<ConfigResource> brokers =
                assigned.stream()
                        .map(one ->
                                new ConfigResource(
                                        ConfigResource.Type.BROKER, String.valueOf(one.brokerId())))
                        .distinct()
                        .toList();
        try {
            return longest(brokers, name, defaultMs);
        } catch (LogUnavailableException e) {
            LOG.debug("the brokers do not disclose their settings; assuming Kafka's default", e);
            return Duration.ofMillis(defaultMs);
        }
    }

    private Duration deleteDelay() throws InterruptedException {
        return longest(topicResources(), "file.delete.delay.ms", 60_000);
    }

    private Duration longest(List<ConfigResource> resources, String name, long defaultMs)
            throws InterruptedException {
        return Duration.ofMillis(
                AdminFutures.get(admin.describeConfigs(resources).all()).values().stream()
                        .map(config -> config.get(name))
                        .mapToLong(entry ->
                                entry == null || entry.value() == null
                                        ? defaultMs
                                        : Long.parseLong(entry.value()))
                        .max()
                        .orElse(defaultMs));
    }

    private List<ConfigResource> topicResources() {
        return topics.stream()
                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                .toList();
    }
}
