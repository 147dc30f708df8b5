package io.cyxcloud.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.StorageClass;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the simulator. {@code -Dseed=N} sets the first seed and {@code -Dseeds=N} the number of
 * seeds.
 */
class SimulationTest {
    private static final int SEEDS = Integer.getInteger("seeds", 4);
    private static final long FIRST_SEED = Long.getLong("seed", 1);

    @Test
    void invariantsHoldUnderHighFaultRate() {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            SimulationOutcome outcome = run(SimulationPlans.highFaultRate(seed), true, false);
            assertThat(outcome.measured().rebuiltShards).isPositive();
            assertThat(outcome.measured().detection.getTotalCount()).isPositive();
        }
    }

    @Test
    void invariantsHoldForOtherStorageClasses() {
        for (SimulationPlan plan :
                List.of(
                        SimulationPlans.highFaultRate(FIRST_SEED, StorageClass.GEO, 18, 3),
                        SimulationPlans.highFaultRate(FIRST_SEED, StorageClass.COMPACT, 18, 5),
                        SimulationPlans.highFaultRate(FIRST_SEED, StorageClass.LOCAL, 28, 6))) {
            assertThat(run(plan, true, false).events()).isPositive();
        }
    }

    @Test
    void isDeterministic() {
        SimulationPlan plan = SimulationPlans.highFaultRate(FIRST_SEED);
        assertThat(run(plan, true, false).digest()).isEqualTo(run(plan, true, false).digest());
        assertThat(run(plan, true, false).digest())
                .isNotEqualTo(
                        run(SimulationPlans.highFaultRate(FIRST_SEED + 1), true, false).digest());
    }

    @Test
    void rowCompressionDoesNotChangeHistory() {
        SimulationPlan plan = SimulationPlans.highFaultRate(FIRST_SEED);
        assertThat(run(plan, true, false).digest()).isEqualTo(run(plan, false, false).digest());
    }

    @Test
    void skippingHeartbeatsDoesNotChangeHistory() {
        SimulationPlan plan = SimulationPlans.highFaultRate(FIRST_SEED);
        assertThat(run(plan, true, false).digest()).isEqualTo(run(plan, true, true).digest());
    }

    private static SimulationOutcome run(
            SimulationPlan plan, boolean compact, boolean everyHeartbeat) {
        try {
            return new Simulation(plan, ProductionRules::new, compact, everyHeartbeat).run(_ -> {});
        } catch (SimInvariantViolation e) {
            throw new AssertionError("-Dseed=" + plan.seed() + ": " + e.getMessage(), e);
        }
    }
}
