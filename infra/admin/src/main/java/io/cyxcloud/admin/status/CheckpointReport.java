package io.cyxcloud.admin.status;

import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/** Formats the status of the log's backup. Pure. */
public final class CheckpointReport {
    private static final String NO_STATUS =
            "no checkpoint leader has reported; see log.checkpoints";

    /** A backup can exist without a report, after a crash or a recovery. */
    private static final String UNCONFIRMED = "not confirmed yet";

    private CheckpointReport() {}

    /** Returns one line for each value. */
    public static String text(CheckpointStatus status, long nowMs) {
        if (status.atMs() == 0) {
            return NO_STATUS + "\n";
        }
        StringBuilder out = new StringBuilder();
        line(out, "size", size(status) + ", per replica");
        line(
                out,
                "checkpoint",
                status.checkpointNumber() == 0
                        ? "none yet"
                        : "%d, %s, %s"
                                .formatted(
                                        status.checkpointNumber(),
                                        StatusReport.size(status.checkpointBytes()),
                                        time(status.checkpointMs(), nowMs)));
        line(
                out,
                "recovery point",
                status.recoveryPointMs() == 0
                        ? UNCONFIRMED
                        : time(status.recoveryPointMs(), nowMs));
        line(out, "purged up to", time(status.purgedBeforeMs(), nowMs));
        line(out, "reported", time(status.atMs(), nowMs));
        line(out, "in progress", status.activity());
        line(out, "failure", status.failure());
        return out.toString();
    }

    /** Returns the line for {@code cyxcloud status}. */
    static String summary(CheckpointStatus status, long nowMs) {
        return status.atMs() == 0
                ? NO_STATUS
                : "%s; checkpoint: %s; recovery point: %s"
                        .formatted(
                                size(status),
                                age(status.checkpointMs(), nowMs),
                                status.recoveryPointMs() == 0
                                        ? UNCONFIRMED
                                        : age(status.recoveryPointMs(), nowMs));
    }

    private static String size(CheckpointStatus status) {
        return StatusReport.size(status.logBytes())
                + " of "
                + StatusReport.size(status.logBytesMax());
    }

    private static String time(long timeMs, long nowMs) {
        return timeMs == 0
                ? "none yet"
                : Instant.ofEpochMilli(timeMs) + " (" + age(timeMs, nowMs) + ")";
    }

    private static String age(long timeMs, long nowMs) {
        Duration age = Duration.ofMillis(Math.max(0, nowMs - timeMs));
        if (timeMs == 0) {
            return "none yet";
        } else if (age.toMinutes() < 2) {
            return age.toSeconds() + " s ago";
        }
        return age.toHours() < 2 ? age.toMinutes() + " min ago" : age.toHours() + " h ago";
    }

    private static void line(StringBuilder out, String label, String text) {
        if (!text.isEmpty()) {
            out.append(String.format(Locale.ROOT, "%-16s", label)).append(text).append('\n');
        }
    }
}
