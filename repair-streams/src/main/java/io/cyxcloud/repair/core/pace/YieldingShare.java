package io.cyxcloud.repair.core.pace;

import java.util.Arrays;

/**
 * The share of a budget that leaves reads as they are: it grows by steps while they take no longer
 * than in quiet times, and falls by a factor when they do (additive increase, multiplicative
 * decrease, as TCP shares a link).
 *
 * <p>Quiet is the best minute of the last ten, of those in which there were reads, as in
 * delay-based congestion control (LEDBAT, RFC 6817): so a load that others bring is learned within
 * ten minutes, and background work makes way until then. Until a minute has passed nothing is
 * known, and nothing slowed. Mutable, for one thread; time comes in as an argument.
 */
final class YieldingShare {
    /** From one step to the next; enough heartbeats that a single late one changes nothing. */
    static final long STEP_MS = 2_000;

    private static final long MINUTE_MS = 60_000;
    private static final int MINUTES = 10;

    /** In a step; of fewer the slowest says nothing. */
    private static final long READS_MIN = 20;

    /** What nobody notices behind a network, whatever share of a short read it is. */
    private static final double SLACK_US = 500;

    private static final double RISE = 1.0 / 16;
    private static final double FALL = 0.7;

    /** Of the newest step in what counts as the time that reads take: some 8 s. */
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

    /** So many reads took so long, at the 99th percentile. */
    void heard(long reads, long p99Us, long atMs) {
        advance(atMs);
        stepSum += (double) reads * p99Us;
        stepReads += reads;
    }

    private void advance(long atMs) {
        if (stepEndMs == 0 || atMs < stepEndMs - MINUTE_MS) { // or the clock was set back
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
            share = Math.min(1, share * 2); // nobody is there to suffer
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

    /** What reads take now; 0 while there are none. */
    double nowUs() {
        return nowUs;
    }

    /** What they take in quiet times; infinite until that is known. */
    double quietUs() {
        return Arrays.stream(minutes).min().orElse(Double.POSITIVE_INFINITY);
    }
}
