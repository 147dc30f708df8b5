package io.cyxcloud.billing.usage;

import io.cyxcloud.billing.usage.core.BucketOwnership;
import io.cyxcloud.billing.usage.core.DayRange;
import io.cyxcloud.billing.usage.core.DiskAvailability;
import io.cyxcloud.billing.usage.core.UsageFold;
import io.cyxcloud.billing.usage.core.UsageStatement;
import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.log.ArchiveUnavailableException;
import io.cyxcloud.events.log.Baselines;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogGapException;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topic.TopicRetention;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes usage statements from the log. It reads from the beginning, because data stored today
 * may have been written years ago. {@link Baselines} take the place of expired records, and give
 * the exact stored bytes for any day after those. Blocking; not thread-safe.
 */
public final class UsageLog {
    /**
     * Statements and the log range that they cover.
     *
     * @param ends the end offset of each partition, by topic
     */
    public record Derived(List<UsageStatement> statements, Map<String, List<Long>> ends) {}

    private static final Logger LOG = LoggerFactory.getLogger(UsageLog.class);

    /** An attempt is repeated if a baseline is replaced while it runs. */
    private static final int ATTEMPTS_MAX = 3;

    private static final List<Topic<?>> OWNERS = List.of(Topics.BUCKET_EVENTS, Topics.DISK_EVENTS);

    private final KafkaAccess kafka;
    private long firstMs = Long.MAX_VALUE;

    public UsageLog(KafkaAccess kafka) {
        this.kafka = kafka;
    }

    /** Reads whole topics that never expire. Baselines replace any lost records. */
    public void readAll(List<Topic<?>> topics, EventFeed.Sink sink) {
        EventFeed feed = whole(topics);
        try {
            Baselines baselines = Baselines.find(kafka, topics);
            if (baselines.end(new TopicPartition(Topics.USAGE_EVENTS.name(), 0)) > 0) {
                LOG.warn("The archive has lost some usage statements. Totals lack their days");
            }
            feed.drainBaselines(baselines, sink);
            feed.drain(sink);
        } finally {
            feed.closeIdle();
        }
    }

    /** Returns the events of one type from a topic that never expires. */
    public <T> List<T> readAll(Topic<?> topic, Class<T> type) {
        List<T> events = new ArrayList<>();
        readAll(
                List.of(topic),
                entry -> {
                    if (type.isInstance(entry.value())) {
                        events.add(type.cast(entry.value()));
                    }
                });
        return events;
    }

    /** Returns the day of the first bucket or disk event, or empty in a new cluster. */
    public Optional<Day> firstDay() {
        if (firstMs == Long.MAX_VALUE) {
            readAll(OWNERS, entry -> firstMs = Math.min(firstMs, entry.timestampMs()));
        }
        return firstMs == Long.MAX_VALUE ? Optional.empty() : Optional.of(Day.of(firstMs));
    }

    /** Returns the first day of which no record has expired; 1970-01-01 if none has at all. */
    public Day firstKeptDay() {
        return firstKeptDay(baselines());
    }

    private static Day firstKeptDay(Baselines baselines) {
        return Day.of(baselines.completeSinceMs() + Day.LENGTH_MS - 1);
    }

    private Baselines baselines() {
        return Baselines.find(
                kafka,
                List.of(
                        Topics.OBJECT_EVENTS,
                        Topics.SHARD_EVENTS,
                        Topics.ACCESS_LOG,
                        Topics.BUCKET_EVENTS,
                        Topics.DISK_EVENTS));
    }

    private static void requireKept(DayRange days, Baselines baselines) {
        if (days.first().beginMs() < baselines.completeSinceMs()) {
            throw new OperatorException(
                    ("cannot compute the usage of %s: events before %s have expired (see"
                                    + " log.archiveRetention) or are lost. The first day that can be computed is"
                                    + " %s, and 'usage close' continues there. The statements of"
                                    + " closed days are not affected")
                            .formatted(
                                    days.first(),
                                    Instant.ofEpochMilli(baselines.completeSinceMs()),
                                    firstKeptDay(baselines)));
        }
    }

