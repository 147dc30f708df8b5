package io.cyxcloud.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Checks that the simulator detects every injected defect, and prints the seed and invariant that
 * did.
 */
class InjectedDefectTest {
    private static final int SEEDS_MAX = 12;

    @Test
    void everyDefectIsDetectedBySomeSeed() {
        List<InjectedDefect> missed = new ArrayList<>();
        for (InjectedDefect defect : InjectedDefect.values()) {
            Optional<String> found = find(defect);
            found.ifPresentOrElse(
                    by -> System.out.printf("%-42s %s%n", defect, by), () -> missed.add(defect));
        }
        assertThat(InjectedDefect.values()).hasSizeGreaterThanOrEqualTo(20);
        assertThat(missed).isEmpty();
    }

    private static Optional<String> find(InjectedDefect defect) {
        for (long seed = 1; seed <= SEEDS_MAX; seed++) {
            try {
                new Simulation(SimulationPlans.highFaultRate(seed), defect.rules, false, false)
                        .run(_ -> {});
            } catch (SimInvariantViolation e) {
                return Optional.of("seed %d, %s".formatted(seed, e.check()));
            }
        }
        return Optional.empty();
    }
}
