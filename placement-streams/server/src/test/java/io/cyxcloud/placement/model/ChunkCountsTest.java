package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardRetired;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.chunk.StreamEvent.DisksDown;
import io.cyxcloud.events.disk.MembershipCommand.ReportDrainProgress;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.object.ObjectCommand.TrimHistory;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.api.query.MetadataQuery.FindChunkCounts;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunkCountsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.store.KeyBuilder;
import io.cyxcloud.testkit.RecordCopy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the counts behind {@code status} through the real chunk processor and queries. */
class ChunkCountsTest {
    private static final List<DiskId> FIRST_DISK = StreamWrites.DISKS.subList(0, 1);

    @Test
    void aCommittedChunkBelowItsQuorumIsNotInFlight(@TempDir Path directory) {
        PackFixture at = new PackFixture(directory);
        at.put("unreadable", acknowledged(at, 2), 0);
        var _ = acknowledged(at, 3);
        at.put("without redundancy", acknowledged(at, 4), 0);
        at.sweep();

        assertThat(at.metadata.chunkCounts(0).counts())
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

        assertThat(at.metadata.chunkCounts(0).counts())
                .containsExactly(
                        new ChunkCount(ChunkCoding.UNKNOWN, 0, -1, false, 1, 0, List.of()));
    }

    @Test
    void aCommitMayOvertakeItsAcknowledgementsForTenSeconds(@TempDir Path directory) {
        PackFixture at = new PackFixture(directory);
        at.put("key", acknowledged(at, 2), 0);
        at.sweep();

        assertThat(counts(at).counts()).singleElement().matches(ChunkCount::settling);
        at.nowMs += 10_000;
        assertThat(counts(at).counts()).singleElement().matches(ChunkCount::isDegraded);
    }

    @Test
    void theLocationsInAQueryApplyBeforeThePartitionKnowsThem(@TempDir Path directory) {
        PackFixture at = filled(directory, 1);
        var disks = StreamWrites.DISKS.stream().map(disk -> inRack(disk, disk.value())).toList();

        assertThat(at.counts.chunks(1, disks).counts().getFirst().domainsSurvived())
                .containsExactly(0, 2, 2, 2);
    }

    @Test
    void countsReadNoChunkAndSayWhenTheyAreBehind(@TempDir Path directory) {
        PackFixture at = filled(directory, 2_100);
        long before = at.chunks.store.rowsRead();
        at.chunks.restart();
        at.sweep();
        assertCounts(at, 6, 2_100);
        assertThat(at.chunks.store.rowsRead() - before).as("also after a restart").isLessThan(50);

        at.streams.append(new DisksDown(1, FIRST_DISK, at.nowMs, List.of(), List.of()), at.nowMs);
        at.chunks.drain();
        at.chunks.restart();
        assertThat(counts(at).recounting()).isTrue();
        at.chunks.punctuate(at.nowMs);
        assertCounts(at, 5, 2_100);

        at.sweep();
        at.sweep();
        before = at.chunks.store.rowsRead();
        assertCounts(at, 5, 2_100);
        assertThat(at.chunks.store.rowsRead() - before).isLessThan(10);

        at.streams.append(new DisksDown(2, List.of(), at.nowMs, List.of(), List.of()), at.nowMs);
        at.chunks.drain();
        assertThat(counts(at).recounting()).isTrue();
        assertThat(counts(at).counts()).as("after the return").noneMatch(ChunkCount::isDegraded);
    }

    @Test
    void deletionsThatAReplayFoldsBeforeTheirReleaseAreNoLosses(@TempDir Path directory) {
        PackFixture at = new PackFixture(directory);
        for (int i = 0; i < 2_100; i++) {
            StreamId stream = acknowledged(at, 6).streams().getFirst().stream();
            erase(at, stream);
            at.placements.append(new StreamAbandoned(stream, at.nowMs), at.nowMs);
        }
        lose(at, "lost");
        at.chunks.drain();
        assertThat(counts(at).recounting()).isTrue();
        assertThat(lostCount(at)).isOne();

        at.advance(10);
        for (int step = 0; step < 11; step++) {
            at.chunks.punctuate(at.nowMs);
        }
        assertCounts(at, 3, 1);
    }

