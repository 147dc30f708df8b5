package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.CausalEndOffsets;
import io.cyxcloud.backup.format.core.ExportOrder;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.checkpoint.core.CheckpointSchedule;
import io.cyxcloud.placement.integrity.DerivedTopics;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.server.PlacementService;
import io.cyxcloud.runtime.log.AdminFutures;
import io.cyxcloud.runtime.log.ReplicaSizes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DeleteRecordsOptions;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The topics and changelogs that the leader truncates. Blocking and not thread-safe. */
final class TruncatedTopics {
    private static final Logger LOG = LoggerFactory.getLogger(TruncatedTopics.class);

    /** A segment must hold the largest batch. */
    private static final long SEGMENT_BYTES_MIN = 2L * Topics.RECORD_BYTES_MAX;

    private static final long SEGMENT_BYTES_MAX = 64L << 20;

    /** The average number of segments in a partition when the log has its greatest size. */
    private static final int SEGMENTS_PER_PARTITION = 16;

    private static final long DELETE_DELAY_MS_MAX = 5_000;
    private static final int SIZES_TIMEOUT_MS = 5_000;

    /** The assumed size of a record if the brokers do not disclose their partitions' sizes. */
    private static final long RECORD_BYTES_ESTIMATE = 512;

    private final KafkaAccess kafka;
    private final Admin admin;
    private final CausalEndOffsets offsets;
    private final Map<String, List<TopicPartition>> partitions = new HashMap<>();

    TruncatedTopics(KafkaAccess kafka, Admin admin) throws InterruptedException {
        this.kafka = kafka;
        this.admin = admin;
        this.offsets = new CausalEndOffsets(admin);
        List<String> names = new ArrayList<>();
        ExportOrder.topics().forEach(topic -> names.add(topic.name()));
        names.add(Topics.ACCESS_LOG.name());
        stores().forEach(kind -> names.add(changelog(kind)));
        partitions.putAll(describe(admin, names));
    }

    /** Returns the aggregates whose stores a checkpoint contains. */
    static List<AggregateKind> stores() {
        return Stream.of(AggregateKind.values()).filter(AggregateKind::isReplayable).toList();
    }

    static String changelog(AggregateKind kind) {
        return DerivedTopics.changelog(PlacementService.applicationId(), kind.store());
    }

    static Map<String, List<TopicPartition>> describe(Admin admin, List<String> names)
            throws InterruptedException {
        Map<String, List<TopicPartition>> found = new HashMap<>();
        AdminFutures.get(admin.describeTopics(names).allTopicNames())
                .forEach((name, topic) ->
                        found.put(
                                name,
                                IntStream.range(0, topic.partitions().size())
                                        .mapToObj(index -> new TopicPartition(name, index))
                                        .toList()));
        return found;
    }

    CausalEndOffsets offsets() {
        return offsets;
    }

    List<TopicPartition> of(Topic<?> topic) {
        return Objects.requireNonNull(partitions.get(topic.name()));
    }

    List<TopicPartition> changelogOf(AggregateKind kind) {
        return Objects.requireNonNull(partitions.get(changelog(kind)));
    }

    List<TopicPartition> changelogs() {
        return stores().stream().flatMap(kind -> changelogOf(kind).stream()).toList();
    }

    /** Returns the partitions that steps and checkpoints contain. */
    List<TopicPartition> exported() {
        return ExportOrder.topics().stream().flatMap(topic -> of(topic).stream()).toList();
    }

    List<TopicPartition> archived() {
        return Stream.concat(exported().stream(), of(Topics.ACCESS_LOG).stream()).toList();
    }

