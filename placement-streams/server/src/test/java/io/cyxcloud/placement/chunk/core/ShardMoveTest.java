package io.cyxcloud.placement.chunk.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.ShardsDraining;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.PlacementEvent.ShardMoveRequested;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardRetired;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.row.ChunkRow;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Verifies that a move retires the old copy only after the new copy is stored. */
class ShardMoveTest {
    private static final ChunkId CHUNK = new ChunkId(new StreamId(Given.id(5)), 3);

    private ChunkRow row = ChunkRow.EMPTY;
    private UnavailableDisks unavailable = UnavailableDisks.NONE;

    static DiskId disk(int number) {
        return new DiskId("n" + number);
    }

    static ShardMoveRequested ordered(int index, int from, int to) {
        return new ShardMoveRequested(new ShardId(CHUNK, index), disk(from), disk(to), "test", 4);
    }

    static ShardRetired retired(int index, int disk) {
        return new ShardRetired(new ShardId(CHUNK, index), disk(disk), 5);
    }

    private static ShardStored stored(int index, int disk) {
        return new ShardStored(new ShardId(CHUNK, index), disk(disk), 100, Bytes.EMPTY, 2);
    }

    private static ShardMissing missing(int index, int disk) {
        return new ShardMissing(new ShardId(CHUNK, index), disk(disk), "gateway", 3);
    }

    private static ShardDeleted deleted(int index, int disk) {
        return new ShardDeleted(new ShardId(CHUNK, index), disk(disk), 6);
    }

    /** Stores six shards on disks 0 to 5. */
    @BeforeEach
    void complete() {
        List<DiskId> disks = IntStream.range(0, 6).mapToObj(ShardMoveTest::disk).toList();
        var _ =
                when(
                        new ChunkPlaced(
                                CHUNK,
                                "COMPACT",
                                RedundancyScheme.RS_4_2,
                                1,
                                400,
                                100,
                                disks,
                                1,
                                0,
                                List.of()));
        IntStream.range(0, 6).forEach(i -> when(stored(i, i)));
    }

    private List<ChunkEvent> when(Object event) {
        return transitionTo(
                event instanceof PlacementEvent placement
                        ? ChunkFold.apply(row, placement)
                        : ChunkFold.apply(row, (ShardEvent) event));
    }

    private List<ChunkEvent> whenUnavailable(UnavailableDisks now) {
        unavailable = now;
        return transitionTo(row);
    }

    private List<ChunkEvent> transitionTo(ChunkRow after) {
        ChunkTransition transition = ChunkTransition.of(CHUNK, row, after, unavailable);
        row = transition.row();
        return transition.events();
    }

    /** Returns the shard index and disk of each surplus copy. */
    private List<String> surplusCopies() {
        return ChunkHealthEvaluator.surplusCopies(row, unavailable).stream()
                .map(copy -> copy.index() + " on " + copy.disk())
                .toList();
    }

    private static void assertDraining(List<ChunkEvent> events, Integer... indexes) {
        assertThat(events)
                .singleElement()
                .isInstanceOfSatisfying(
                        ShardsDraining.class,
                        event -> assertThat(event.draining()).containsExactly(indexes));
    }

    @Test
    void shardIsCopiedThenRetiredThenDeleted() {
        assertDraining(when(ordered(2, 2, 7)), 2);
        assertThat(surplusCopies()).as("nothing is copied yet").isEmpty();
        assertThat(when(retired(2, 2))).as("too early: no effect").isEmpty();
        assertThat(ChunkHealthEvaluator.health(row, unavailable).availableCount()).isEqualTo(6);

        assertDraining(when(stored(2, 7)));
        assertThat(surplusCopies()).containsExactly("2 on n2");
        assertThat(when(retired(2, 2))).isEmpty();
        assertThat(surplusCopies()).as("retired only once").isEmpty();
        assertThat(ChunkHealthEvaluator.locate(CHUNK, row, unavailable).orElseThrow().shards())
                .as("readers do not see the retired copy")
                .hasSize(6)
                .noneMatch(shard -> shard.disk().equals(disk(2)));
        assertThat(row.holders()).filteredOn(holder -> holder.retired()).hasSize(1);

        assertThat(when(deleted(2, 2))).isEmpty();
        assertThat(row.holders()).noneMatch(holder -> holder.retired());
        assertThat(ChunkHealthEvaluator.health(row, unavailable).availableCount()).isEqualTo(6);
    }

