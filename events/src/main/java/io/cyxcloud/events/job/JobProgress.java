package io.cyxcloud.events.job;

import java.util.List;

/**
 * How far a job has come.
 *
 * @param cursor the JSON from which it resumes; empty at the start
 * @param count the number of finished items
 * @param summary the cursor for people
 * @param problem why it has failed or is waiting; otherwise empty
 * @param firstLine the number of lines of output that the caller has acknowledged
 * @param lines the lines after those
 */
public record JobProgress(
        String cursor,
        long count,
        String summary,
        String problem,
        long firstLine,
        List<String> lines) {
    public JobProgress {
        lines = List.copyOf(lines);
    }

    /** Returns the progress of a job that has yet to start from a cursor. */
    public static JobProgress startingAt(String cursor) {
        return new JobProgress(cursor, 0, "", "", 0, List.of());
    }

    /** Discards the lines before an index. */
    public JobProgress fromLine(long index) {
        int dropped = Math.clamp(index - firstLine, 0, lines.size());
        return new JobProgress(
                cursor,
                count,
                summary,
                problem,
                firstLine + dropped,
                lines.subList(dropped, lines.size()));
    }
}