    /** Returns the partitions that can hold an object's bytes, user metadata or tags. */
    List<TopicPartition> withObjectData() {
        return Stream.of(
                        of(Topics.OBJECT_COMMANDS),
                        of(Topics.OBJECT_EVENTS),
                        changelogOf(AggregateKind.OBJECTS))
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Makes segments small and short-lived enough that truncation frees their disk space. After a
     * crash, a broker also reads the last segment of each partition before it serves any.
     */
    void applySettings(CheckpointSchedule schedule) throws InterruptedException {
        long segmentBytes =
                Math.clamp(
                        schedule.logBytesMax() / SEGMENTS_PER_PARTITION / all().size(),
                        SEGMENT_BYTES_MIN,
                        SEGMENT_BYTES_MAX);
        List<AlterConfigOp> settings =
                List.of(
                        set("segment.ms", schedule.segmentMs()),
                        set("segment.bytes", segmentBytes),
                        set(
                                "file.delete.delay.ms",
                                Math.min(DELETE_DELAY_MS_MAX, schedule.segmentMs())));
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        for (String name : partitions.keySet()) {
            changes.put(new ConfigResource(ConfigResource.Type.TOPIC, name), settings);
        }
        AdminFutures.get(admin.incrementalAlterConfigs(changes).all());
    }

    /** Returns the size in bytes of each partition's largest replica. */
    Map<TopicPartition, Long> sizes() throws InterruptedException {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        ReplicaSizes.read(
                        admin,
                        _ -> true,
                        new DescribeLogDirsOptions().timeoutMs(SIZES_TIMEOUT_MS),
                        e -> LOG.debug("A broker did not report the sizes of its partitions", e))
                .forEach((replica, sizeBytes) ->
                        sizes.merge(
                                new TopicPartition(replica.topic(), replica.partition()),
                                sizeBytes,
                                Math::max));
        sizes.keySet().removeIf(partition -> !partitions.containsKey(partition.topic()));
        return sizes.isEmpty() ? estimatedSizes() : sizes;
    }

    /**
     * Lowers truncation limits to the first records that are within the retention window.
     *
     * @param sinceMs the beginning of the window, Unix ms
     */
    Map<TopicPartition, Long> retain(Map<TopicPartition, Long> limits, long sinceMs, long nowMs)
            throws InterruptedException {
        Map<TopicPartition, OffsetSpec> specs = new HashMap<>();
        limits.keySet().forEach(p -> specs.put(p, OffsetSpec.forTimestamp(Math.max(0, sinceMs))));
        Map<TopicPartition, Long> retained = new HashMap<>(limits);
        for (var found : AdminFutures.get(admin.listOffsets(specs).all()).entrySet()) {
            long first = found.getValue().offset();
            if (first >= 0 && found.getValue().timestamp() > nowMs + RecordCursor.FUTURE_MS) {
                // A record from a wrong clock would otherwise retain everything after it.
                try (RecordCursor cursor = RecordCursor.committed(kafka)) {
                    var _ = cursor.open(found.getKey());
                    first = cursor.firstSince(first, sinceMs, nowMs);
                }
            }
            if (first >= 0) {
                retained.merge(found.getKey(), first, Math::min);
            }
        }
        return retained;
    }

    /**
     * Deletes the records before the offsets.
     *
     * @param timeoutMs the request is not sent, or sent again, after this time
     */
    void truncate(Map<TopicPartition, Long> before, int timeoutMs) throws InterruptedException {
        Map<TopicPartition, RecordsToDelete> records = new HashMap<>();
        before.forEach((p, offset) -> records.put(p, RecordsToDelete.beforeOffset(offset)));
        AdminFutures.get(
                admin.deleteRecords(records, new DeleteRecordsOptions().timeoutMs(timeoutMs))
                        .all());
    }

    private List<TopicPartition> all() {
        return partitions.values().stream().flatMap(List::stream).toList();
    }

    private Map<TopicPartition, Long> estimatedSizes() throws InterruptedException {
        Map<TopicPartition, Long> starts = offsets.startOffsets(all());
        Map<TopicPartition, Long> sizes = offsets.endOffsets(all(), IsolationLevel.READ_COMMITTED);
        sizes.replaceAll((p, end) -> (end - starts.getOrDefault(p, 0L)) * RECORD_BYTES_ESTIMATE);
        return sizes;
    }

    private static AlterConfigOp set(String name, long value) {
        return new AlterConfigOp(
                new ConfigEntry(name, String.valueOf(value)), AlterConfigOp.OpType.SET);
    }
}
