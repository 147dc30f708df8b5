package io.cyxcloud.ingest.api;

import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.ingest.core.ChunkPlan;
import io.cyxcloud.ingest.core.ChunkSizing;

/**
 * The limits of a data path.
 *
 * @param chunks how streams are split into chunks
 * @param inlineSizeBytesMax bodies up to this size are stored inline in the event log; at most 64
 *     KiB
 * @param bytesInFlightMax memory budget for chunks being written or read, across all streams
 * @param chunksInFlightMax maximum chunks of one stream that are pushed or fetched concurrently
 * @param coresMax maximum chunks that are encoded and hashed concurrently, across all streams
 * @param admissionTimeoutMs how long a stream waits for memory from {@code bytesInFlightMax} before
 *     it is rejected
 * @param hedgeDelayMinMs minimum delay before a shard read is hedged
 * @param hedgeDelayMaxMs maximum delay before a shard read is hedged
 * @param leaseMs time from a stream's start within which it must be committed, or it is
 *     garbage-collected
 */
public record IngestConfig(
        ChunkSizing chunks,
        int inlineSizeBytesMax,
        long bytesInFlightMax,
        int chunksInFlightMax,
        int coresMax,
        int admissionTimeoutMs,
        int hedgeDelayMinMs,
        int hedgeDelayMaxMs,
        long leaseMs) {
    /** Long enough to upload the largest part, 5 GiB, at 64 KiB/s. */
    public static final long LEASE_MS_DEFAULT = 24 * 3_600_000L;

    /**
     * Fits two chunks plus parity of at most the same size, so one stream can always make progress.
     */
    public static final long CHUNKS_IN_MEMORY_MIN = 4;

    /**
     * The defaults. 192 MiB holds 32 chunks of 4 MiB with parity, enough for ten streams of three
     * chunks each.
     */
    public static final IngestConfig DEFAULT =
            new IngestConfig(
                    new ChunkSizing.Fixed(4 << 20), 16 << 10, 192L << 20, 3, 2, 10_000, 20, 1_000);

    public IngestConfig {
        require(
                inlineSizeBytesMax >= 0 && inlineSizeBytesMax <= ChunkPlan.SEGMENT_BYTES,
                "inlineSizeBytesMax",
                inlineSizeBytesMax,
                "0..65536");
        require(
                bytesInFlightMax >= CHUNKS_IN_MEMORY_MIN * chunks.chunkSizeBytesMax(),
                "bytesInFlightMax",
                bytesInFlightMax,
                "at least 4 chunks of the largest size");
        require(
                chunksInFlightMax >= 1 && chunksInFlightMax <= 64,
                "chunksInFlightMax",
                chunksInFlightMax,
                "1..64");
        require(coresMax >= 1 && coresMax <= 1024, "coresMax", coresMax, "1..1024");
        require(admissionTimeoutMs >= 1, "admissionTimeoutMs", admissionTimeoutMs, "at least 1");
        require(hedgeDelayMinMs >= 1, "hedgeDelayMinMs", hedgeDelayMinMs, "at least 1");
        require(
                hedgeDelayMaxMs >= hedgeDelayMinMs,
                "hedgeDelayMaxMs",
                hedgeDelayMaxMs,
                "at least hedgeDelayMinMs");
        require(
                leaseMs >= 1 && leaseMs <= StreamManifest.LEASE_MS_MAX,
                "leaseMs",
                leaseMs,
                "1.." + StreamManifest.LEASE_MS_MAX);
    }

    /** Creates a configuration with the default lease. */
    public IngestConfig(
            ChunkSizing chunks,
            int inlineSizeBytesMax,
            long bytesInFlightMax,
            int chunksInFlightMax,
            int coresMax,
            int admissionTimeoutMs,
            int hedgeDelayMinMs,
            int hedgeDelayMaxMs) {
        this(
                chunks,
                inlineSizeBytesMax,
                bytesInFlightMax,
                chunksInFlightMax,
                coresMax,
                admissionTimeoutMs,
                hedgeDelayMinMs,
                hedgeDelayMaxMs,
                LEASE_MS_DEFAULT);
    }

    private static void require(boolean condition, String name, long value, String expected) {
        if (!condition) {
            throw new IllegalArgumentException(name + " " + value + ": expected " + expected);
        }
    }
}
