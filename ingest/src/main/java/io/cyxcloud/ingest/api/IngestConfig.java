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
 * @param bytesInFlightMax memory budget for stripes being written or read, across all streams
 * @param stripesInFlightMax maximum stripes of one chunk that a disk has been sent and has not
 *     consumed; also sets how far a read prefetches
 * @param coresMax maximum stripes that are encoded and hashed concurrently, across all streams
 * @param admissionTimeoutMs how long a stream waits for memory from {@code bytesInFlightMax} before
 *     it is rejected; should exceed the timeout of a shard request, for which a hung disk can hold
 *     that memory
 * @param hedgeDelayMinMs minimum delay before a shard read is hedged
 * @param hedgeDelayMaxMs maximum delay before a shard read is hedged
 * @param leaseMs time from a stream's start within which it must be committed, or it is
 *     garbage-collected
 * @param stallGraceMs how long writers wait for a disk to catch up before they continue without it;
 *     should be below {@code admissionTimeoutMs}
 */
public record IngestConfig(
        ChunkSizing chunks,
        int inlineSizeBytesMax,
        long bytesInFlightMax,
        int stripesInFlightMax,
        int coresMax,
        int admissionTimeoutMs,
        int hedgeDelayMinMs,
        int hedgeDelayMaxMs,
        long leaseMs,
        int stallGraceMs) {
    /** Long enough to upload the largest part, 5 GiB, at 64 KiB/s. */
    public static final long LEASE_MS_DEFAULT = 24 * 3_600_000L;

    /** Longer than a cold TLS handshake or a garbage collection pause. */
    public static final int STALL_GRACE_MS_DEFAULT = 5_000;

    /** Fits two stripes with their parity, so one stream can always make progress. */
    private static final long BYTES_IN_FLIGHT_MIN = 4 << 20;

    private static final int STRIPES_IN_FLIGHT_MAX = 64;

    /** The defaults. 192 MiB holds about 100 stripes with their parity. */
    public static final IngestConfig DEFAULT =
            new IngestConfig(
                    ChunkSizing.Adaptive.DEFAULT, 16 << 10, 192L << 20, 4, 2, 20_000, 20, 1_000);

    public IngestConfig {
        require(
                inlineSizeBytesMax >= 0 && inlineSizeBytesMax <= ChunkPlan.SEGMENT_BYTES,
                "inlineSizeBytesMax",
                inlineSizeBytesMax,
                "0..65536");
        require(
                bytesInFlightMax >= BYTES_IN_FLIGHT_MIN,
                "bytesInFlightMax",
                bytesInFlightMax,
                "at least " + BYTES_IN_FLIGHT_MIN);
        require(
                stripesInFlightMax >= 1 && stripesInFlightMax <= STRIPES_IN_FLIGHT_MAX,
                "stripesInFlightMax",
                stripesInFlightMax,
                "1.." + STRIPES_IN_FLIGHT_MAX);
        require(coresMax >= 1 && coresMax <= 1024, "coresMax", coresMax, "1..1024");
        require(admissionTimeoutMs >= 1, "admissionTimeoutMs", admissionTimeoutMs, "at least 1");
        require(stallGraceMs >= 1, "stallGraceMs", stallGraceMs, "at least 1");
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

    /** Creates a configuration with the default lease and grace period. */
    public IngestConfig(
            ChunkSizing chunks,
            int inlineSizeBytesMax,
            long bytesInFlightMax,
            int stripesInFlightMax,
            int coresMax,
            int admissionTimeoutMs,
            int hedgeDelayMinMs,
            int hedgeDelayMaxMs) {
        this(
                chunks,
                inlineSizeBytesMax,
                bytesInFlightMax,
                stripesInFlightMax,
                coresMax,
                admissionTimeoutMs,
                hedgeDelayMinMs,
                hedgeDelayMaxMs,
                LEASE_MS_DEFAULT,
                STALL_GRACE_MS_DEFAULT);
    }

    private static void require(boolean condition, String name, long value, String expected) {
        if (!condition) {
            throw new IllegalArgumentException(name + " " + value + ": expected " + expected);
        }
    }
}
