package io.cyxcloud.perf.compare;

import java.util.Locale;

/**
 * The seconds from launching a killed cluster to its first successful GET.
 *
 * @param empty with one object
 * @param afterLoad with all objects, directly after they were appended
 * @param checkpointed with all objects, after a checkpoint
 * @param withoutState with a checkpoint, after the state stores were deleted
 */
record RestartTimes(double empty, double afterLoad, double checkpointed, double withoutState) {
    private static final double RESTART_RATIO_MAX = 1.5;

    /** Returns a Markdown table of these times, followed by the target. */
    String report(long objectCount) {
        double ratio = Math.max(afterLoad, checkpointed) / empty;
        return String.format(
                Locale.ROOT,
                """
                | first GET after kill -9 | empty | %,d objects, after the load \
                | checkpointed | without local state |
                | --- | --- | --- | --- | --- |
                | CyxCloud | %.1f s | %.1f s | %.1f s | %.1f s |

                The slower restart takes %.2f times as long as when empty (target: at most %.1f, %s).
                """,
                objectCount,
                empty,
                afterLoad,
                checkpointed,
                withoutState,
                ratio,
                RESTART_RATIO_MAX,
                ratio <= RESTART_RATIO_MAX ? "met" : "missed");
    }
}
