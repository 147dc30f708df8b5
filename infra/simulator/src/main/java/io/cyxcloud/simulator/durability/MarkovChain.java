package io.cyxcloud.simulator.durability;

/**
 * Computes the mean time to data loss from a Markov chain over the number of lost shards. Repairs
 * occur at the rate 1 / mean repair time and restore all shards. The chain is absorbed at parity +
 * 1 losses.
 *
 * <p>Every repair returns to state 0, so the mean time to absorption is the mean length of a cycle
 * from state 0 divided by the probability that a cycle ends in data loss. State i lasts 1 / (loss
 * rate + repair rate) on average. All terms are positive, so tiny probabilities cause no numerical
 * cancellation.
 */
public final class MarkovChain {
    private MarkovChain() {}

    /** Returns the mean time until a fully redundant chunk is lost. */
    public static double meanYearsToLoss(FailureModel model) {
        double reached = 1; // The probability that a cycle reaches the current state.
        double cycleMs = 1 / model.lossRate(0);
        for (int lost = 1; lost <= model.parity(); lost++) {
            double lossRate = model.lossRate(lost);
            double repairRate = 1 / model.meanRepairMs(lost);
            cycleMs += reached / (lossRate + repairRate);
            reached *= lossRate / (lossRate + repairRate);
        }
        return cycleMs / reached / FailureModel.YEAR_MS;
    }
}
