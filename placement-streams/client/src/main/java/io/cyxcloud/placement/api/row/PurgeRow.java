package io.cyxcloud.placement.api.row;

import io.cyxcloud.events.value.BucketId;

/**
 * A purge whose data may still be on a disk.
 *
 * @param requestedBy the requester, truncated to 256 characters
 * @param atMs log time of the command, Unix ms
 * @param offset offset of the command
 * @param number one more than that of the partition's previous pending purge, so that two rows give
 *     the count
 */
public record PurgeRow(
        BucketId bucket, String key, String requestedBy, long atMs, long offset, long number) {}
