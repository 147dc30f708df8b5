package io.cyxcloud.machine.log.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.kafka.broker.core.LogState;
import io.cyxcloud.machine.core.DiskName;
import java.util.List;
import java.util.Map;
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
    void writesWaitForTheVotersThatHaveCaughtUpOnce() {
        Set<Integer> all = Set.of(M1_D1, M1_D2, M2_D1);
        var partition =
                new LogState.Partition(0, true, all, Set.of(M1_D1, M2_D1), Set.of(), Set.of());
        var topic = new LogState.Topic("commands", 2, List.of(partition));
        var log = new LogState(Map.of(), Set.of(M1_D1, M1_D2), List.of(topic));
        assertThat(LogLayout.awaited(log, all, Set.of())).containsExactly(M1_D1);
        assertThat(LogLayout.awaited(log, all, all)).containsExactlyInAnyOrder(M1_D1, M1_D2);
        assertThat(LogLayout.awaited(log, Set.of(), all)).isEmpty();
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
