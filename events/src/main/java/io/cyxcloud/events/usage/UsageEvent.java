package io.cyxcloud.events.usage;

import io.cyxcloud.events.value.CommandId;
import java.util.List;
import java.util.Map;

/**
 * Events of {@code cyx.usage-events}: the lines of a daily usage statement, followed by its closing
 * event.
 */
public sealed interface UsageEvent {
    /** Returns the id of the attempt to close the day. */
    CommandId commandId();

    Day day();

    /** One line of a statement. It takes effect once the day is closed with the same command id. */
    record UsageRecorded(CommandId commandId, Day day, AccountUsage usage) implements UsageEvent {}

    /**
     * The day's usage statement is complete. Only the first such event for a day takes effect.
     *
     * @param commandId id of the attempt to close the day, shared by the statement's lines
     * @param lineCount number of lines in the statement
     * @param endOffsets end offsets read for each topic, by partition; reading to the same offsets
     *     reproduces the statement
     * @param atMs time of the closing, Unix ms
     */
    record DayClosed(
            CommandId commandId,
            Day day,
            int lineCount,
            Map<String, List<Long>> endOffsets,
            long atMs)
            implements UsageEvent {
        public DayClosed {
            endOffsets = Map.copyOf(endOffsets);
        }
    }
}