    /**
     * Folds the log into statements.
     *
     * @param until the end offsets of an earlier statement to reproduce, or null for the current
     *     end offsets
     * @throws OperatorException if records of the first day have expired, or earlier ones are lost
     */
    public Derived derive(DayRange days, @Nullable Map<String, List<Long>> until)
            throws IOException {
        Baselines baselines = baselines();
        for (int attempt = 1; ; attempt++) {
            requireKept(days, baselines);
            try {
                Derived derived = fold(days, until, baselines);
                requireKept(days, baselines()); // Requests may have expired during the fold.
                return derived;
            } catch (LogGapException | ArchiveUnavailableException e) {
                Baselines before = baselines;
                baselines = baselines();
                if (attempt == ATTEMPTS_MAX || baselines.equals(before)) {
                    throw new OperatorException(
                            "cannot compute usage: %s. The statements of closed days are not affected"
                                    .formatted(e.getMessage()),
                            e);
                }
            }
        }
    }

    private Derived fold(
            DayRange days, @Nullable Map<String, List<Long>> until, Baselines baselines)
            throws IOException {
        EventFeed uses = uses(days);
        EventFeed owners = whole(OWNERS);
        try (DiskSizes sizes = new DiskSizes()) {
            Map<String, List<Long>> ends = until == null ? endOffsets(uses, owners) : until;
            for (Topic<?> topic : uses.incompleteTopics()) {
                // A baseline proves that the expired requests precede the first day.
                if (topic.retention() == TopicRetention.DAYS
                        && baselines.partitions().stream()
                                .noneMatch(partition -> partition.topic().equals(topic.name()))) {
                    LOG.warn(
                            "requests since {} may be undercounted: the oldest records of {} have expired",
                            days.first(),
                            topic);
                }
            }
            BucketOwnership buckets = new BucketOwnership();
            DiskAvailability disks = new DiskAvailability();
            ObjLongConsumer<EventFeed.Entry> apply =
                    (entry, atMs) -> {
                        switch (entry.value()) {
                            case BucketEvent event -> buckets.apply(event, atMs);
                            case DiskEvent event -> disks.apply(event, atMs);
                            default ->
                                    throw new IllegalStateException(
                                            "unexpected topic " + entry.topic());
                        }
                    };
            // At time 0, because the events after a baseline can be older than it.
            owners.drainBaselines(baselines, entry -> apply.accept(entry, 0));
            owners.drain(ends, entry -> apply.accept(entry, entry.timestampMs()));
            UsageFold fold = new UsageFold(days, buckets, disks, sizes);
            EventFeed.Sink sink = entry -> fold.apply(entry.value(), entry.timestampMs());
            uses.drainBaselines(baselines, sink);
            uses.drain(ends, sink);
            return new Derived(fold.statements(), ends);
        } finally {
            uses.closeIdle();
            owners.closeIdle();
        }
    }

    /**
     * Reads the owner topics' end offsets last, so that they include the creation of every bucket
     * that is used.
     */
    private static Map<String, List<Long>> endOffsets(EventFeed uses, EventFeed owners) {
        Map<String, List<Long>> ends = new TreeMap<>(uses.endOffsets());
        ends.putAll(owners.endOffsets());
        return ends;
    }

    private EventFeed whole(List<Topic<?>> topics) {
        return new EventFeed(
                        kafka, topics.stream().collect(Collectors.toMap(topic -> topic, _ -> 0L)))
                .requireComplete();
    }

    /**
     * Opens the usage topics. Requests count only on their own day, so earlier ones are not read.
     */
    private EventFeed uses(DayRange days) {
        long beginMs = days.first().beginMs();
        return new EventFeed(
                        kafka,
                        Map.of(
                                Topics.OBJECT_EVENTS,
                                0L,
                                Topics.SHARD_EVENTS,
                                0L,
                                Topics.ACCESS_LOG,
                                beginMs,
                                Topics.HEARTBEATS,
                                beginMs))
                .requireComplete();
    }
}
