package io.cyxcloud.runtime.process;

import java.time.Duration;
import java.util.function.Consumer;

/** Counts the items of a long step, and reports the count every ten seconds. Thread-safe. */
public final class ProgressLines {
    private static final long INTERVAL_NS = Duration.ofSeconds(10).toNanos();

    private final Consumer<String> lines;
    private final String unit;
    private long count;
    private long reportedNs;

    /** The unit follows the count in each line, as in "1,000 files listed". */
    public ProgressLines(Consumer<String> lines, String unit) {
        this.lines = lines;
        this.unit = unit;
    }

    public synchronized void increment() {
        long nowNs = System.nanoTime();
        if (count++ == 0) {
            reportedNs = nowNs;
        } else if (nowNs - reportedNs >= INTERVAL_NS) {
            reportedNs = nowNs;
            lines.accept("%,d %s".formatted(count, unit));
        }
    }

    public synchronized long count() {
        return count;
    }
}
