package io.cyxcloud.infra.simulate;

/**
 * The counters and timings of a run. Not thread-safe.
 */
final class Measured {
    /**
 * The number of points in a plot.
 */
    private static final int SPANS = 1_000;

    /**
 * The time from a node going silent until it is marked failed.
 */
    final Durations detection = new Durations();

    /**
 * The time from the loss of a shard's last copy until it is stored again, indexed by the number of shards then lost.
 */
    final Durations[] restored;

    /**
 * Redundancy on the disks, where temporarily unavailable nodes count.
 */
    final Timeline onDisks;

    /**
 * Redundancy according to the log, where failed nodes do not count until they return.
 */
    final Timeline told;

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

    Measured(SimulationPlan plan, long nowMs) {
        int total = plan.total();
        restored = new Durations[total + 1];
        for (int i = 0; i < restored.length; i++) {
            restored[i] = new Durations();
        }
        long spanMs = Math.ceilDiv(plan.durationMs(), SPANS);
        onDisks = new Timeline(nowMs, spanMs, total, plan.chunks());
        told = new Timeline(nowMs, spanMs, total, plan.chunks());
    }

    void onDisks(int before, int now, long nowMs) {
        if (before != now) {
            onDisks.moved(before, now, nowMs);
        }
    }

    void told(int before, int now, long nowMs) {
        if (before != now) {
            told.moved(before, now, nowMs);
        }
    }

    void restored(int missing, long ms) {
        restored[missing].add(ms);
    }

    /**
 * Returns all repair times, regardless of how many shards were lost.
 */
    Durations allRestored() {
        Durations all = new Durations();
        for (Durations some : restored) {
            all.addAll(some);
        }
        return all;
    }
}
