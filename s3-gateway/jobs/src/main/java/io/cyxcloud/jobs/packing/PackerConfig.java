package io.cyxcloud.jobs.packing;

import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import java.time.Duration;

/**
 * The settings of the background packer.
 *
 * @param after the age at which inline objects are packed and small packs are merged
 * @param every the pause between two searches for work
 * @param expiredAfter how long a pack may keep a member that has left the history window. A pack
 *     with continual deletes is rewritten no more often.
 * @param transitionEvery the pause between two searches for lifecycle transitions
 * @param packBytesMax the size up to which new packs are filled
 */
public record PackerConfig(
        Duration after,
        Duration every,
        Duration expiredAfter,
        Duration transitionEvery,
        int packBytesMax,
        Regions regions,
        StorageClasses classes) {
    /** Several times the size of a small pack, so that merging small packs always ends. */
    private static final int PACK_BYTES_MIN = 4 << 20;

    private static final int PACK_BYTES_MAX = 8 << 20;
    private static final int BUDGET_DIVISOR = 8;

    public PackerConfig {
        if (after.isNegative()) {
            throw new IllegalArgumentException("packAfter " + after + ": expected at least 0");
        }
        if (!every.isPositive()) {
            throw new IllegalArgumentException("packEvery " + every + ": expected more than 0");
        }
        if (packBytesMax < PACK_BYTES_MIN || packBytesMax > PACK_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "pack size %d: expected %d..%d"
                            .formatted(packBytesMax, PACK_BYTES_MIN, PACK_BYTES_MAX));
        }
    }

    /** Returns the class that stores a name's data in a bucket with this location constraint. */
    StorageClass placement(String storageClass, String location) {
        return regions.bind(classes.storedAs(storageClass), location);
    }

    /** Returns the pack size for a data path with this memory budget. */
    public static int packBytes(long budgetBytes) {
        return Math.clamp(budgetBytes / BUDGET_DIVISOR, PACK_BYTES_MIN, PACK_BYTES_MAX);
    }
}
