package io.cyxcloud.machine.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.machine.core.SyncTimes;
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

    /** Returns a disk that the log has waited for in each round, with one sync per round. */
    private static WritePace awaited(long... syncsMs) {
        WritePace pace = new WritePace();
        for (long elapsedMs : syncsMs) {
            pace.onWritten(true, elapsedMs);
            pace.onRound(true, 0);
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
            assertThat(synced(99, 450).isSlow(List.of(synced(9, otherMs)), true)).isFalse();
        }
        assertThat(synced(99, 2_000).isSlow(List.of(synced(9, 600)), true)).isFalse();
    }

    @Test
    void aDiskOfTheLogIsSlowBeforeCommitsTimeOut() {
        // Btrfs with a flush of 200 ms: a sync takes two flushes, and some queue behind a third.
        WritePace btrfs = awaited(620, 423, 632, 437, 655);
        for (int otherMs : new int[] {0, 8, 50, 80}) {
            assertThat(btrfs.isSlow(List.of(synced(9, otherMs)), true)).isTrue();
        }
        assertThat(awaited(150, 150, 150, 150, 150).isSlow(List.of(synced(9, 30)), true)).isTrue();
        assertThat(awaited(150, 150, 150, 150, 150).isSlow(List.of(synced(9, 31)), true)).isFalse();
        assertThat(awaited(149, 149, 149, 149, 149).isSlow(List.of(synced(9, 0)), true)).isFalse();
        assertThat(awaited(900, 900, 20, 900, 900).isSlow(List.of(synced(9, 0)), true)).isFalse();
    }

    @Test
    void aReplicasOwnSyncsCountBeforeTheProbesAreSlow() {
        List<WritePace> others = List.of(synced(9, 8));
        WritePace pace = awaited(8, 8, 8, 8, 400);
        assertThat(pace.isSlow(others, true)).isFalse();
        pace.onRound(true, 400);
        assertThat(pace.isSlow(others, true)).isTrue();
        assertThat(pace.isSlow(List.of(awaited(8, 8, 400)), true)).isFalse();

        WritePace catchingUp = synced(9, 8);
        catchingUp.onRound(true, 900);
        assertThat(catchingUp.isSlow(others, true)).isFalse();
    }

    @Test
    void aDiskOfTheLogStaysLongerIfNoOtherCanTakeItsReplica() {
        List<WritePace> others = List.of(synced(9, 50));
        assertThat(awaited(499, 499, 499, 499, 499).isSlow(others, false)).isFalse();
        assertThat(awaited(500, 500, 500, 500, 500).isSlow(others, false)).isTrue();
    }

    @Test
    void aDiskThatHangsMakesNoOtherLookSlow() {
        assertThat(synced(9, 900).times().isSlowBeside(waiting(1).times())).isTrue();
        assertThat(synced(9, 900).times().isSlowBeside(waiting(2).times())).isFalse();
    }

    @Test
    void aSyncCountsBeforeItReturns() {
        SyncTimes quick = synced(9, 8).times();
        assertThat(waiting(4).times().isSlowBeside(quick)).isFalse();
        assertThat(waiting(5).times().isSlowBeside(quick)).isTrue();

        WritePace crawling = synced(1, 4_000);
        crawling.onWaiting();
        assertThat(crawling.times().isSlowBeside(quick)).isFalse();
        crawling.onWaiting();
        assertThat(crawling.times().isSlowBeside(quick)).isTrue();
    }

    @Test
    void aDiskOfTheLogIsNotSlowWhileAnotherIsBusyToo() {
        WritePace busy = awaited(16, 300, 16);
        assertThat(awaited(700, 700, 700, 700, 700).isSlow(List.of(synced(9, 8), busy), true))
                .isFalse();
        // The limit for a disk without the log still applies.
        assertThat(awaited(800, 800, 800, 800, 800).isSlow(List.of(busy), true)).isTrue();
    }

    @Test
    void theSyncsDuringAReplicasFirstCopyDoNotCount() {
        List<WritePace> others = List.of(synced(9, 8));
        WritePace pace = synced(99, 400);
        for (int round = 0; round < WritePace.SLOW_SYNCS; round++) {
            assertThat(pace.isSlow(others, true)).isFalse();
            pace.onWritten(true, 400);
            pace.onRound(true, 0);
        }
        assertThat(pace.isSlow(others, true)).isTrue();
        pace.onRound(false, 0);
        assertThat(pace.isSlow(others, true)).isFalse();
    }

    @Test
    void aDiskIsQuickAgainThreeSyncsAfterAPause() {
        WritePace paused = waiting(9);
        for (long elapsedMs : new long[] {9_000, 200, 50, 50}) {
            paused.onWritten(true, elapsedMs);
            assertThat(paused.isSlow(List.of(synced(9, 0)), true)).isFalse();
        }
        assertThat(paused.isQuick()).isTrue();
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
        assertThat(synced(5, 800).isSlow(List.of(synced(9, 8)), true)).isTrue();
        assertThat(synced(4, 800).isSlow(List.of(synced(9, 8)), true)).isFalse();
        assertThat(synced(9, 100).isSlow(List.of(synced(9, 1)), true)).isFalse();
        assertThat(synced(9, 800).isSlow(List.of(synced(9, 8), synced(9, 90)), true)).isFalse();
        assertThat(synced(9, 800).isSlow(List.of(), true)).isFalse();
    }
}
