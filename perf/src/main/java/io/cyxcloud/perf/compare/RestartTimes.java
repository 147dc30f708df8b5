package io.cyxcloud.perf.compare;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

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
    private static final double RECOVERY_SPEEDUP_MIN = 3;

    /**
     * Returns a Markdown table of these times, followed by the targets.
     *
     * @param baseline the seconds that the baseline's metadata instance takes to restore
     */
    String report(long objectCount, @Nullable Double baseline) {
        StringBuilder text =
                new StringBuilder(
                        String.format(
                                Locale.ROOT,
                                """
                                | first GET after kill -9 | empty | %,d objects, after the load \
                                | checkpointed | without local state |
                                | --- | --- | --- | --- | --- |
                                | CyxCloud | %.1f s | %.1f s | %.1f s | %.1f s |
                                """,
                                objectCount,
                                empty,
                                afterLoad,
                                checkpointed,
                                withoutState));
        if (baseline != null) {
            text.append(
                    String.format(
                            Locale.ROOT, "| baseline, metadata only | | | | %.1f s |\n", baseline));
        }
        double ratio = Math.max(afterLoad, checkpointed) / empty;
        text.append(
                String.format(
                        Locale.ROOT,
                        "\nThe slower restart takes %.2f times as long as when empty (target: at most %.1f,"
                                + " %s).\n",
                        ratio,
                        RESTART_RATIO_MAX,
                        verdict(ratio <= RESTART_RATIO_MAX)));
        if (baseline != null) {
            double speedup = baseline / withoutState;
            text.append(
                    String.format(
                            Locale.ROOT,
                            "Recovery without local state is %.2f times as fast as the baseline"
                                    + " (target: at least %.0f, %s).\n",
                            speedup,
                            RECOVERY_SPEEDUP_MIN,
                            verdict(speedup >= RECOVERY_SPEEDUP_MIN)));
        }
        return text.toString();
    }

    private static String verdict(boolean isMet) {
        return isMet ? "met" : "missed";
    }
}
