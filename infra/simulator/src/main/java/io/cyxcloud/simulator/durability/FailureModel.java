package io.cyxcloud.simulator.durability;

import java.util.List;

/**
 * Models a chunk whose shards fail independently at a constant rate, with repair times that depend
 * on the number lost. The chunk is lost when more than {@code parity} shards are lost.
 *
 * <p>Each further loss restarts the repair with the time of the new state. This is exact for
 * exponential repair times and pessimistic otherwise. Correlated losses of a rack or datacenter are
 * not modelled.
 *
 * @param total the shards per chunk
 * @param parity the number of shard losses tolerated
 * @param lossesPerYear the loss rate of one shard
 * @param repairMs equally likely samples of the repair time, one list for each count from 1 to
 *     {@code parity} lost shards
 */
public record FailureModel(
        int total, int parity, double lossesPerYear, List<List<Double>> repairMs) {
    static final double YEAR_MS = 365.25 * 24 * 3_600_000;

    public FailureModel {
        repairMs = repairMs.stream().map(List::copyOf).toList();
        if (parity < 1 || total <= parity || !(lossesPerYear > 0)) {
            throw new IllegalArgumentException(
                    "expected 1 <= parity < total and a positive loss rate");
        }
        if (repairMs.size() != parity
                || repairMs.stream().anyMatch(List::isEmpty)
                || repairMs.stream().anyMatch(ms -> ms.stream().anyMatch(one -> !(one > 0)))) {
            throw new IllegalArgumentException("expected positive times for 1 to parity losses");
        }
    }

    /** Returns the rate per ms of a further loss when {@code lost} shards are already lost. */
    double lossRate(int lost) {
        return (total - lost) * lossesPerYear / YEAR_MS;
    }

    /** Returns the mean repair time when {@code lost} shards are lost. */
    public double meanRepairMs(int lost) {
        return repairMs.get(lost - 1).stream().mapToDouble(ms -> ms).average().orElseThrow();
    }

    /** Returns the probability that a chunk survives one year, as a number of nines. */
    public static double nines(double meanYearsToLoss) {
        return -Math.log10(-Math.expm1(-1 / meanYearsToLoss));
    }
}
