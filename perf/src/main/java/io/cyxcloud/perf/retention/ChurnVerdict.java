package io.cyxcloud.perf.retention;

import java.util.List;
import java.util.Locale;

/**
 * Compares the disk use at the end of a churn run with that after its warm-up. Pure.
 *
 * @param early the mean of windows 6 to 10
 * @param late the mean of the last five windows
 */
record ChurnVerdict(DiskUse early, DiskUse late) {
    static final int WINDOWS_MIN = 15;
    private static final double GROWTH_MAX = 0.10;

    /** Evaluates the mean disk use of at least {@link #WINDOWS_MIN} windows. */
    static ChurnVerdict of(List<DiskUse> windows) {
        return new ChurnVerdict(
                DiskUse.mean(windows.subList(5, 10)),
                DiskUse.mean(windows.subList(windows.size() - 5, windows.size())));
    }

    /** Returns whether no part has grown by more than 10%. */
    boolean isMet() {
        return growth().stream().allMatch(growth -> growth <= GROWTH_MAX);
    }

    List<String> lines() {
        List<Double> growth = growth();
        return List.of(
                early.row("windows 6 to 10"),
                late.row("last five windows"),
                String.format(
                        Locale.ROOT,
                        "%-18s %+9.1f%% %+9.1f%% %+9.1f%%  target: at most 10%%, %s",
                        "growth",
                        100 * growth.get(0),
                        100 * growth.get(1),
                        100 * growth.get(2),
                        isMet() ? "met" : "missed"));
    }

    private List<Double> growth() {
        return List.of(
                (double) late.brokerBytes() / early.brokerBytes() - 1,
                (double) late.stateBytes() / early.stateBytes() - 1,
                (double) late.diskBytes() / early.diskBytes() - 1);
    }
}
