package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumMissing;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumSatisfied;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the early check of committed chunks through the real chunk processor. The quorum is 5. */
class QuorumWatchTest {
    private final PackFixture at;

    QuorumWatchTest(@TempDir Path directory) {
        at = new PackFixture(directory);
    }

    @Test
    void aCommittedChunkBelowItsQuorumIsRepairedWithinSeconds() {
        StreamId stream = put(4);

        assertThat(run(10)).isEmpty();
        assertRepairStarts(stream, run(3));
        at.nowMs += 20 * PackFixture.MINUTE_MS;
        at.broadcast(() -> new IdleTick(at.command()));
        assertThat(run(3)).as("the check in log time").isEmpty();
    }

    @Test
    void aRestartedTaskFindsTheChunkAndNeverCountsItAsInFlight() {
        StreamId stream = put(4);
        for (int i = 0; i < 300; i++) {
            put(6); // more than one step of the scan
        }
        var _ = run(1);
        at.chunks.restart();

        List<ChunkEvent> events = new ArrayList<>();
        for (int second = 0; second < 15; second++) {
            assertThat(at.metadata.chunkCounts(0).counts())
                    .isNotEmpty()
                    .noneMatch(ChunkCount::settling);
            events.addAll(run(1));
        }
        assertRepairStarts(stream, events);
    }

    @Test
    void thePlacementMayFollowTheCommit() {
        Streamed body = new Streamed(List.of(Given.stream(1, 400)));
        StreamId stream = body.streams().getFirst().stream();
        acknowledge(stream, 0, 4);
        at.put("key", body, 0);
        assertThat(run(20)).isEmpty();

        at.placements.append(StreamWrites.placed(stream, at.nowMs, 0), at.nowMs);
        assertRepairStarts(stream, run(13));
    }

    @Test
    void aPackIsWatchedToo() {
        StreamId pack = at.putPack("a", "b");
        acknowledge(pack, 0, 4);

        assertRepairStarts(pack, run(13));
    }

    @Test
    void lateAcknowledgementsStartNoRepair() {
        StreamId stream = put(0);
        assertThat(run(10)).isEmpty();
        acknowledge(stream, 0, 5);

        assertThat(run(60)).singleElement().isInstanceOf(QuorumSatisfied.class);
    }

    @Test
    void aChunkWithoutACommitIsLeftAlone() {
        acknowledge(at.streamed().streams().getFirst().stream(), 0, 4);

        assertThat(run(60)).isEmpty();
    }

    @Test
    void aStallDoesNotCountAsWaiting() {
        put(4);
        assertThat(run(1)).isEmpty();
        at.nowMs += PackFixture.MINUTE_MS;

        assertThat(run(2)).isEmpty();
    }

    @Test
    void theWaitBeginsWhenTheFoldHasCaughtUpWithTheShardEvents() {
        StreamId stream = put(4);
        long longAgoMs = at.nowMs - PackFixture.MINUTE_MS;
        for (int second = 0; second < 30; second++) {
            at.shardEvents.append(StreamWrites.stored(stream, 0, longAgoMs), longAgoMs);
            assertThat(run(1)).isEmpty();
        }

        assertRepairStarts(stream, run(13));
    }

    @Test
    void aCommitThatOvertakesItsAcknowledgementsLeavesNoPunctuator() {
        at.advance(1);
        assertThat(at.chunks.scheduled()).isEmpty();
        StreamId stream = put(0);
        at.chunks.drain();
        acknowledge(stream, 0, 5);
        at.chunks.drain();

        assertThat(at.chunks.scheduled()).isEmpty();
    }

    @Test
    void theEarlyCheckLeadsToTheSameRowsAsTheCheckInLogTime(@TempDir Path directory) {
        put(4);
        StreamId late = put(4);
        assertThat(run(13)).isNotEmpty();
        acknowledge(late, 4, 5);
        at.advance(20);

        FoldTask replay =
                FoldTask.of(
                        directory,
                        AggregateKind.CHUNKS,
                        new ServedPartitions(),
                        PackFixture.limits(PackFixture.HORIZON_MS),
                        0,
                        at.chunks.logs);
        replay.drain();
        replay.punctuate(at.nowMs);
        assertThat(replay.rows("ctqh")).isEqualTo(at.chunks.rows("ctqh"));
    }

    private StreamId put(int acknowledgedCount) {
        Streamed body = at.streamed();
        StreamId stream = body.streams().getFirst().stream();
        acknowledge(stream, 0, acknowledgedCount);
        at.put(stream.toString(), body, 0);
        return stream;
    }

    private void acknowledge(StreamId stream, int first, int end) {
        for (int index = first; index < end; index++) {
            at.shardEvents.append(StreamWrites.stored(stream, index, at.nowMs), at.nowMs);
        }
    }

    /** Folds the logs, lets the wall clock advance, and returns the new chunk events. */
    private List<ChunkEvent> run(int seconds) {
        at.chunks.setClock(at.nowMs);
        at.chunks.drain();
        for (int second = 0; second < seconds; second++) {
            at.nowMs += 1_000;
            at.chunks.punctuate(at.nowMs);
        }
        return at.chunks.take(Topics.CHUNK_EVENTS);
    }

    private static void assertRepairStarts(StreamId stream, List<ChunkEvent> events) {
        assertThat(events).hasSize(2).startsWith(new QuorumMissing(new ChunkId(stream, 0), 4));
        assertThat(events.getLast())
                .isInstanceOfSatisfying(
                        ChunkDegraded.class,
                        degraded -> assertThat(degraded.missing()).containsExactly(4, 5));
    }
}
