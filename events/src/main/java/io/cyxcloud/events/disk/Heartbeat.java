package io.cyxcloud.events.disk;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;

/**
 * The liveness and status report that each disk sends once a second.
 *
 * @param sequence heartbeat counter, which restarts at 1 with the disk process
 * @param startedMs start time of the disk process, Unix ms
 * @param degradedReason why a disk is unhealthy; empty if all disks are healthy
 * @param softwareVersion version of the disk's software
 * @param failedReason why the disk cannot write at all; empty while it can
 * @param readP99Us 99th percentile disk read latency since the last heartbeat, in microseconds; 0
 *     without reads
 * @param writeP99Us 99th percentile durable write latency since the last heartbeat, in
 *     microseconds; 0 without writes
 * @param scrubPermille progress of the current scrub pass, 0 to 1,000, {@link #SUSPECT} or {@link
 *     #UNCHECKED}
 * @param corruptCount corrupt shards that scrubbing has found since the disk started
 * @param liveBytes the part of {@code usedBytes} that belongs to undeleted shards
 * @param gatewayReadCount gateway reads served since the last heartbeat
 * @param gatewayReadP99Us 99th percentile latency of gateway reads on the disk, including queueing,
 *     in microseconds; 0 without reads
 * @param gatewayReadBytes bytes returned to gateways since the last heartbeat
 * @param availableBytes bytes that the disk can still store, limited by its capacity and its file
 *     system; -1 if unknown
 * @param gatewayWriteCount shards and pieces that gateways wrote since the last heartbeat
 * @param gatewayWriteP99Us their 99th percentile latency, in microseconds; 0 without writes
 */
public record Heartbeat(
        DiskId disk,
        DiskLocation location,
        DiskEndpoint endpoint,
        long capacityBytes,
        long usedBytes,
        int requestsInFlight,
        long startedMs,
        long sequence,
        String degradedReason,
        String softwareVersion,
        long atMs,
        String failedReason,
        long readP99Us,
        long writeP99Us,
        int scrubPermille,
        long corruptCount,
        long liveBytes,
        long gatewayReadCount,
        long gatewayReadP99Us,
        long gatewayReadBytes,
        long availableBytes,
        long gatewayWriteCount,
        long gatewayWriteP99Us) {
    /** The scrub progress of a disk that is checking all shards after a sign of damage. */
    public static final int SUSPECT = -1;

    /** The scrub progress of a disk that has yet to look for shards lost before its start. */
    public static final int UNCHECKED = -2;

    /** Returns whether the disk has no space for new shards. */
    public boolean isFull() {
        return availableBytes == 0;
    }

    /** Returns the disk's effective capacity, which its file system may limit. */
    public long usableBytes() {
        return availableBytes < 0 ? capacityBytes : usedBytes + availableBytes;
    }
}
