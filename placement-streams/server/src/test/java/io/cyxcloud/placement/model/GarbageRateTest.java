package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkEvent.ChunkReleased;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.chunk.core.SweepPace;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the work that garbage collection does in each tick of a backlog. */
class GarbageRateTest {
    private static final String[] PACK_KEYS =
            IntStream.range(0, 1_000).mapToObj(i -> "k" + i).toArray(String[]::new);

    private final PackFixture at;

    GarbageRateTest(@TempDir Path directory) {
        at = new PackFixture(directory);
    }

    @Test
    void newStreamsPayForTheBacklog() {
        place(2_000);
        passMinutes(61);
        assertThat(tick()).isEqualTo(200);
        assertThat(backlog()).isEqualTo(1_800);

        place(700);
        assertThat(tick()).isEqualTo(1_600);
        assertThat(backlog()).isEqualTo(200);
        assertThat(tick()).isEqualTo(200);
        assertThat(backlog()).isZero();
    }

    @Test
    void aStepIsLimitedByTheMembersOfItsPacks() {
        for (int i = 0; i < 100; i++) {
            at.putPack("small");
        }
        passMinutes(301);
        assertThat(tick()).isEqualTo(99);

        for (int i = 0; i < 4; i++) {
            at.putPack(PACK_KEYS);
        }
        passMinutes(301);
        assertThat(tick()).isEqualTo(2);
    }

    @Test
    void manyShardEventsSlowTheCollectorButNeverStopIt() {
        SweepPace pace = new SweepPace();
        int steps = 0;
        for (int i = 0; i < 10; i++) {
            IntStream.range(0, 1_000).forEach(_ -> pace.onShardEvent());
            steps += pace.steps(1);
        }
        assertThat(steps).isEqualTo(2);
    }

    @Test
    void theBacklogIsBoundedAtThirtyThousandStreamsASecond() {
        SweepPace pace = new SweepPace();
        long visits = 0;
        for (int tick = 0; tick < 100; tick++) {
            IntStream.range(0, 3 * 3_000).forEach(_ -> pace.onStreamEvent());
            visits += 4 * 3_000 - 200L * pace.steps(visits);
            assertThat(visits).isLessThan(120_000);
        }
    }

    @Test
    void newMembersPayForExpiredPacks() {
        for (int i = 0; i < 7; i++) {
            at.putPack(PACK_KEYS);
        }
        passMinutes(301);
        assertThat(tick()).isEqualTo(2);
        at.putPack(PACK_KEYS);
        assertThat(tick()).isEqualTo(4);
    }

    @Test
    void aQuietPartitionRequestsTicksUntilItsHistoryHasExpired() {
        for (int i = 0; i < 100; i++) {
            at.put("key", at.inline(), 0);
        }
        passMinutes(294);
        at.nowMs += 2 * PackFixture.MINUTE_MS;
        at.put("key", at.inline(), 0);
        at.objects.forEach(task -> task.punctuate(1));
        assertThat(at.requestedTicks).hasSize(1);

        at.broadcast(() -> new IdleTick(at.command()));
        at.objects.forEach(task -> task.punctuate(1));
        assertThat(at.requestedTicks).hasSize(1);
    }

    private void place(int count) {
        IntStream.range(0, count).forEach(_ -> at.streamed());
    }

    private void passMinutes(int count) {
        for (int i = 0; i < count + 5; i++) { // Watermarks are up to five minutes apart.
            at.nowMs += PackFixture.MINUTE_MS;
            at.broadcast(() -> new IdleTick(at.command()));
        }
    }

    /** Returns the number of chunks that one tick releases. */
    private long tick() {
        at.chunks.drain();
        at.chunks.punctuate(at.nowMs);
        return at.chunks.take(Topics.CHUNK_EVENTS).stream()
                .filter(ChunkReleased.class::isInstance)
                .count();
    }

    private long backlog() {
        return at.counts.backlog(MetadataTable.CHUNKS, 1);
    }
}
