package io.cyxcloud.machine.log.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.machine.core.DiskName;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LogLayoutTest {
    private static final int M1_D1 = 100_010;
    private static final int M1_D2 = 100_020;
    private static final int M2_D1 = 200_010;

    @Test
    void eachOfFewerThanThreeVotersIsIndispensable() {
        assertThat(LogLayout.indispensable(Set.of(M1_D2))).containsExactly(new DiskName(1, 2));
        assertThat(LogLayout.indispensable(Set.of(M1_D2, M2_D1)))
                .containsExactlyInAnyOrder(new DiskName(1, 2), new DiskName(2, 1));
        assertThat(LogLayout.indispensable(Set.of(M1_D1, M1_D2, M2_D1))).isEmpty();
    }

    @Test
    void twoVotersCanDoWithoutAThirdMachine() {
        assertThat(LogLayout.canSpareMachine(Set.of(M1_D1, M2_D1, 300_010), 3)).isTrue();
        assertThat(LogLayout.canSpareMachine(Set.of(M1_D1, M2_D1), 3)).isTrue();
        assertThat(LogLayout.canSpareMachine(Set.of(M1_D1, M2_D1), 2)).isFalse();
        assertThat(LogLayout.canSpareMachine(Set.of(M1_D1), 3)).isFalse();
        assertThat(LogLayout.canSpareMachine(Set.of(M1_D1, M1_D2, M2_D1), 3)).isFalse();
    }
}
