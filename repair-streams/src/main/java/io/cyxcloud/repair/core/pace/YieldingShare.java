package io.cyxcloud.repair.core.pace;

import java.util.Arrays;

/**
 * Adapts a budget fraction to read latency by additive increase and multiplicative decrease, as in TCP. The fraction grows while latency stays near its baseline and shrinks when latency rises.
 * 
 * <p>The baseline is the best of the last ten minutes that had reads, as in delay-based congestion control (LEDBAT, RFC 6817). A lasting foreground load thus becomes the baseline within ten minutes, and background work yields until then. Nothing is throttled in the first minute. Not thread-safe; the caller supplies the time.
 */
final class YieldingShare {
    /**
 * Interval between adjustments. It spans enough heartbeats that one late heartbeat has no effect.
 */
    static final long STEP_MS = 2_000;

    private static final long MINUTE_MS = 60_000;
    private static final int MINUTES = 10;

    /**
 * Minimum reads per step for the tail latency to be meaningful.
 */
    private static final long READS_MIN = 20;

    /**
 * A latency rise that clients cannot notice over a network, however large it is in relative terms.
 */
    private static final double SLACK_US = 500;

    private static final double RISE = 1.0 / 16;
    private static final double FALL = 0.7;

    /**
 * Weight of the newest step in the moving average of latency, which spans about 8 s.
 */
    private static final double NEWEST = 0.25;

    private final double floor;
    private final double riseMax;
    private final double[] minutes = new double[MINUTES];
    private double share = 1;
    private double nowUs;
    private double stepSum;
    private long stepReads;
    private double minuteSum;
    private long minuteReads;
    private long stepEndMs;
    private long minuteEndMs;
    private int minute;

    YieldingShare(double floor, double riseMax) {
        this.floor = floor;
        this.riseMax = riseMax;
        Arrays.fill(minutes, Double.POSITIVE_INFINITY);
    }

    /**
 * Records a number of reads and their 99th percentile latency.
 */
    void heard(long reads, long p99Us, long atMs) {
        advance(atMs);
        stepSum += (double) reads * p99Us;
        stepReads += reads;
    }

    private void advance(long atMs) {
        if (stepEndMs == 0 || atMs < stepEndMs - MINUTE_MS) { // first sample, or the clock was set back
            stepEndMs = atMs + STEP_MS;
            minuteEndMs = atMs + MINUTE_MS;
        }
        if (atMs >= stepEndMs) {
            step();
            stepEndMs = atMs + STEP_MS;
        }
        if (atMs >= minuteEndMs) {
            minutes[minute] = minuteReads == 0 ? Double.POSITIVE_INFINITY : minuteSum / minuteReads;
            minute = (minute + 1) % MINUTES;
            minuteSum = 0;
            minuteReads = 0;
            minuteEndMs = atMs + MINUTE_MS;
        }
    }

    private void step() {
        if (stepReads < READS_MIN) {
            share = Math.min(1, share * 2); // too few reads to protect
            nowUs = 0;
        } else {
            double stepUs = stepSum / stepReads;
            nowUs = nowUs == 0 ? stepUs : nowUs + NEWEST * (stepUs - nowUs);
            boolean isSlow = nowUs > quietUs() * (1 + riseMax) + SLACK_US;
            share = isSlow ? Math.max(floor, share * FALL) : Math.min(1, share + RISE);
            minuteSum += stepSum;
            minuteReads += stepReads;
        }
        stepSum = 0;
        stepReads = 0;
    }

    double share() {
        return share;
    }

    /**
 * Returns the current read latency, or 0 without reads.
 */
    double nowUs() {
        return nowUs;
    }

    /**
 * Returns the baseline latency, or infinity until it is known.
 */
    double quietUs() {
        return Arrays.stream(minutes).min().orElse(Double.POSITIVE_INFINITY);
    }
}