    @Test
    void aRetiredCopyDoesNotCountWhenTheOtherIsLost() {
        var _ = when(ordered(2, 2, 7));
        var _ = when(stored(2, 7));
        var _ = when(retired(2, 2));
        assertThat(when(missing(2, 7))).isNotEmpty();
        assertThat(ChunkHealthEvaluator.health(row, unavailable).missing()).containsExactly(2);
        assertThat(when(stored(2, 2))).as("the disk acknowledges the shard again").isNotEmpty();
        assertThat(ChunkHealthEvaluator.health(row, unavailable).availableCount()).isEqualTo(6);
    }

    @Test
    void oldCopyIsKeptUntilChunkIsFullyRedundant() {
        var _ = when(ordered(2, 2, 7));
        var _ = when(missing(0, 0));
        var _ = when(stored(2, 7));
        assertThat(surplusCopies()).isEmpty();
        var _ = when(stored(0, 8));
        assertThat(surplusCopies()).containsExactly("2 on n2");
        var _ = whenUnavailable(UnavailableDisks.down(Set.of(disk(4))));
        assertThat(surplusCopies()).isEmpty();
    }

    @Test
    void moveWaitsWhileTargetIsDownOrDraining() {
        assertDraining(when(ordered(2, 2, 7)), 2);
        assertDraining(whenUnavailable(UnavailableDisks.down(Set.of(disk(7)))));
        assertDraining(whenUnavailable(UnavailableDisks.NONE), 2);
        assertDraining(whenUnavailable(new UnavailableDisks(Set.of(), Set.of(disk(7)))));
        assertThat(when(ordered(2, 7, 2))).as("moved back").isEmpty();
        assertThat(whenUnavailable(UnavailableDisks.NONE)).isEmpty();
        assertThat(surplusCopies()).isEmpty();
    }

    @Test
    void copyOnAnotherDiskAlsoCompletesMove() {
        var _ = when(ordered(2, 2, 7));
        assertDraining(when(stored(2, 8)));
        assertThat(surplusCopies()).containsExactly("2 on n2");
    }

    @Test
    void aDrainingDiskKeepsItsCopy() {
        var _ = when(ordered(2, 2, 7));
        var _ = whenUnavailable(new UnavailableDisks(Set.of(), Set.of(disk(2))));
        var _ = when(stored(2, 7));
        assertThat(surplusCopies()).isEmpty();
        var _ = whenUnavailable(UnavailableDisks.NONE);
        assertThat(surplusCopies()).containsExactly("2 on n2");
    }

    @Test
    void returningDiskDropsShardRebuiltElsewhere() {
        var _ = whenUnavailable(UnavailableDisks.down(Set.of(disk(1), disk(3))));
        var _ = when(stored(1, 8));
        assertThat(surplusCopies()).as("away").isEmpty();
        var _ = whenUnavailable(UnavailableDisks.NONE);
        assertThat(surplusCopies()).containsExactly("1 on n1");
    }

    @Test
    void returnedCopyIsSurplusOnceChunkIsFullyRedundant() {
        var _ = whenUnavailable(UnavailableDisks.down(Set.of(disk(1), disk(3))));
        var _ = when(stored(1, 8));
        var _ = whenUnavailable(UnavailableDisks.down(Set.of(disk(3))));
        assertThat(surplusCopies()).as("a shard is missing").isEmpty();
        var _ = when(stored(3, 7));
        assertThat(surplusCopies()).containsExactly("1 on n1");
    }

    @Test
    void drainingShardsAreEmittedAgainAfterRetiredCopyIsDeleted() {
        var _ = when(stored(1, 7));
        var _ = when(retired(1, 7));
        assertDraining(whenUnavailable(new UnavailableDisks(Set.of(), Set.of(disk(3)))), 3);
        assertDraining(when(deleted(1, 7)), 3);
    }

    @Test
    void lastCopyIsNeverRetired() {
        var _ = when(stored(1, 7));
        var _ = when(stored(1, 8));
        assertThat(surplusCopies()).containsExactlyInAnyOrder("1 on n1", "1 on n8");
        var _ = when(retired(1, 1));
        var _ = when(retired(1, 8));
        var _ = when(retired(1, 7)); // a retirement based on stale state
        assertThat(surplusCopies()).isEmpty();
        assertThat(ChunkHealthEvaluator.health(row, unavailable).availableCount()).isEqualTo(6);
    }
}
