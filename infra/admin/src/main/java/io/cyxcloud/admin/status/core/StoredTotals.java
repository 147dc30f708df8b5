package io.cyxcloud.admin.status.core;

import io.cyxcloud.placement.api.row.LayoutRow;

/**
 * The totals of client data in the cluster.
 *
 * @param sizeBytes the logical size of the current object versions and their annotations
 * @param layout that of the first object partition
 */
public record StoredTotals(long bucketCount, long objectCount, long sizeBytes, LayoutRow layout) {}
