package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.value.VersionId;

/**
 * Numbers the versions of a key. The numbers increase in log order. They also follow the time, so
 * that the versions that two clusters write to one key have the same order in both.
 */
final class VersionSequences {
    /** Leaves room below the reserved sequences of uploads and annotations. */
    static final long REPLICA_MAX = 1L << 61;

    /** 2026-01-01. Older versions, which only an import can create, are numbered consecutively. */
    private static final long EPOCH_MS = 1_767_225_600_000L;

    private static final long AGE_MS_MAX = 1L << 44;
    private static final int RANDOM_BITS = 16;

    private VersionSequences() {}

    static long after(long newest, long modifiedMs, VersionId id) {
        if (modifiedMs <= EPOCH_MS) {
            return newest + 1;
        }
        long byTime = Math.min(modifiedMs - EPOCH_MS, AGE_MS_MAX) << RANDOM_BITS;
        return Math.max(newest + 1, byTime)
                + (id.value().getLeastSignificantBits() & ((1L << RANDOM_BITS) - 1));
    }
}
