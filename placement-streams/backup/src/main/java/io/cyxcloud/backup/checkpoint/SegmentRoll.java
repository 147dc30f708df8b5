package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.server.PlacementService;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/**
 * Appends a record without content to each partition that can hold object data. A broker closes a
 * segment only on an append, and deletes only closed segments. The last command of a partition also
 * stays in the log as its store's anchor, and must not be a client's. Blocking.
 */
final class SegmentRoll {

    private SegmentRoll() {}

    /** Appends the records, and returns their offsets. */
    static Map<TopicPartition, Long> append(EventLog log, TruncatedTopics topics)
            throws InterruptedException {
        Map<TopicPartition, CompletableFuture<LogPosition>> appends = new HashMap<>();
        for (TopicPartition partition : topics.of(Topics.OBJECT_EVENTS)) {
            appends.put(partition, log.appendPadding(Topics.OBJECT_EVENTS, partition.partition()));
        }
        for (TopicPartition partition : topics.of(Topics.OBJECT_COMMANDS)) {
            appends.put(partition, PlacementService.appendIdleTick(log, partition.partition()));
        }
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (var append : appends.entrySet()) {
            offsets.put(append.getKey(), CheckpointClient.await(append.getValue()).offset());
        }
        return offsets;
    }

    /** Returns whether the object folds have committed the appended commands within a time. */
    static boolean awaitFolds(
            Admin admin,
            TruncatedTopics topics,
            Map<TopicPartition, Long> appended,
            Duration within)
            throws InterruptedException {
        Map<TopicPartition, Long> ends = new HashMap<>();
        topics.of(Topics.OBJECT_COMMANDS)
                .forEach(p -> ends.put(p, appended.getOrDefault(p, 0L) + 1));
        return FoldCommits.awaitOffsets(admin, ends, within);
    }
}
