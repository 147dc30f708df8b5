package io.cyxcloud.shardstore.engine.api;

import java.time.Duration;

/**
 * Settings for an engine's background maintenance.
 *
 * @param garbagePercentMin garbage percentage at which a sealed segment is compacted, 1 to 100;
 *     lowered automatically when the disk is nearly full
 * @param compactionBytesPerSecond rate limit for bytes copied by compaction
 * @param scrubPeriod target time to verify every record once
 * @param scrubBytesPerSecond rate limit for scrubbing; a pass takes longer than the period if this
 *     is too low
 * @param pollInterval interval between checks for work
 * @param probePeriod interval between disk probes; one failure degrades the disk and six in a row
 *     mark it lost
 */
public record DiskMaintenanceConfig(
        int garbagePercentMin,
        long compactionBytesPerSecond,
        Duration scrubPeriod,
        long scrubBytesPerSecond,
        Duration pollInterval,
        Duration probePeriod) {
    public DiskMaintenanceConfig {
        if (garbagePercentMin < 1 || garbagePercentMin > 100) {
            throw new IllegalArgumentException(
                    "garbagePercentMin " + garbagePercentMin + ": expected 1 to 100");
        }
        if (compactionBytesPerSecond < 1 || scrubBytesPerSecond < 1) {
            throw new IllegalArgumentException("bytes per second: expected at least 1");
        }
        if (scrubPeriod.toSeconds() < 1
                || pollInterval.toMillis() < 1
                || probePeriod.toMillis() < 1) {
            throw new IllegalArgumentException(
                    "period too short: scrubPeriod %s, pollInterval %s, probePeriod %s"
                            .formatted(scrubPeriod, pollInterval, probePeriod));
        }
    }

    /**
     * Returns the defaults: compact at 50% garbage and 64 MiB/s, and scrub weekly at up to 32
     * MiB/s.
     */
    public static DiskMaintenanceConfig standard() {
        return of(Duration.ofDays(7), Duration.ofSeconds(5));
    }

    /** Returns the defaults with the given scrub and probe periods. */
    public static DiskMaintenanceConfig of(Duration scrubPeriod, Duration probePeriod) {
        return new DiskMaintenanceConfig(
                50, 64L << 20, scrubPeriod, 32L << 20, Duration.ofSeconds(1), probePeriod);
    }
}
