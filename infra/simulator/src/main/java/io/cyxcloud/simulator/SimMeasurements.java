package io.cyxcloud.simulator;

/** The counters and timings of a run. Not thread-safe. */
final class SimMeasurements {
    /** The number of points in a plot. */
    private static final int SPANS = 1_000;

    /** The time from a node going silent until it is marked failed. */
    final DurationHistogram detection = new DurationHistogram();

    /**
     * The time from the loss of a shard's last copy until it is stored again, indexed by the number
     * of shards then lost.
     */
    final DurationHistogram[] restored;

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
    long losses;
    long nodeLosses;
    long diskLosses;
    long nodesFailed;
    int objectsMax;

    SimMeasurements(SimulationPlan plan, long nowMs) {
        int total = plan.total();
        restored = new DurationHistogram[total + 1];
        for (int i = 0; i < restored.length; i++) {
            restored[i] = new DurationHistogram();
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
        restored[missing].add(ms);
    }

    /** Returns all repair times, regardless of how many shards were lost. */
    DurationHistogram allRestored() {
        DurationHistogram all = new DurationHistogram();
        for (DurationHistogram some : restored) {
            all.addAll(some);
        }
        return all;
    }
}