    @Test
    void aPostponedOrphanBehindManyDueStreamsIsNoLoss(@TempDir Path directory) {
        PackFixture at = new PackFixture(directory);
        StreamId orphan = acknowledged(at, 6).streams().getFirst().stream();
        erase(at, orphan);
        at.advance(59);
        at.nowMs += 5 * PackFixture.MINUTE_MS;
        for (int i = 0; i < 2_000; i++) {
            at.placements.append(
                    StreamWrites.placed(
                            Given.stream(10_000 + i, 400).stream(), at.nowMs, at.nowMs + 1_000),
                    at.nowMs);
        }
        at.broadcast(() -> new IdleTick(at.command()));
        at.chunks.drain();
        at.chunks.punctuate(at.nowMs + PackFixture.HORIZON_MS);

        assertThat(counts(at).counts()).noneMatch(ChunkCount::isDegraded);
        at.chunks.restart();
        assertThat(counts(at).counts()).noneMatch(ChunkCount::isDegraded);
        assertThat(counts(at).recounting()).isFalse();
    }

    @Test
    void aTrimHidesNoLossAndCausesNone(@TempDir Path directory) {
        PackFixture at = new PackFixture(directory);
        lose(at, "lost");
        lose(at, "trimmed");
        at.delete("trimmed");
        at.advance(40);
        assertCounts(at, 3, 2);

        at.broadcast(() -> new TrimHistory(at.command(), 0, "test"));
        at.chunks.drain();
        assertThat(lostCount(at)).isOne();
        assertThat(counts(at).recounting()).isTrue();
        at.sweep();
        assertCounts(at, 3, 1);
        assertThat(at.chunks.rows("e")).hasSize(1);
    }

    @Test
    void moreLossesThanAQueryEvaluatesAreAllCounted(@TempDir Path directory) {
        PackFixture at = new PackFixture(directory);
        for (int i = 0; i < 3_100; i++) {
            erase(at, acknowledged(at, 6).streams().getFirst().stream());
        }
        at.sweep();

        assertCounts(at, 3, 3_100);
    }

    @Test
    void aLossIsReportedOnlyAfterAllPlacementsAreFolded(@TempDir Path directory) {
        PackFixture at = new PackFixture(directory);
        erase(at, acknowledged(at, 6).streams().getFirst().stream());
        at.sweep();
        var _ = at.streamed();
        at.placementsEnd = 2;

        assertThat(at.queries.query(new FindChunkCounts(0, List.of()), Duration.ofMillis(50)))
                .isInstanceOf(UnavailableResponse.class);
        at.sweep();
        assertThat(at.metadata.chunkCounts(0).counts()).anyMatch(ChunkCount::isDegraded);
    }

    @Test
    void aFailureInAQueryAppliesBeforeThePartitionKnowsIt(@TempDir Path directory) {
        PackFixture at = filled(directory, 1);
        DiskInfo failed =
                RecordCopy.with(inRack(FIRST_DISK.getFirst(), "r"), "health", DiskHealth.FAILED);

        assertThat(at.counts.chunks(1, List.of(failed)).counts())
                .singleElement()
                .matches(ChunkCount::isDegraded);
    }

    @Test
    void aCounterShowsTheProgressOfADrainButCannotEndIt(@TempDir Path directory) {
        PackFixture at = filled(directory, 50);
        at.streams.append(new DisksDown(1, List.of(), at.nowMs, FIRST_DISK, List.of()), at.nowMs);
        at.sweep();
        long before = at.chunks.store.rowsRead();
        assertThat(drainReports(at)).containsOnly(50L);
        assertThat(at.chunks.store.rowsRead() - before).isLessThan(10);

        var counter = new KeyBuilder('d').text(FIRST_DISK.getFirst().value()).key();
        assertThat(at.chunks.store.delete(counter)).isNotNull();
        assertThat(drainReports(at)).containsOnly(50L);
    }

