package io.cyxcloud.shardstore.engine.api;

/**
 * Statistics of one engine, or the aggregate of several.
 *
 * @param capacityBytes configured capacity
 * @param usedBytes size of all segments, including garbage
 * @param liveBytes size of live records
 * @param availableBytes bytes available to puts, limited by capacity and file system space; -1 if
 *     no file system responds
 * @param readP99Us p99 read latency since the last report in microseconds, or 0 without reads
 * @param writeP99Us p99 put latency from submission to durability, over the same window
 * @param scrubPermille progress of the current scrub pass, 0 to 1,000
 * @param corruptCount corrupt records found by the scrubber since startup
 */
public record EngineReport(
        long capacityBytes,
        long usedBytes,
        long liveBytes,
        long availableBytes,
        long readP99Us,
        long writeP99Us,
        int scrubPermille,
        long corruptCount) {
    /** Adds sizes and counts, and takes the higher latencies and the lower scrub progress. */
    public EngineReport plus(EngineReport other) {
        return new EngineReport(
                capacityBytes + other.capacityBytes,
                usedBytes + other.usedBytes,
                liveBytes + other.liveBytes,
                availableBytes < 0
                        ? other.availableBytes
                        : availableBytes + Math.max(0, other.availableBytes),
                Math.max(readP99Us, other.readP99Us),
                Math.max(writeP99Us, other.writeP99Us),
                Math.min(scrubPermille, other.scrubPermille),
                corruptCount + other.corruptCount);
    }
}
