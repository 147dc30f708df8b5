package io.cyxcloud.simulator;

import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.simulator.durability.FailureModel;
import io.cyxcloud.simulator.durability.MarkovChain;
import io.cyxcloud.simulator.durability.MonteCarlo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.HdrHistogram.Histogram;

/**
 * A chunk durability estimate based on the repair times that a run measured. Pure.
 *
 * @param model the inputs of the estimate
 * @param measuredStates the lost-shard counts for which repair times were measured; other counts
 *     use the next lower one, which is pessimistic because larger losses are repaired sooner
 * @param markovYears the mean years until a chunk is lost, from the Markov chain
 * @param monteCarlo the same quantity from Monte Carlo simulation, with its error
 */
public record DurabilityEstimate(
        FailureModel model,
        List<Integer> measuredStates,
        double markovYears,
        MonteCarlo.Estimate monteCarlo) {
    private static final int SAMPLES = 400;
    private static final int CYCLES = 400_000;

    /**
     * Estimates durability from a run. Returns empty if the run lost no shard and so measured
     * nothing.
     */
    static Optional<DurabilityEstimate> of(SimulationOutcome outcome) {
        SimulationPlan plan = outcome.plan();
        RedundancyScheme scheme = plan.storageClass().scheme();
        double losses =
                plan.rates().nodeLosses()
                        + plan.rates().diskLosses() / plan.disks()
                        + plan.rates().rackLosses();
        Histogram[] restored = outcome.measured().restored;
        List<List<Double>> samples = new ArrayList<>();
        List<Integer> measured = new ArrayList<>();
        Histogram last = restored[1];
        // This is the worst case, which is pessimistic for LRC.
        int survived = scheme.family().lossesSurvived();
        for (int lost = 1; lost <= survived; lost++) {
            if (restored[lost].getTotalCount() > 0) {
                last = restored[lost];
                measured.add(lost);
            }
            samples.add(samples(last));
        }
        if (losses <= 0 || samples.getFirst().isEmpty()) {
            return Optional.empty();
        }
        FailureModel model = new FailureModel(scheme.totalShards(), survived, losses, samples);
        return Optional.of(
                new DurabilityEstimate(
                        model,
                        measured,
                        MarkovChain.meanYearsToLoss(model),
                        MonteCarlo.meanYearsToLoss(model, CYCLES, plan.seed())));
    }

    double markovNines() {
        return FailureModel.nines(markovYears);
    }

    double monteCarloNines() {
        return FailureModel.nines(monteCarlo.meanYearsToLoss());
    }

    private static List<Double> samples(Histogram durations) {
        List<Double> samples = new ArrayList<>();
        for (int i = 0; i < SAMPLES && durations.getTotalCount() > 0; i++) {
            samples.add(
                    Math.max(
                            1.0,
                            (double) durations.getValueAtPercentile(100 * (i + 0.5) / SAMPLES)));
        }
        return samples;
    }
}
