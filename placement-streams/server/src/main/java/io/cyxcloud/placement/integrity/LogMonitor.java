package io.cyxcloud.placement.integrity;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.runtime.LogEvidence;
import io.cyxcloud.placement.runtime.RecordAnchor;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares one process's {@link LogEvidence} with the brokers. Detects losses that the folds cannot
 * see because no further record arrives. Blocking and not thread-safe.
 */
public final class LogMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogMonitor.class);
    private static final String OFFSETS_TOPIC = "__consumer_offsets";
    private static final int REQUEST_MAX_MS = 5_000;

    private final KafkaAccess kafka;
    private final String applicationId;
    private final LogEvidence evidence;
    private final Admin admin;
    private final EventAudit audit;
    private final HangingTransactions hanging;
    private Map<TopicPartition, Long> lastEndOffsets = Map.of();
    private Map<TopicPartition, Long> lastStableOffsets = Map.of();
    private Map<TopicPartition, RecordAnchor> lastAnchors = Map.of();

    /** Creates a monitor that connects lazily. */
    public LogMonitor(KafkaAccess kafka, String applicationId, LogEvidence evidence) {
        this.kafka = kafka;
        this.applicationId = applicationId;
        this.evidence = evidence;
        this.admin =
                Admin.create(
                        kafka.with(
                                Map.of(
                                        "client.id",
                                        "cyxcloud-log-monitor",
                                        "request.timeout.ms",
                                        REQUEST_MAX_MS,
                                        "default.api.timeout.ms",
                                        2 * REQUEST_MAX_MS)));
        this.audit = new EventAudit(kafka);
        this.hanging = new HangingTransactions(admin);
    }

    /**
     * Checks the event partitions of tasks that have opened since the last call.
     *
     * @throws org.apache.kafka.common.KafkaException if a broker does not respond
     */
    public void checkOpenedTasks() {
        Map<TopicPartition, Long> opened = evidence.uncheckedEvents();
        if (!opened.isEmpty()) {
            checkAnchors(Set.of());
        }
        opened.forEach((events, emitted) -> {
            check(reader -> reader.checkEvents(events, emitted));
            evidence.eventsChecked(events, emitted);
        });
    }

    /**
     * Checks all evidence, and aborts transactions that have been hanging since the last call.
     *
     * @throws ExecutionException if a broker does not respond or denies a request
     */
    public void checkAll() throws ExecutionException, InterruptedException {
        Map<TopicPartition, Long> acknowledged = evidence.acknowledged();
        Set<TopicPartition> partitions = partitions();
        Map<TopicPartition, Long> stableOffsets =
                endOffsets(partitions, IsolationLevel.READ_COMMITTED);
        Map<TopicPartition, Long> ends = endOffsets(partitions, IsolationLevel.READ_UNCOMMITTED);
        acknowledged.forEach((partition, offset) -> {
            if (ends.getOrDefault(partition, 0L) <= offset) {
                check(reader -> reader.checkAcknowledged(partition, offset));
            }
        });
        Set<TopicPartition> moved = new HashSet<>(partitions);
        moved.removeIf(
                partition -> Objects.equals(ends.get(partition), lastEndOffsets.get(partition)));
        checkAnchors(moved);
        Map<TopicPartition, Long> stableBefore = lastStableOffsets;
        lastEndOffsets = ends;
        lastStableOffsets = stableOffsets;
        for (Map.Entry<TopicPartition, Long> stable : stableOffsets.entrySet()) {
            if (stable.getValue() < ends.getOrDefault(stable.getKey(), 0L)
                    && stable.getValue().equals(stableBefore.get(stable.getKey()))) {
                abortHanging(stable.getKey());
            }
        }
    }

    @Override
    public void close() {
        try (audit) {
            admin.close(Duration.ZERO);
        }
    }

    /** Checks the anchors that are new, and those of partitions whose end has moved. */
    private void checkAnchors(Set<TopicPartition> moved) {
        Map<TopicPartition, RecordAnchor> anchors = evidence.consumed();
        anchors.forEach((source, anchor) -> {
            if (moved.contains(source) || !anchor.equals(lastAnchors.get(source))) {
                check(reader -> reader.checkAnchor(source, anchor));
            }
        });
        lastAnchors = anchors;
    }

    /** A deposed leader reports an old end offset, so a new client must confirm each finding. */
    private void check(Function<EventAudit, Optional<String>> check) {
        if (evidence.finding().isEmpty() && check.apply(audit).isPresent()) {
            try (EventAudit second = new EventAudit(kafka)) {
                check.apply(second).ifPresent(evidence::report);
            }
        }
    }

    private void abortHanging(TopicPartition partition)
            throws ExecutionException, InterruptedException {
        for (long offset : hanging.abort(partition)) {
            LOG.warn("Aborted a hanging transaction at offset {} of {}", offset, partition);
            evidence.report(
                    "%s lost the end of the transaction at offset %d".formatted(partition, offset));
        }
    }

    /**
     * Returns the partitions of the catalogue's topics and the changelogs, and the partition that
     * stores the group's offsets.
     */
    private Set<TopicPartition> partitions() throws ExecutionException, InterruptedException {
        Set<String> catalogue = Topics.ALL.stream().map(Topic::name).collect(Collectors.toSet());
        List<String> names =
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get().stream()
                        .filter(name ->
                                catalogue.contains(name)
                                        || name.startsWith(applicationId + "-")
                                        || name.equals(OFFSETS_TOPIC))
                        .toList();
        Set<TopicPartition> partitions = new HashSet<>();
        for (TopicDescription topic : admin.describeTopics(names).allTopicNames().get().values()) {
            int count = topic.partitions().size();
            for (int partition = 0; partition < count; partition++) {
                if (!topic.name().equals(OFFSETS_TOPIC)
                        || partition == Math.abs(applicationId.hashCode() % count)) {
                    partitions.add(new TopicPartition(topic.name(), partition));
                }
            }
        }
        return partitions;
    }

    private Map<TopicPartition, Long> endOffsets(
            Set<TopicPartition> partitions, IsolationLevel isolation)
            throws ExecutionException, InterruptedException {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        partitions.forEach(partition -> latest.put(partition, OffsetSpec.latest()));
        Map<TopicPartition, Long> ends = new HashMap<>();
        admin.listOffsets(latest, new ListOffsetsOptions(isolation))
                .all()
                .get()
                .forEach((partition, end) -> ends.put(partition, end.offset()));
        return ends;
    }
}
