package io.cyxcloud.events.node;

import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeLocation;

/**
 * A node says once a second that it lives.
 *
 * @param sequence counts from 1 at each start of the node
 * @param startedMs when this process of the node began, Unix ms
 * @param degradedReason empty when every disk is sound, otherwise why not
 * @param softwareVersion version of the node's software
 * @param failedReason empty while anything can be written, otherwise why not
 * @param readP99Us 99th percentile of disk reads since the last heartbeat, microseconds; 0 without
 *     any
 * @param writeP99Us the same of durable writes
 * @param scrubPermille how much of what is stored this round of scrubbing has verified, 0 to 1,000
 * @param corruptCount shards that scrubbing found corrupt since the node started
 * @param liveBytes of {@code usedBytes}, those of shards that were not deleted; -1 in records of
 *     older software
 * @param gatewayReadCount reads of gateways that were answered since the last heartbeat
 * @param gatewayReadP99Us 99th percentile of the time that they took on the node, waiting included,
 *     microseconds; 0 without any
 * @param gatewayReadBytes bytes that they were answered with
 * @param availableBytes bytes that it can store before it is full, by its capacity and its file
 *     system; -1 if unknown
 */
public record Heartbeat(
        NodeId node,
        NodeLocation location,
        NodeEndpoint endpoint,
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
        long availableBytes) {
    /** Of a node without deleted shards that nobody reads. */
    public Heartbeat(
            NodeId node,
            NodeLocation location,
            NodeEndpoint endpoint,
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
            long corruptCount) {
        this(
                node,
                location,
                endpoint,
                capacityBytes,
                usedBytes,
                requestsInFlight,
                startedMs,
                sequence,
                degradedReason,
                softwareVersion,
                atMs,
                failedReason,
                readP99Us,
                writeP99Us,
                scrubPermille,
                corruptCount,
                usedBytes,
                0,
                0,
                0,
                -1);
    }

    /** Whether it has no space for new shards. */
    public boolean isFull() {
        return availableBytes == 0;
    }

    /** Bytes that it can hold: its capacity, or less if its file system is the limit. */
    public long usableBytes() {
        return availableBytes < 0 ? capacityBytes : usedBytes + availableBytes;
    }

    /** Bytes that deletions will not free: what the node is to be judged by. */
    public long keptBytes() {
        return liveBytes < 0 ? usedBytes : liveBytes;
    }
}