    @Test
    void aNewLocationRepeatsNoDeletion(@TempDir Path directory) {
        PackFixture at = new PackFixture(directory);
        var shard =
                new ShardId(new ChunkId(acknowledged(at, 6).streams().getFirst().stream(), 0), 0);
        DiskId disk = FIRST_DISK.getFirst();
        at.shardEvents.append(
                new ShardStored(shard, new DiskId("other"), 100, Bytes.EMPTY, 1), at.nowMs);
        at.shardEvents.append(new ShardRetired(shard, disk, 1), at.nowMs);
        var members = List.of(inRack(disk, "r"));
        at.streams.append(new DisksDown(1, List.of(), at.nowMs, List.of(), members), at.nowMs);
        assertThat(at.sweep()).isEmpty();

        at.streams.append(
                new DisksDown(2, StreamWrites.DISKS.subList(1, 2), at.nowMs, List.of(), members),
                at.nowMs);
        assertThat(at.sweep()).as("a failure does").hasSize(1);
    }

    static DiskInfo inRack(DiskId disk, String rack) {
        return new DiskInfo(
                disk,
                new DiskLocation("dc", rack),
                new DiskEndpoint("h", 1),
                1,
                DiskHealth.HEALTHY);
    }

    private static PackFixture filled(Path directory, int chunkCount) {
        PackFixture at = new PackFixture(directory);
        for (int i = 0; i < chunkCount; i++) {
            var _ = acknowledged(at, 6);
        }
        at.sweep();
        at.sweep();
        return at;
    }

    private static List<Long> drainReports(PackFixture at) {
        for (int step = 0; step < 60; step++) {
            at.chunks.punctuate(at.nowMs);
        }
        return at.chunks.take(Topics.MEMBERSHIP_COMMANDS).stream()
                .map(report -> ((ReportDrainProgress) report).shardCount())
                .toList();
    }

    private static ChunkCountsResponse counts(PackFixture at) {
        return at.served.chunk(0).counts(List.of(), at.nowMs);
    }

    private static void assertCounts(PackFixture at, int availableCount, long chunkCount) {
        ChunkCountsResponse response = counts(at);
        assertThat(response.recounting()).isFalse();
        assertThat(response.counts())
                .extracting(ChunkCount::availableCount, ChunkCount::chunkCount)
                .containsExactly(tuple(availableCount, chunkCount));
    }

    private static Streamed acknowledged(PackFixture at, int shardCount) {
        Streamed body = at.streamed();
        StreamId stream = body.streams().getFirst().stream();
        for (int index = 0; index < shardCount; index++) {
            at.shardEvents.append(StreamWrites.stored(stream, index, at.nowMs), at.nowMs);
        }
        return body;
    }

    private static void erase(PackFixture at, StreamId stream) {
        var chunk = new ChunkId(stream, 0);
        for (int index = 0; index < 3; index++) {
            at.shardEvents.append(
                    new ShardDeleted(
                            new ShardId(chunk, index), StreamWrites.DISKS.get(index), at.nowMs),
                    at.nowMs);
        }
    }

    private static void lose(PackFixture at, String key) {
        Streamed body = acknowledged(at, 6);
        at.put(key, body, 0);
        at.chunks.drain();
        erase(at, body.streams().getFirst().stream());
    }

    private static long lostCount(PackFixture at) {
        return counts(at).counts().stream()
                .filter(one -> one.isDegraded() && one.lossesSurvived() < 0)
                .mapToLong(ChunkCount::chunkCount)
                .sum();
    }
}
