package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.ChunkCount;
import java.nio.file.Path;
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

    private static Streamed acknowledged(PackFixture at, int shardCount) {
        Streamed body = at.streamed();
        StreamId stream = body.streams().getFirst().stream();
        for (int index = 0; index < shardCount; index++) {
            at.shardEvents.append(StreamWrites.stored(stream, index, at.nowMs), at.nowMs);
        }
        return body;
    }
}
