package io.cyxcloud.simulator;

import org.HdrHistogram.Histogram;

/** The counters and timings of a run. Not thread-safe. */
final class SimMeasurements {
    /** The precision of the histograms, whose values are in ms. */
    private static final int SIGNIFICANT_DIGITS = 3;

    /** The number of points in a plot. */
    private static final int SPANS = 1_000;

    /** The time from a node going silent until it is marked failed. */
    final Histogram detection = new Histogram(SIGNIFICANT_DIGITS);

    /**
     * The time from the loss of a shard's last copy until it is stored again, indexed by the number
     * of shards then lost.
     */
    final Histogram[] restored;

    /** Redundancy on the disks, where temporarily unavailable nodes count. */
    final RedundancyTimeline onDisks;

    /** Redundancy according to the log, where failed nodes do not count until they return. */
    final RedundancyTimeline reported;

    long commands;
    long rebuiltShards;
    long failedShards;
    long cancelledShards;
    long leasesEnded;
    long readBytes;
    long writtenBytes;
    long lostChunks;
    long nodeLosses;
    long diskLosses;
    long nodesFailed;
    int objectsMax;

    SimMeasurements(SimulationPlan plan, long nowMs) {
        int total = plan.total();
        restored = new Histogram[total + 1];
        for (int i = 0; i < restored.length; i++) {
            restored[i] = new Histogram(SIGNIFICANT_DIGITS);
        }
        long spanMs = Math.ceilDiv(plan.durationMs(), SPANS);
        onDisks = new RedundancyTimeline(nowMs, spanMs, total, plan.chunks());
        reported = new RedundancyTimeline(nowMs, spanMs, total, plan.chunks());
    }

    void onDisks(int before, int now, long nowMs) {
        if (before != now) {
            onDisks.moved(before, now, nowMs);
        }
    }

    void reported(int before, int now, long nowMs) {
        if (before != now) {
            reported.moved(before, now, nowMs);
        }
    }

    void restored(int missing, long ms) {
        restored[missing].recordValue(Math.max(0, ms));
    }

    /** Returns all repair times, regardless of how many shards were lost. */
    Histogram allRestored() {
        Histogram all = new Histogram(SIGNIFICANT_DIGITS);
        for (Histogram some : restored) {
            all.add(some);
        }
        return all;
    }
}
