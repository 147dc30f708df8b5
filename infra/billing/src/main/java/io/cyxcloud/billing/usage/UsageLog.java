package io.cyxcloud.billing.usage;

import io.cyxcloud.billing.usage.core.BucketOwnership;
import io.cyxcloud.billing.usage.core.DayRange;
import io.cyxcloud.billing.usage.core.NodeAvailability;
import io.cyxcloud.billing.usage.core.UsageFold;
import io.cyxcloud.billing.usage.core.UsageStatement;
import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogGapException;
import io.cyxcloud.events.node.NodeEvent;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topic.TopicRetention;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes usage statements from the log. It reads from the beginning, because data stored today
 * may have been written years ago, and refuses to work without those records. Blocking; not
 * thread-safe.
 */
public final class UsageLog {
    /**
     * Statements and the log range that they cover.
     *
     * @param ends the end offset of each partition, by topic
     */
    public record Derived(List<UsageStatement> statements, Map<String, List<Long>> ends) {}

    private static final Logger LOG = LoggerFactory.getLogger(UsageLog.class);

    private final KafkaAccess kafka;

    public UsageLog(KafkaAccess kafka) {
        this.kafka = kafka;
    }

    /** Returns the day of the first bucket or node event, or empty in a new cluster. */
    public Optional<Day> firstDay() {
        long[] firstMs = {Long.MAX_VALUE};
        EventFeed owners = owners();
        try {
            owners.drain(entry -> firstMs[0] = Math.min(firstMs[0], entry.timestampMs()));
        } finally {
            owners.closeIdle();
        }
        return firstMs[0] == Long.MAX_VALUE ? Optional.empty() : Optional.of(Day.of(firstMs[0]));
    }

    /**
     * Folds the log into statements.
     *
     * @param until the end offsets of an earlier statement to reproduce, or null for the current
     *     end offsets
     */
    public Derived derive(DayRange days, @Nullable Map<String, List<Long>> until)
            throws IOException {
        EventFeed uses = uses(days);
        EventFeed owners = owners();
        try (DiskSizes sizes = new DiskSizes()) {
            Map<String, List<Long>> ends = until == null ? endOffsets(uses, owners) : until;
            for (Topic<?> topic : uses.incompleteTopics()) {
                if (topic.retention() == TopicRetention.DAYS) {
                    LOG.warn(
                            "requests since {} may be undercounted: the oldest records of {} have expired",
                            days.first(),
                            topic);
                }
            }
            BucketOwnership buckets = new BucketOwnership();
            NodeAvailability nodes = new NodeAvailability();
            owners.drain(
                    ends,
                    entry -> {
                        switch (entry.value()) {
                            case BucketEvent event -> buckets.apply(event, entry.timestampMs());
                            case NodeEvent event -> nodes.apply(event, entry.timestampMs());
                            default ->
                                    throw new IllegalStateException(
                                            "unexpected topic " + entry.topic());
                        }
                    });
            UsageFold fold = new UsageFold(days, buckets, nodes, sizes);
            uses.drain(ends, entry -> fold.apply(entry.value(), entry.timestampMs()));
            return new Derived(fold.statements(), ends);
        } catch (LogGapException e) {
            throw new OperatorException(
                    "cannot compute usage, which needs all object and shard events: "
                            + e.getMessage()
                            + ". The statements of closed days are not affected",
                    e);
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

    private EventFeed owners() {
        return new EventFeed(kafka, Map.of(Topics.BUCKET_EVENTS, 0L, Topics.NODE_EVENTS, 0L))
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
