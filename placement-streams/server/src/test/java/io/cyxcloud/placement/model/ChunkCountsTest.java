package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.object.core.Given;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the counts behind {@code status} through the real chunk processor and queries. */
class ChunkCountsTest {
    @Test
    void aCommittedChunkBelowItsQuorumIsNotInFlight(@TempDir Path directory) {
        PackFixture at = new PackFixture(directory);
        at.put("unreadable", acknowledged(at, 2), 0);
        var _ = acknowledged(at, 3);
        at.put("without redundancy", acknowledged(at, 4), 0);
        at.sweep();

        assertThat(at.metadata.chunkCounts(0))
                .extracting(
                        ChunkCount::availableCount,
                        ChunkCount::lossesSurvived,
                        ChunkCount::settling)
                .containsExactly(tuple(4, 0, false), tuple(3, -1, true), tuple(2, -1, false));
    }

    @Test
    void aCommittedChunkWithoutAPlacementIsUnreadable(@TempDir Path directory) {
        PackFixture at = new PackFixture(directory);
        List<StreamManifest> unplaced = List.of(Given.stream(1, 400), Given.stream(2, 400));
        for (StreamManifest one : unplaced) {
            at.shardEvents.append(StreamWrites.stored(one.stream(), 0, at.nowMs), at.nowMs);
        }
        at.put("committed", new Streamed(unplaced.subList(0, 1)), 0);
        at.sweep();

        assertThat(at.metadata.chunkCounts(0))
                .containsExactly(
                        new ChunkCount(ChunkCoding.UNKNOWN, 0, -1, false, 1, 0, List.of()));
    }

    private static Streamed acknowledged(PackFixture at, int shardCount) {
        Streamed body = at.streamed();
        StreamId stream = body.streams().getFirst().stream();
        for (int index = 0; index < shardCount; index++) {
            at.shardEvents.append(StreamWrites.stored(stream, index, at.nowMs), at.nowMs);
        }
        return body;
    }
}
