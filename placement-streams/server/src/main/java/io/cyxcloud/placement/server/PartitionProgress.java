package io.cyxcloud.placement.server;

import io.cyxcloud.placement.api.query.MetadataTable;

/**
 * The fold progress of a locally served partition.
 *
 * @param appliedOffset the last applied offset; -1 before the first
 * @param lagRecords the number of records in the log after that offset
 */
public record PartitionProgress(
        MetadataTable table, int partition, long appliedOffset, long lagRecords) {}
