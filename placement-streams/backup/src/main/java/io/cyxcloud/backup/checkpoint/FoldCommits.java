package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.CausalEndOffsets;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.server.PlacementService;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * Waits for the folds' transactions. A fold replies to a command before it commits the events, so a
 * reader of the events would otherwise miss an acknowledged change. Blocking and thread-safe.
 */
public final class FoldCommits {
    /** Long enough for a failover. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private FoldCommits() {}

    /**
     * Returns once the events of all earlier commands can be read.
     *
     * @param kind an aggregate that {@linkplain AggregateKind#repliesToCommands replies to
     *     commands}
     * @throws MetadataUnavailableException if the fold does not commit them within 30 s
     */
    public static void awaitEvents(KafkaAccess kafka, AggregateKind kind)
            throws InterruptedException {
        Admin admin = Admin.create(kafka.with(Map.of()));
        try {
            awaitEvents(admin, kind);
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    /** Like {@link #awaitEvents(KafkaAccess, AggregateKind)}, with an open client. */
    public static void awaitEvents(Admin admin, AggregateKind kind) throws InterruptedException {
        CausalEndOffsets offsets = new CausalEndOffsets(admin);
        Map<TopicPartition, Long> ends =
                offsets.endOffsets(
                        partitions(admin, kind.inputs().getFirst()),
                        IsolationLevel.READ_UNCOMMITTED);
        if (!awaitOffsets(admin, ends, TIMEOUT)) {
            throw new MetadataUnavailableException(
                    "metadata has not committed its latest events; run 'cyxcloud status', and try again");
        }
        var _ = offsets.committed(partitions(admin, kind.outputs().getFirst().name()));
    }

    /**
     * Returns whether the folds commit their inputs up to these exclusive offsets within a time.
     */
    static boolean awaitOffsets(Admin admin, Map<TopicPartition, Long> ends, Duration within)
            throws InterruptedException {
        long deadlineNs = System.nanoTime() + within.toNanos();
        while (System.nanoTime() - deadlineNs < 0) {
            Map<TopicPartition, Long> next =
                    Cuts.committed(admin, PlacementService.applicationId());
            if (ends.entrySet().stream()
                    .allMatch(end -> next.getOrDefault(end.getKey(), 0L) >= end.getValue())) {
                return true;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return false;
    }

    private static List<TopicPartition> partitions(Admin admin, String topic)
            throws InterruptedException {
        return TruncatedTopics.describe(admin, List.of(topic)).getOrDefault(topic, List.of());
    }
}
