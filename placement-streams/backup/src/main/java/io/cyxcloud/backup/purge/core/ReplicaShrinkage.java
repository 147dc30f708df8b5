package io.cyxcloud.backup.purge.core;

/**
 * Follows the size of one partition replica, to confirm that the bytes which it had at first are
 * deleted. Kafka deletes the oldest segments first, and reports only the total size.
 *
 * @param deletedBytes the sum of all decreases, which is a lower bound because appends between two
 *     samples hide part of a decrease
 * @param growthBytesMax the largest increase between two samples
 */
public record ReplicaShrinkage(
        long initialBytes, long lastBytes, long deletedBytes, long growthBytesMax) {
    public static ReplicaShrinkage of(long sizeBytes) {
        return new ReplicaShrinkage(sizeBytes, sizeBytes, 0, 0);
    }

    public ReplicaShrinkage sampled(long sizeBytes) {
        return new ReplicaShrinkage(
                initialBytes,
                sizeBytes,
                deletedBytes + Math.max(0, lastBytes - sizeBytes),
                Math.max(growthBytesMax, sizeBytes - lastBytes));
    }

    /** Returns whether the initial bytes are certainly deleted. */
    public boolean isProven() {
        return deletedBytes >= initialBytes;
    }

    /** Returns whether concurrent appends can explain the difference to {@link #isProven}. */
    public boolean isPlausible() {
        return deletedBytes + 2 * growthBytesMax >= initialBytes;
    }
}
