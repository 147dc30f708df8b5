package io.cyxcloud.machine.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class WritePaceTest {
    private static WritePace synced(int count, long elapsedMs) {
        WritePace pace = new WritePace();
        for (int i = 0; i < count; i++) {
            pace.onWritten(true, elapsedMs);
        }
        return pace;
    }

    private static WritePace waiting(int rounds) {
        WritePace pace = synced(9, 1);
        for (int i = 0; i < rounds; i++) {
            pace.onWaiting();
        }
        return pace;
    }

    @Test
    void aDiskHangsSoonOnlyWhileAnotherWorks() {
        assertThat(waiting(4).hangs(List.of(synced(9, 1)), 30)).isFalse();
        assertThat(waiting(5).hangs(List.of(synced(9, 1), waiting(5)), 30)).isTrue();
        assertThat(waiting(30).hangs(List.of(waiting(29), synced(9, 900)), 30)).isFalse();
        assertThat(waiting(31).hangs(List.of(), 30)).isTrue();
    }

    @Test
    void theFirstDiskToRecoverFromAStallOfTheHostDoesNotCondemnTheOthers() {
        WritePace first = waiting(20);
        first.onWritten(true, 20_000);
        first.onWritten(true, 1);
        assertThat(waiting(22).hangs(List.of(first), 30)).isFalse();
    }

    @Test
    void aBusyHardDiskIsNotSlowBesideSsdsOrOtherHardDisks() {
        for (int otherMs : new int[] {0, 8, 50, 450}) {
            assertThat(synced(99, 450).isSlow(List.of(synced(9, otherMs)))).isFalse();
        }
        assertThat(synced(99, 2_000).isSlow(List.of(synced(9, 600)))).isFalse();
    }

    @Test
    void aDiskIsQuickAgainThreeSyncsAfterAPause() {
        WritePace paused = waiting(9);
        for (long elapsedMs : new long[] {9_000, 200, 50, 50}) {
            paused.onWritten(true, elapsedMs);
            assertThat(paused.isSlow(List.of(synced(9, 0)))).isFalse();
        }
        assertThat(paused.isQuick()).isTrue();
    }

    @Test
    void aSlowerDiskIsNotFoundLater() {
        List<WritePace> others = List.of(synced(9, 8));
        assertThat(synced(3, 1_200).isSlow(others)).isTrue();
        assertThat(synced(2, 2_400).isSlow(others)).isTrue();
        assertThat(synced(1, 3_900).isSlow(others)).isFalse();
    }

    @Test
    void slowSyncsOfDifferentLengthsAddUp() {
        WritePace queued = synced(1, 800);
        queued.onWritten(true, 3_200);
        assertThat(queued.isSlow(List.of(synced(9, 8)))).isTrue();

        queued.onWritten(true, 8);
        queued.onWritten(true, 3_200);
        assertThat(queued.isSlow(List.of(synced(9, 8)))).isFalse();
    }

    @Test
    void aDiskIsSlowOnlyIfItStaysFarBehindAllOthers() {
        assertThat(synced(5, 800).isSlow(List.of(synced(9, 8)))).isTrue();
        assertThat(synced(4, 800).isSlow(List.of(synced(9, 8)))).isFalse();
        assertThat(synced(9, 100).isSlow(List.of(synced(9, 1)))).isFalse();
        assertThat(synced(9, 800).isSlow(List.of(synced(9, 8), synced(9, 90)))).isFalse();
        assertThat(synced(9, 800).isSlow(List.of())).isFalse();
    }
}
