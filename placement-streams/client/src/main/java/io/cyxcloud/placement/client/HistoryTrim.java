package io.cyxcloud.placement.client;

import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.object.ObjectCommand.TrimHistory;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.client.routing.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Appends a {@link TrimHistory} command to every object partition. Thread-safe. */
public final class HistoryTrim {
    private static final Duration APPEND_MAX = Duration.ofSeconds(30);

    private HistoryTrim() {}

    /**
     * Blocks until every partition's log has the command. Reads that start later respect the trim.
     *
     * @param keep the most recent history, which stays readable
     * @param by who requested the trim; recorded in the log
     * @throws io.cyxcloud.placement.api.MetadataUnavailableException if a partition may lack the
     *     command; repeating is safe
     */
    public static void append(CommandLog log, Duration keep, String by) {
        TrimHistory command =
                new TrimHistory(new CommandId(UUID.randomUUID()), keep.toMillis(), by);
        int partitionCount = log.partitionCount(Topics.OBJECT_COMMANDS);
        List<CompletableFuture<LogPosition>> appends = new ArrayList<>();
        for (int partition = 0; partition < partitionCount; partition++) {
            appends.add(
                    log.append(
                            Topics.OBJECT_COMMANDS, partition, RecordKeys.ofText("trim"), command));
        }
        Deadline deadline = Deadline.in(APPEND_MAX);
        for (CompletableFuture<LogPosition> append : appends) {
            var _ = deadline.await(append);
        }
    }
}
