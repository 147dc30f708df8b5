package io.cyxcloud.repair.core.pace;

import java.util.Arrays;

/**
 * Adapts a budget fraction to latency by additive increase and multiplicative decrease, as in TCP.
 * The fraction grows while latency stays near its baseline and shrinks when latency rises.
 *
 * <p>The baseline is the best of the last ten minutes that had requests, as in delay-based
 * congestion control (LEDBAT, RFC 6817). A lasting foreground load thus becomes the baseline within
 * ten minutes, and background work yields until then. Nothing is throttled in the first minute. Not
 * thread-safe; the caller supplies the time.
 */
final class AimdLimiter {
    /**
     * Interval between adjustments. It spans enough heartbeats that one late heartbeat has no
     * effect.
     */
    static final long STEP_MS = 2_000;

    private static final long MINUTE_MS = 60_000;
    private static final int MINUTES = 10;

    /** Minimum requests per step for the tail latency to be meaningful. */
    private static final long REQUESTS_MIN = 20;

    /**
     * A latency rise that clients cannot notice over a network, however large it is in relative
     * terms.
     */
    private static final double SLACK_US = 500;

    private static final double INCREASE_STEP = 1.0 / 16;
    private static final double DECREASE_FACTOR = 0.7;

    /** Weight of the newest step in the moving average of latency, which spans about 8 s. */
    private static final double EWMA_WEIGHT = 0.25;

    private final double floor;
    private final double riseMax;
    private final double[] latencyUsByMinute = new double[MINUTES];
    private double fraction = 1;
    private double latencyUs;
    private double stepSum;
    private long stepRequests;
    private double minuteSum;
    private long minuteRequests;
    private long stepEndMs;
    private long minuteEndMs;
    private int minute;

    AimdLimiter(double floor, double riseMax) {
        this.floor = floor;
        this.riseMax = riseMax;
        Arrays.fill(latencyUsByMinute, Double.POSITIVE_INFINITY);
    }

    /** Records a number of requests and their 99th percentile latency. */
    void addSample(long requests, long p99Us, long atMs) {
        advance(atMs);
        stepSum += (double) requests * p99Us;
        stepRequests += requests;
    }

    private void advance(long atMs) {
        if (stepEndMs == 0 || atMs < stepEndMs - MINUTE_MS) {
            // first sample, or the clock was set back
            stepEndMs = atMs + STEP_MS;
            minuteEndMs = atMs + MINUTE_MS;
        }
        if (atMs >= stepEndMs) {
            step();
            stepEndMs = atMs + STEP_MS;
        }
        if (atMs >= minuteEndMs) {
            latencyUsByMinute[minute] =
                    minuteRequests == 0 ? Double.POSITIVE_INFINITY : minuteSum / minuteRequests;
            minute = (minute + 1) % MINUTES;
            minuteSum = 0;
            minuteRequests = 0;
            minuteEndMs = atMs + MINUTE_MS;
        }
    }

    private void step() {
        if (stepRequests < REQUESTS_MIN) {
            fraction = Math.min(1, fraction * 2); // too few requests to protect
            latencyUs = 0;
        } else {
            double stepUs = stepSum / stepRequests;
            latencyUs = latencyUs == 0 ? stepUs : latencyUs + EWMA_WEIGHT * (stepUs - latencyUs);
            boolean isSlow = latencyUs > baselineUs() * (1 + riseMax) + SLACK_US;
            fraction =
                    isSlow
                            ? Math.max(floor, fraction * DECREASE_FACTOR)
                            : Math.min(1, fraction + INCREASE_STEP);
            minuteSum += stepSum;
            minuteRequests += stepRequests;
        }
        stepSum = 0;
        stepRequests = 0;
    }

    double fraction() {
        return fraction;
    }

    /** Returns the current latency, or 0 without requests. */
    double latencyUs() {
        return latencyUs;
    }

    /** Returns the baseline latency, or infinity until it is known. */
    double baselineUs() {
        return Arrays.stream(latencyUsByMinute).min().orElse(Double.POSITIVE_INFINITY);
    }
}
