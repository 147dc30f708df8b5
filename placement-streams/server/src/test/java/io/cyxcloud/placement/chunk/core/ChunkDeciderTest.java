package io.cyxcloud.placement.chunk.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardRetired;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.StreamReferenced;
import io.cyxcloud.events.chunk.StreamEvent.StreamReleased;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.OwnerId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.core.ChunkState.Chunk;
import io.cyxcloud.placement.model.StreamWrites;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.StreamRow;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link ChunkDecider} and {@link GarbageDecider} together, on a stream of one chunk. */
class ChunkDeciderTest {
    private static final long NOW_MS = 1_000_000_000;
    private static final GarbageLimits LIMITS = GarbageLimits.of(10_000, 60_000);
    private static final StreamId STREAM = new StreamId(Given.id(1));
    private static final StreamId SYSTEM_STREAM =
            new StreamId(UUID.fromString("ffffc700-0000-8000-0000-000000000001"));
    private static final ShardId SHARD = new ShardId(new ChunkId(STREAM, 0), 0);
    private static final DiskId DISK = StreamWrites.DISKS.getFirst();

    private final ChunkDecider decider =
            new ChunkDecider(LIMITS, UnavailableDisks.NONE, Map.of(), 0);
    private final State state = new State();

    private static final class State implements ChunkState {
        @Nullable ChunkRow chunk;
        @Nullable StreamRow stream;

        @Override
        public @Nullable ChunkRow chunk(ChunkId id) {
            return chunk;
        }

        @Override
        public List<Chunk> chunks(StreamId id, int first, int countMax) {
            return chunk == null || first > 0 ? List.of() : List.of(new Chunk(0, chunk));
        }

        @Override
        public @Nullable StreamRow stream(StreamId id) {
            return stream;
        }

        void apply(ChunkDecision decision) {
            chunk = decision.row() == null ? chunk : decision.row();
            stream = decision.stream() == null ? stream : decision.stream().after();
        }
    }

    @Test
    void theLeaseOfAnUnplacedStreamStartsAtACurrentWatermarkWhateverTheDisksClock() {
        state.apply(decider.decide(state, StreamWrites.stored(STREAM, 0, 0), NOW_MS));

        assertThat(sweep(NOW_MS - 500_000, false)).as("a lagging watermark").isEmpty();
        assertThat(sweep(NOW_MS, true)).isEmpty();
        assertThat(sweep(NOW_MS + LIMITS.unplacedMs(), true)).isEmpty();
        assertThat(sweep(NOW_MS + LIMITS.unplacedMs() + 1, true)).containsExactly(DISK);
    }

    @Test
    void anUnplacedSystemStreamIsKeptUntilItIsAbandoned() {
        StreamId stream = SYSTEM_STREAM;
        state.apply(decider.decide(state, StreamWrites.stored(stream, 0, 0), NOW_MS));

        assertThat(sweep(stream, NOW_MS, true)).isEmpty();
        assertThat(requireNonNull(state.stream).dueMs()).isZero();
        assertThat(sweep(stream, 2 * NOW_MS, true)).isEmpty();

        state.apply(decider.decide(state, new StreamAbandoned(stream, NOW_MS)));
        assertThat(sweep(stream, 2 * NOW_MS, true)).containsExactly(DISK);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReferenceAfterAnAbandonmentSuspendsTheDeletionUntilItsRelease(boolean isSystemFile) {
        StreamId stream = isSystemFile ? SYSTEM_STREAM : STREAM;
        var owner = new OwnerId(Given.id(2));
        state.apply(decider.decide(state, StreamWrites.placed(stream, NOW_MS, NOW_MS + 5_000)));
        state.apply(decider.decide(state, new StreamAbandoned(stream, NOW_MS)));

        fold(new StreamReferenced(stream, owner, 1, 0, 1, NOW_MS, null, null));
        assertThat(sweep(stream, NOW_MS, true)).isEmpty();
        // A purge first releases the stream as a deletion does.
        fold(new StreamReleased(stream, owner, 0, 2, NOW_MS, false, 0, null));
        fold(new StreamReleased(stream, owner, 0, 2, NOW_MS, isSystemFile, 0, null));

        long dueMs = requireNonNull(state.stream).dueMs();
        if (isSystemFile) {
            assertThat(dueMs).isBetween(1L, NOW_MS);
        } else {
            assertThat(dueMs).isGreaterThanOrEqualTo(NOW_MS + LIMITS.historyWindowMs());
        }
        assertThat(sweep(stream, dueMs, true)).isEqualTo(StreamWrites.DISKS);
    }

    @Test
    void aPlacementSuppliesTheLeaseOfAnUnplacedStream() {
        state.apply(decider.decide(state, StreamWrites.stored(STREAM, 0, 0), NOW_MS));
        state.apply(decider.decide(state, StreamWrites.placed(STREAM, NOW_MS, NOW_MS + 5_000)));

        assertThat(sweep(NOW_MS + 5_000, true)).isEmpty();
        assertThat(sweep(NOW_MS + 5_001, true)).isEqualTo(StreamWrites.DISKS);
    }

    @Test
    void aDeletionFromAnUnknownChunkCreatesNoRow() {
        state.apply(decider.decide(state, new ShardDeleted(SHARD, DISK, NOW_MS), NOW_MS));

        assertThat(state.chunk).isNull();
        assertThat(state.stream).isNull();
    }

    @Test
    void anOldRetirementChangesTheRowButDeletesNothing() {
        state.apply(decider.decide(state, StreamWrites.stored(STREAM, 0, NOW_MS), NOW_MS));
        var copy = new ShardStored(SHARD, new DiskId("other"), 100, Bytes.EMPTY, NOW_MS);
        state.apply(decider.decide(state, copy, NOW_MS));
        var retired = new ShardRetired(SHARD, DISK, NOW_MS);

        ChunkDecision recent = decider.decide(state, retired, NOW_MS);
        ChunkDecision old =
                decider.decide(state, retired, NOW_MS + ChunkDecider.RETIREMENT_AGE_MAX_MS);

        assertThat(recent.deletions()).extracting(ShardHolder::disk).containsExactly(DISK);
        assertThat(old.deletions()).isEmpty();
        assertThat(old.row()).isNotNull().isEqualTo(recent.row());
    }

    private void fold(StreamEvent.ForStream event) {
        state.stream = StreamFold.apply(requireNonNull(state.stream), event, LIMITS);
    }

    /** Decides the stream at a watermark, and returns the disks that must delete a shard. */
    private List<DiskId> sweep(long logMs, boolean leasesAreFinal) {
        return sweep(STREAM, logMs, leasesAreFinal);
    }

    private List<DiskId> sweep(StreamId stream, long logMs, boolean leasesAreFinal) {
        var decision =
                new GarbageDecider(LIMITS, UnavailableDisks.NONE, logMs, logMs, leasesAreFinal)
                        .decide(state, stream, requireNonNull(state.stream), 10);
        state.stream = decision.row();
        decision.chunks().forEach(state::apply);
        return decision.chunks().stream()
                .flatMap(chunk -> chunk.deletions().stream())
                .map(ShardHolder::disk)
                .toList();
    }
}
