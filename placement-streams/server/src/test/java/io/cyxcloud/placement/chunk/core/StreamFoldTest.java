package io.cyxcloud.placement.chunk.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.StreamEvent.HistoryTrimmed;
import io.cyxcloud.events.chunk.StreamEvent.StreamReferenced;
import io.cyxcloud.events.chunk.StreamEvent.StreamReleased;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.OwnerId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.core.StreamFold.Due;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.row.StreamPhase;
import io.cyxcloud.placement.row.StreamRow;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StreamFoldTest {
    private static final GarbageLimits LIMITS = new GarbageLimits(1_000, 9_000, 50, 10, 20, 70);
    private static final StreamId STREAM = new StreamId(Given.id(5));
    private static final long LEASE_END = 500;

    private StreamRow row = StreamRow.EMPTY;

    private void place(long leaseEndMs) {
        row =
                StreamFold.placed(
                        row,
                        new ChunkPlaced(
                                new ChunkId(STREAM, 0),
                                "COMPACT",
                                RedundancyScheme.RS_4_2,
                                1,
                                400,
                                100,
                                IntStream.range(0, 6).mapToObj(i -> new DiskId("n" + i)).toList(),
                                100,
                                leaseEndMs,
                                List.of()),
                        LIMITS);
    }

    private void reference(long owner, int partition, long offset, long atMs) {
        row =
                StreamFold.apply(
                        row,
                        new StreamReferenced(
                                STREAM,
                                new OwnerId(Given.id(owner)),
                                1,
                                partition,
                                offset,
                                atMs,
                                null,
                                null),
                        LIMITS);
    }

    private void release(long owner, int partition, long offset, long atMs) {
        row =
                StreamFold.apply(
                        row,
                        new StreamReleased(
                                STREAM,
                                new OwnerId(Given.id(owner)),
                                partition,
                                offset,
                                atMs,
                                false,
                                0,
                                null),
                        LIMITS);
    }

    private void purge(long owner, int partition, long offset, long atMs) {
        row =
                StreamFold.apply(
                        row,
                        new StreamReleased(
                                STREAM,
                                new OwnerId(Given.id(owner)),
                                partition,
                                offset,
                                atMs,
                                true,
                                0,
                                null),
                        LIMITS);
    }

    private Due dueAt(long nowMs) {
        return StreamFold.due(row, nowMs, LIMITS);
    }

    private void check(long nowMs) {
        row = StreamFold.afterCheck(row, nowMs, LIMITS);
    }

    @Test
    void orphanIsDeletedAfterLeaseEnds() {
        place(LEASE_END);
        assertThat(row.dueMs()).isEqualTo(150);
        check(150);
        assertThat(row.dueMs()).isEqualTo(LEASE_END + 1);
        assertThat(dueAt(LEASE_END)).as("a commit at the end counts").isEqualTo(Due.NOTHING);
        assertThat(dueAt(LEASE_END + 1)).isEqualTo(Due.DELETE);
    }

    @Test
    void aFencedStreamWithoutHistoryIsDueEvenIfTheWindowIsZero() {
        place(LEASE_END);
        reference(1, 0, 1, 120);
        purge(1, 0, 2, 130);
        GarbageLimits noWindow = GarbageLimits.of(0, 9_000);
        row = StreamFold.withCopies(row.withSharing(row.sharing().fenced()), 0, 0, noWindow);
        assertThat(row.historyMs()).isZero();
        assertThat(StreamFold.due(row, 200, noWindow)).isEqualTo(Due.DELETE);
    }

    @Test
    void committedStreamIsCheckedOnceAndKept() {
        place(LEASE_END);
        reference(1, 0, 1, 120);
        assertThat(row.dueMs()).isEqualTo(150);
        assertThat(dueAt(150)).isEqualTo(Due.CHECK);
        check(150);
        assertThat(row.dueMs()).isZero();
        assertThat(dueAt(Long.MAX_VALUE)).isEqualTo(Due.NOTHING);
    }

    @Test
    void chunksThatArePlacedLateAreCheckedAsWell() {
        place(LEASE_END);
        reference(1, 0, 1, 120);
        row = StreamFold.checkedUpTo(row, 150, 170, LIMITS);
        assertThat(dueAt(169)).as("one was placed meanwhile").isEqualTo(Due.NOTHING);
        assertThat(dueAt(170)).isEqualTo(Due.CHECK);
        row = StreamFold.checkedUpTo(row, 170, 170, LIMITS);
        assertThat(row.dueMs()).isZero();
        place(LEASE_END);
        assertThat(dueAt(170)).as("its placement was read after the check").isEqualTo(Due.CHECK);
        assertThat(row.leaseEndMs()).isEqualTo(LEASE_END);
    }

    @Test
    void releasedStreamIsCheckedWithinHistoryWindow() {
        place(LEASE_END);
        reference(1, 0, 1, 120);
        release(1, 0, 2, 130);
        assertThat(dueAt(149)).isEqualTo(Due.NOTHING);
        assertThat(dueAt(150)).isEqualTo(Due.CHECK);
        assertThat(row.dueMs()).isEqualTo(150);
        check(150);
        assertThat(dueAt(1_129)).isEqualTo(Due.NOTHING);
        assertThat(dueAt(1_130)).isEqualTo(Due.DELETE);
    }

    @Test
    void historyWindowStartsAtLastRelease() {
        place(LEASE_END);
        reference(1, 0, 1, 120);
        reference(2, 0, 2, 130);
        release(1, 0, 3, 200);
        check(400);
        assertThat(dueAt(99_999)).as("the other owner").isEqualTo(Due.NOTHING);
        release(2, 0, 4, 300);
        assertThat(row.dueMs()).isEqualTo(1_300);
        assertThat(dueAt(1_299)).isEqualTo(Due.NOTHING);
        assertThat(dueAt(1_300)).isEqualTo(Due.DELETE);
        reference(3, 0, 5, 310);
        assertThat(dueAt(99_999)).as("referenced again in time").isEqualTo(Due.CHECK);
    }

    @Test
    void purgedStreamIsDeletedOnceEveryPartitionHasFencedItsCopies() {
        place(LEASE_END);
        reference(1, 0, 1, 120);
        reference(2, 0, 2, 130);
        purge(1, 0, 3, 200);
        assertThat(dueAt(99_999)).as("the other owner").isNotEqualTo(Due.DELETE);
        release(2, 0, 4, 300);
        assertThat(dueAt(301)).as("retained for as-of reads").isNotEqualTo(Due.DELETE);
        purge(2, 0, 5, 310);
        HistoryTrimmed own = new HistoryTrimmed(0, 6, 0, 0, 2, 310);
        row = StreamFold.trimmed(row, Map.of(0, own), LIMITS);
        row =
                StreamFold.trimmed(
                        row, Map.of(0, own, 1, new HistoryTrimmed(1, 9, 0, 0, 2, 309)), LIMITS);
        assertThat(dueAt(311)).as("partition 1 can still accept a copy").isNotEqualTo(Due.DELETE);

        row =
                StreamFold.trimmed(
                        row, Map.of(0, own, 1, new HistoryTrimmed(1, 10, 0, 0, 2, 310)), LIMITS);
        assertThat(dueAt(1)).isEqualTo(Due.DELETE);
    }

    @Test
    void duplicateEventsHaveNoEffect() {
        reference(1, 0, 7, 120);
        release(1, 0, 9, 200);
        StreamRow once = row;
        reference(1, 0, 7, 120);
        release(1, 0, 9, 200);
        assertThat(row).isEqualTo(once);
        reference(2, 1, 3, 90);
        assertThat(row.owners()).as("another partition has offsets of its own").hasSize(1);
    }

    @Test
    void streamWithoutLeaseIsNeverOrphaned() {
        place(0);
        check(99_999);
        assertThat(row.dueMs()).isZero();
        assertThat(dueAt(Long.MAX_VALUE)).isEqualTo(Due.NOTHING);
    }

    @Test
    void unplacedShardHasLongerGracePeriod() {
        row = StreamFold.leaseStarted(StreamFold.unplaced(100), 100, LIMITS);
        assertThat(dueAt(9_100)).isEqualTo(Due.NOTHING);
        assertThat(dueAt(9_101)).isEqualTo(Due.DELETE);
        place(LEASE_END);
        check(150);
        assertThat(dueAt(LEASE_END + 1)).isEqualTo(Due.DELETE);
    }

    @Test
    void deletionRepeatsUntilNoShardsRemainThenRowIsRemoved() {
        place(LEASE_END);
        row = StreamFold.deletionAdvanced(row, 40, 600);
        assertThat(row.nextChunk()).isEqualTo(40);
        assertThat(dueAt(600)).isEqualTo(Due.DELETE);
        row = StreamFold.deletionPassEnded(row, true, 610, LIMITS);
        assertThat(dueAt(629)).isEqualTo(Due.NOTHING);
        assertThat(dueAt(630)).isEqualTo(Due.DELETE);
        row = StreamFold.deletionPassEnded(row, false, 640, LIMITS);
        assertThat(row.phase()).isEqualTo(StreamPhase.GONE);
        row = StreamFold.lateShardFound(row, 3, 650);
        assertThat(row.phase()).isEqualTo(StreamPhase.RELEASED);
        assertThat(dueAt(650)).as("a late shard").isEqualTo(Due.DELETE);
        row = StreamFold.deletionPassEnded(row, false, 660, LIMITS);
        assertThat(dueAt(729)).isEqualTo(Due.NOTHING);
        assertThat(dueAt(730)).isEqualTo(Due.REMOVE_ROW);
    }

    @Test
    void tracksDisksOfItsChunks() {
        DiskId a = new DiskId("a");
        DiskId b = new DiskId("b");
        row = StreamFold.heldBy(row, List.of(b, a, b));
        assertThat(row.disks()).containsExactly(a, b);
        assertThat(StreamFold.heldBy(row, List.of(a))).isSameAs(row);
        row = StreamFold.deletionPassEnded(row, false, 10, LIMITS);
        assertThat(row.disks()).as("no shards remain").isEmpty();
    }

    @Test
    void deleteRetriesBackOffUntilDiskReturns() {
        GarbageLimits limits = GarbageLimits.DEFAULT;
        long hourMs = limits.resendAfterMs();
        place(LEASE_END);
        long nowMs = LEASE_END + 1;
        for (int factor : new int[] {1, 2, 4, 8, 16, 24, 24}) {
            row = StreamFold.deletionPassEnded(row, true, nowMs, limits);
            assertThat(row.dueMs()).isEqualTo(nowMs + factor * hourMs);
            nowMs = row.dueMs();
        }
        assertThat(StreamFold.chunkDeleted(row, nowMs - 5 * hourMs, limits).dueMs())
                .isEqualTo(nowMs - 4 * hourMs);
        row = StreamFold.diskReturned(row, nowMs + 5);
        assertThat(row.dueMs()).isEqualTo(nowMs + 5);
        row = StreamFold.deletionPassEnded(row, true, nowMs, limits);
        assertThat(row.dueMs()).isEqualTo(nowMs + hourMs);
    }
}
