package io.cyxcloud.admin.cluster;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An estimate of when the disks are full. Sizes include parity.
 *
 * @param samples the used bytes, oldest first
 * @param growthBytesPerDay null if there are too few samples
 * @param daysLeft null unless usage grows
 */
public record CapacityForecast(
        List<Usage> samples,
        long freeBytes,
        @Nullable Long growthBytesPerDay,
        @Nullable Long daysLeft) {
    private static final int SAMPLES_MIN = 4;
    private static final long DAY_MS = 86_400_000;

    public record Usage(long atMs, long usedBytes) {}

    /**
     * Uses the median slope of all pairs (Theil-Sen), so a sample that lacks a disk has little
     * effect.
     */
    static CapacityForecast of(List<Usage> samples, long freeBytes) {
        if (samples.size() < SAMPLES_MIN) {
            return new CapacityForecast(samples, freeBytes, null, null);
        }
        List<Double> slopes = new ArrayList<>();
        for (int i = 0; i < samples.size(); i++) {
            Usage from = samples.get(i);
            for (Usage to : samples.subList(i + 1, samples.size())) {
                slopes.add(
                        (double) (to.usedBytes() - from.usedBytes()) / (to.atMs() - from.atMs()));
            }
        }
        slopes.sort(null);
        long growth = Math.round(slopes.get(slopes.size() / 2) * DAY_MS);
        return new CapacityForecast(
                samples, freeBytes, growth, growth > 0 ? Long.valueOf(freeBytes / growth) : null);
    }
}
