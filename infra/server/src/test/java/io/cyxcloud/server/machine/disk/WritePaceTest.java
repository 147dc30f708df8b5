package io.cyxcloud.server.machine.disk;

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
    void aDiskWithALogReplicaHasALowerLimit() {
        WritePace noisy = synced(9, 2);
        noisy.onWritten(true, 40);
        assertThat(synced(5, 200).isSlow(List.of(noisy), true)).isTrue();
        assertThat(synced(9, 200).isSlow(List.of(synced(9, 8)), true)).isFalse();
        assertThat(synced(9, 30).isSlow(List.of(synced(9, 0)), true)).isFalse();
    }

    @Test
    void aSlowerDiskIsNotFoundLater() {
        List<WritePace> others = List.of(synced(9, 8));
        assertThat(synced(3, 1_200).isSlow(others, true)).isTrue();
        assertThat(synced(2, 2_400).isSlow(others, true)).isTrue();
        assertThat(synced(1, 3_900).isSlow(others, true)).isFalse();
    }

    @Test
    void slowSyncsOfDifferentLengthsAddUp() {
        WritePace queued = synced(1, 800);
        queued.onWritten(true, 3_200);
        assertThat(queued.isSlow(List.of(synced(9, 8)), true)).isTrue();

        queued.onWritten(true, 8);
        queued.onWritten(true, 3_200);
        assertThat(queued.isSlow(List.of(synced(9, 8)), true)).isFalse();
    }

    @Test
    void aDiskIsSlowOnlyIfItStaysFarBehindAllOthers() {
        assertThat(synced(5, 800).isSlow(List.of(synced(9, 8)), false)).isTrue();
        assertThat(synced(4, 800).isSlow(List.of(synced(9, 8)), false)).isFalse();
        assertThat(synced(9, 100).isSlow(List.of(synced(9, 1)), false)).isFalse();
        assertThat(synced(9, 800).isSlow(List.of(synced(9, 8), synced(9, 90)), false)).isFalse();
        assertThat(synced(9, 800).isSlow(List.of(), false)).isFalse();
    }
}
