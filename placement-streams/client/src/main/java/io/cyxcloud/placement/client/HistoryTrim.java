package io.cyxcloud.placement.client;

import io.cyxcloud.events.object.ObjectCommand.TrimHistory;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import java.time.Duration;
import java.util.UUID;

/** Appends a {@link TrimHistory} command to every object partition. Thread-safe. */
public final class HistoryTrim {
    private HistoryTrim() {}

    /**
     * Blocks until every partition's log has the command. Reads that start later respect the trim.
     *
     * @param keep the most recent history, which stays readable
     * @param by who requested the trim; recorded in the log
     * @throws io.cyxcloud.placement.api.MetadataUnavailableException if a partition may lack the
     *     command; repeating is safe
     */
    public static void append(Metadata metadata, Duration keep, String by) {
        var _ =
                metadata.appendToAll(
                        new TrimHistory(new CommandId(UUID.randomUUID()), keep.toMillis(), by));
    }
}
