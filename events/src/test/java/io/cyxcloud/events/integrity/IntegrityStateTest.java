package io.cyxcloud.events.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.integrity.IntegrityEvent.LogDiverged;
import io.cyxcloud.events.integrity.IntegrityEvent.ReconcileFinished;
import io.cyxcloud.events.integrity.IntegrityEvent.ReconcileStarted;
import java.util.List;
import org.junit.jupiter.api.Test;

class IntegrityStateTest {
    private static IntegrityState fold(IntegrityEvent... events) {
        IntegrityState state = IntegrityState.INITIAL;
        for (IntegrityEvent event : events) {
            state = state.apply(event);
        }
        return state;
    }

    @Test
    void aResumptionAnnouncesItsFencesButEndsNoReconciliation() {
        var resumed = new IntegrityEvent.LogResumed(1, 9);
        IntegrityState started = fold(new ReconcileStarted(1, 2));
        assertThat(started.apply(resumed)).isEqualTo(started);
        assertThat(started.apply(new ReconcileFinished(1, 3, List.of(7L))).apply(resumed))
                .isEqualTo(new IntegrityState(1, false, null, List.of(7L), 9));
    }

    @Test
    void theFirstFindingRaisesAnAlertThatNamesTheCommand() {
        assertThat(fold().alert()).isEmpty();
        assertThat(
                        fold(new LogDiverged(0, "first", 1), new LogDiverged(0, "second", 2))
                                .alert()
                                .orElseThrow()
                                .message())
                .contains("first", "cyxcloud recover")
                .doesNotContain("second");
    }

    @Test
    void lateFindingsOfTheOldGenerationHaveNoEffect() {
        assertThat(
                        fold(
                                new LogDiverged(0, "lost", 1),
                                new ReconcileStarted(1, 2),
                                new LogDiverged(0, "during", 3),
                                new ReconcileFinished(1, 4, List.of()),
                                new LogDiverged(0, "after", 5)))
                .isEqualTo(new IntegrityState(1, false, null, List.of(), 4));
    }

    @Test
    void newFencesKeepAFinding() {
        assertThat(fold(new LogDiverged(0, "lost", 1), new ReconcileFinished(0, 2, List.of())))
                .isEqualTo(new IntegrityState(0, false, "lost", List.of(), 2));
    }

    @Test
    void onlyTheNewestReconciliationCanFinish() {
        IntegrityState overtaken =
                fold(
                        new ReconcileStarted(1, 1),
                        new ReconcileStarted(2, 2),
                        new ReconcileFinished(1, 3, List.of()));

        assertThat(overtaken.reconciling()).isTrue();
        assertThat(overtaken.alert().orElseThrow().message()).contains("run it again");
        assertThat(overtaken.apply(new ReconcileFinished(2, 4, List.of())).isIntact()).isTrue();
    }
}
