package io.cyxcloud.admin.status.core;

/**
 * The totals of client data in the cluster.
 *
 * @param sizeBytes the logical size of the current object versions and their annotations
 */
public record StoredTotals(long bucketCount, long objectCount, long sizeBytes) {}
