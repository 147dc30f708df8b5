package io.cyxcloud.simulator.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.testkit.Seeds;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;

class CheckpointSimulationTest {
    private static final int OPERATIONS = 20_000;

    @Test
    void crashesPausesAndDamageLoseNothing() {
        long seed = Seeds.next();
        for (int run = 0; run < Integer.getInteger("seeds", 10); run++) {
            CheckpointSimulation.Outcome outcome = CheckpointSimulation.run(seed + run, OPERATIONS);
            assertThat(outcome.checkpoints()).isPositive();
            assertThat(outcome.damaged()).isPositive();
        }
    }

    @Test
    void detectsDefects() {
        for (ModelLeader.Defect defect :
                EnumSet.complementOf(EnumSet.of(ModelLeader.Defect.NONE))) {
            assertThatThrownBy(
                            () -> new CheckpointSimulation(1, defect).run(OPERATIONS), "%s", defect)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageMatching("checkpoints at .*|.* does not settle");
        }
    }
}
