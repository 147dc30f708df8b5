package io.cyxcloud.machine.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.machine.peer.AgreementSimulation.Defect;
import io.cyxcloud.testkit.Repetitions;
import io.cyxcloud.testkit.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AgreementTest {
    @Test
    void commitsFormOneChainThatKeepsEveryKeyAndContinuesAfterHealing() {
        run(Seeds.replaying() ? Seeds.next() : 0, Repetitions.of("seeds", 100, 5_000), Defect.NONE);
    }

    @Test
    void aSeedDeterminesTheRun() {
        long seed = 1;
        assertThat(AgreementSimulation.run(seed, Defect.NONE, AgreementSimulation::injectFaults))
                .isEqualTo(
                        AgreementSimulation.run(
                                seed, Defect.NONE, AgreementSimulation::injectFaults));
    }

    @Test
    void removalsShrinkTheMajorityOnlyAfterAVote() {
        var _ = AgreementSimulation.run(Seeds.next(), Defect.NONE, AgreementTest::removeTwoOfFive);
    }

    private static void removeTwoOfFive(AgreementSimulation cluster) throws Exception {
        cluster.start(5);
        cluster.cutOff(4, 5);
        cluster.host(1).addKey(false);
        AgreementSimulation.Host behind = cluster.host(4);
        behind.remove(1);
        behind.remove(2);
        assertThatThrownBy(() -> behind.addKey(false)).hasMessageContaining("no response from m3.");

        cluster.cutOff();
        behind.addKey(false);
        cluster.cutOff(3);
        behind.addKey(false);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aPlantedDefectIsFound(Defect defect) {
        assertThatThrownBy(() -> run(0, 5_000, defect))
                .hasMessageFindingMatch("states fork|key missing|two machines have the number");
    }

    private static void run(long firstSeed, int count, Defect defect) {
        for (int index = 0; index < count; index++) {
            var _ =
                    AgreementSimulation.run(
                            firstSeed + index, defect, AgreementSimulation::injectFaults);
        }
    }
}
