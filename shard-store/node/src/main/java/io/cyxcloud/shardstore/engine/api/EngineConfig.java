package io.cyxcloud.shardstore.engine.api;

import io.cyxcloud.shardstore.engine.log.RecordCodec;
import io.cyxcloud.shardstore.protocol.ShardLimits;

/**
 * The limits of a shard engine.
 *
 * @param capacityBytes total segment size above which puts get DISK_FULL
 * @param freeBytesMin free file system space below which puts get DISK_FULL
 * @param shardSizeBytesMax larger shards get REJECTED
 * @param segmentSizeBytesMax a segment is sealed before it exceeds this size
 * @param queueBytesMax maximum bytes of whole shards accepted but not yet durable; further puts get
 *     BUSY
 * @param queueCountMax maximum records accepted but not yet durable; further puts get BUSY
 * @param batchBytesMax maximum bytes per fdatasync; also the length of the log tail that is fully
 *     verified after a crash
 * @param coalesceBytesMax memory for joining the pieces of streamed shards into larger writes; 0
 *     writes each piece by itself
 * @param indexCacheBytes size of the index's block cache
 * @param directWrites whether to use O_DIRECT where the file system supports it
 * @param maintenance background maintenance settings
 */
public record EngineConfig(
        long capacityBytes,
        long freeBytesMin,
        int shardSizeBytesMax,
        long segmentSizeBytesMax,
        long queueBytesMax,
        int queueCountMax,
        long batchBytesMax,
        long coalesceBytesMax,
        long indexCacheBytes,
        boolean directWrites,
        DiskMaintenanceConfig maintenance) {
    /** A record's offset in pages must fit in 31 bits. */
    private static final long SEGMENT_SIZE_BYTES_MAX =
            (long) Integer.MAX_VALUE * RecordCodec.ALIGNMENT_BYTES;

    /** A disk counts as full this far before its limit, so that puts in flight still fit. */
    private static final int FULL_MARGIN_DIVISOR = 100;

    private static final long FULL_MARGIN_BYTES_MAX = 1L << 30;

    public EngineConfig {
        require(capacityBytes > 0, "capacityBytes", capacityBytes, "> 0");
        require(freeBytesMin >= 0, "freeBytesMin", freeBytesMin, ">= 0");
        require(
                shardSizeBytesMax > 0 && shardSizeBytesMax <= ShardLimits.SHARD_SIZE_BYTES_MAX,
                "shardSizeBytesMax",
                shardSizeBytesMax,
                "1.." + ShardLimits.SHARD_SIZE_BYTES_MAX);
        long recordBytesMax = RecordCodec.recordBytes(shardSizeBytesMax, true);
        String oneRecord = ">= " + recordBytesMax + ", the largest record size";
        require(
                segmentSizeBytesMax >= recordBytesMax,
                "segmentSizeBytesMax",
                segmentSizeBytesMax,
                oneRecord);
        require(
                segmentSizeBytesMax <= SEGMENT_SIZE_BYTES_MAX,
                "segmentSizeBytesMax",
                segmentSizeBytesMax,
                "<= " + SEGMENT_SIZE_BYTES_MAX);
        require(queueBytesMax >= recordBytesMax, "queueBytesMax", queueBytesMax, oneRecord);
        require(queueCountMax > 0, "queueCountMax", queueCountMax, "> 0");
        require(batchBytesMax >= recordBytesMax, "batchBytesMax", batchBytesMax, oneRecord);
        require(coalesceBytesMax >= 0, "coalesceBytesMax", coalesceBytesMax, ">= 0");
        require(indexCacheBytes > 0, "indexCacheBytes", indexCacheBytes, "> 0");
    }

    /**
     * Returns the defaults: 256 MiB segments, 40 MiB or 1,024 records in flight, and 4 MiB for
     * coalescing.
     */
    public static EngineConfig ofCapacity(long capacityBytes) {
        return of(capacityBytes, DiskMaintenanceConfig.standard());
    }

    /** Returns the defaults with the given maintenance settings. */
    public static EngineConfig of(long capacityBytes, DiskMaintenanceConfig maintenance) {
        return new EngineConfig(
                capacityBytes,
                64L << 20,
                ShardLimits.SHARD_SIZE_BYTES_MAX,
                256L << 20,
                40L << 20,
                1024,
                40L << 20,
                4L << 20,
                2L << 20,
                true,
                maintenance);
    }

    public EngineConfig withCapacityAtMost(long capacityBytesMax) {
        return with(Math.min(capacityBytes, capacityBytesMax), freeBytesMin, indexCacheBytes);
    }

    public EngineConfig withFreeBytesMin(long bytes) {
        return with(capacityBytes, bytes, indexCacheBytes);
    }

    public EngineConfig withIndexCacheBytes(long bytes) {
        return with(capacityBytes, freeBytesMin, bytes);
    }

    /** Returns the bytes until the disk counts as full, given the bytes until puts are rejected. */
    public long availableBytes(long remainingBytes) {
        long margin = Math.min(capacityBytes / FULL_MARGIN_DIVISOR, FULL_MARGIN_BYTES_MAX);
        return Math.max(0, remainingBytes - margin);
    }

    private EngineConfig with(long newCapacityBytes, long newFreeBytesMin, long newCacheBytes) {
        return new EngineConfig(
                newCapacityBytes,
                newFreeBytesMin,
                shardSizeBytesMax,
                segmentSizeBytesMax,
                queueBytesMax,
                queueCountMax,
                batchBytesMax,
                coalesceBytesMax,
                newCacheBytes,
                directWrites,
                maintenance);
    }

    private static void require(boolean condition, String name, long value, String expected) {
        if (!condition) {
            throw new IllegalArgumentException(name + " " + value + ": expected " + expected);
        }
    }
}
