package io.cyxcloud.simulator.durability;

import java.util.List;
import java.util.SplittableRandom;

/**
 * Estimates the mean time to data loss by sampling cycles that start at full redundancy and end in
 * repair or loss. Repair times come directly from the measured samples. It uses importance sampling
 * with balanced failure biasing (Shahabuddin 1994): loss and repair are drawn with equal
 * probability and reweighted, so a probability of 10^-15 shows after a few thousand cycles.
 * Deterministic for a seed.
 */
public final class MonteCarlo {
    private static final double BIAS = 0.5;

    /**
     * An estimate of the mean time to data loss.
     *
     * @param relativeError the standard error divided by the mean
     */
    public record Estimate(double meanYearsToLoss, double relativeError) {}

    private MonteCarlo() {}

    public static Estimate meanYearsToLoss(FailureModel model, int cycles, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        double lossSum = 0;
        double lossSquares = 0;
        double cycleMsSum = 0;
        for (int i = 0; i < cycles; i++) {
            cycleMsSum += cycleMs(model, random);
            double weight = lossWeight(model, random);
            lossSum += weight;
            lossSquares += weight * weight;
        }
        double loss = lossSum / cycles;
        double variance = Math.max(0, lossSquares / cycles - loss * loss);
        return new Estimate(
                cycleMsSum / cycles / loss / FailureModel.YEAR_MS,
                Math.sqrt(variance / cycles) / loss);
    }

    /**
     * Samples a biased cycle and returns its likelihood ratio if it ends in data loss, otherwise 0.
     */
    private static double lossWeight(FailureModel model, SplittableRandom random) {
        double weight = 1;
        for (int lost = 1; lost <= model.parity(); lost++) {
            double repairMs = repair(model, lost, random);
            if (random.nextDouble() >= BIAS) {
                return 0;
            }
            weight *= -Math.expm1(-model.lossRate(lost) * repairMs) / BIAS;
        }
        return weight;
    }

    /** Samples the length of an unbiased cycle. */
    private static double cycleMs(FailureModel model, SplittableRandom random) {
        double ms = exponential(model.lossRate(0), random);
        for (int lost = 1; lost <= model.parity(); lost++) {
            double nextMs = exponential(model.lossRate(lost), random);
            double repairMs = repair(model, lost, random);
            ms += Math.min(nextMs, repairMs);
            if (repairMs <= nextMs) {
                return ms;
            }
        }
        return ms;
    }

    private static double repair(FailureModel model, int lost, SplittableRandom random) {
        List<Double> samples = model.repairMs().get(lost - 1);
        return samples.get(random.nextInt(samples.size()));
    }

    private static double exponential(double rate, SplittableRandom random) {
        return -Math.log(1 - random.nextDouble()) / rate;
    }
}
