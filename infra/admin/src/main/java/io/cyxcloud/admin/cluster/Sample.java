package io.cyxcloud.admin.cluster;

/**
 * One data point of the console's plots.
 *
 * @param atMs Unix ms
 * @param readP99Us read p99 of the slowest disk, in microseconds
 * @param writeP99Us write p99 of the slowest disk, in microseconds
 * @param repairsInFlight chunks being repaired
 * @param incompleteCount chunks with missing shards
 */
public record Sample(
        long atMs, long readP99Us, long writeP99Us, long repairsInFlight, long incompleteCount) {}
