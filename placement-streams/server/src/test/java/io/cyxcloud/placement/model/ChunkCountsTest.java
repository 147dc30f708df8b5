package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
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
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.api.query.MetadataQuery.FindChunkCounts;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunkCountsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.store.KeyBuilder;
import io.cyxcloud.testkit.RecordCopy;
import io.cyxcloud.testkit.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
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
                        new ChunkCount(ChunkCoding.UNKNOWN, 0, -1, false, 1, 0, List.of(), false));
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
            deleteShards(at, stream);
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
    void aDeletionIsNoLossUntilTheWatermarksHaveReachedIt(@TempDir Path directory) {
        PackFixture at = new PackFixture(directory);
        lose(at, "lost");
        for (String key : List.of("purged", "deleted in error")) {
            Streamed body = acknowledged(at, 6);
            at.put(key, body, 0);
            deleteShards(at, body.streams().getFirst().stream());
        }
        at.sweep();
        at.chunks.restart();
        assertThat(lostCount(at)).isOne();
        assertThat(counts(at).recounting()).isTrue();

        at.purge("purged");
        at.advance(20);
        assertCounts(at, 3, 2);
        assertThat(at.chunks.rows("e")).as("two erased chunks and one deletion").hasSize(3);
    }

    @Test
    void anOutageThatHasEndedInTheCallersMapIsNoLoss(@TempDir Path directory) {
        PackFixture at = filled(directory, 1);
        at.streams.append(
                new DisksDown(1, StreamWrites.DISKS, at.nowMs, List.of(), List.of()), at.nowMs);
        at.sweep();
        assertThat(lostCount(at)).isOne();

        var disks = StreamWrites.DISKS.stream().map(disk -> inRack(disk, "r")).toList();
        assertThat(at.counts.chunks(1, disks)).isEqualTo(new ChunkCountsResponse(List.of(), true));
    }

    @Test
    void aPostponedOrphanBehindManyDueStreamsIsNoLoss(@TempDir Path directory) {
        PackFixture at = new PackFixture(directory);
        StreamId orphan = acknowledged(at, 6).streams().getFirst().stream();
        deleteShards(at, orphan);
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
        assertCounts(at, 3, 1);
        at.sweep();
        assertCounts(at, 3, 1);
        assertThat(at.chunks.rows("e")).hasSize(1);
    }

    /** The model is a list of the versions that can be read, with the shards that they have. */
    @Test
    void theCountsAreExactAtEveryStepOfATrim(@TempDir Path directory) {
        record Version(String key, boolean isBackup, int shardCount) {}
        long seed = Seeds.next();
        Random random = new Random(seed);
        PackFixture at = new PackFixture(directory);
        List<Version> current = new ArrayList<>();
        Map<Version, Long> removedMs = new HashMap<>();
        for (int step = 0; step < 300; step++) {
            at.nowMs += 10_000;
            switch (random.nextInt(6)) {
                case 0, 1 -> {
                    var one = new Version("k" + step, random.nextInt(4) == 0, random.nextInt(7));
                    StreamId stream =
                            !one.isBackup() && random.nextBoolean()
                                    ? at.putPack(one.key())
                                    : putStream(at, one.key(), one.isBackup(), step);
                    acknowledge(at, stream, 6);
                    erase(at, stream, 6 - one.shardCount());
                    current.add(one);
                }
                case 2 -> {
                    if (!current.isEmpty()) {
                        Version one = current.remove(random.nextInt(current.size()));
                        at.delete(one.key());
                        removedMs.put(one, at.nowMs);
                    }
                }
                case 3 -> {
                    long keepMs = 5_000 + 10_000L * random.nextInt(20);
                    at.broadcast(() -> new TrimHistory(at.command(), keepMs, "test"));
                    removedMs.values().removeIf(atMs -> atMs < at.nowMs - keepMs);
                }
                case 4 -> at.chunks.restart();
                default -> at.sweep();
            }
            at.broadcast(() -> new IdleTick(at.command()));
            at.chunks.drain();

            Map<String, Long> expected = new HashMap<>();
            Stream.concat(current.stream(), removedMs.keySet().stream())
                    .filter(one -> one.shardCount() < 6)
                    .map(one ->
                            one.isBackup() && one.shardCount() < 4
                                    ? "backup"
                                    : one.shardCount() + " of 6")
                    .forEach(level -> expected.merge(level, 1L, Long::sum));
            ChunkCountsResponse response = counts(at);
            Map<String, Long> counted = new HashMap<>();
            for (ChunkCount one : response.counts()) {
                if (one.isDegraded()) {
                    counted.merge(
                            one.lostBackup()
                                    ? "backup"
                                    : one.availableCount() + " of " + one.shardCount(),
                            one.chunkCount(),
                            Long::sum);
                }
            }
            String hint = "-Dseed=" + seed + " step " + step;
            assertThat(counted).as(hint).isEqualTo(expected);
            assertThat(response.recounting()).as(hint).isFalse();
        }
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
        acknowledge(at, body.streams().getFirst().stream(), shardCount);
        return body;
    }

    private static void acknowledge(PackFixture at, StreamId stream, int shardCount) {
        for (int index = 0; index < shardCount; index++) {
            at.shardEvents.append(StreamWrites.stored(stream, index, at.nowMs), at.nowMs);
        }
    }

    private static StreamId putStream(PackFixture at, String key, boolean isBackup, int number) {
        long prefix = isBackup ? SystemBucket.STREAM_PREFIX : 1;
        var stream =
                new StreamId(
                        new UUID(prefix << 40 | SystemBucket.STREAM_UUID_VERSION << 12, number));
        at.placements.append(
                StreamWrites.placed(stream, at.nowMs, at.nowMs + PackFixture.LEASE_MS), at.nowMs);
        at.put(
                key,
                new Streamed(List.of(RecordCopy.with(Given.stream(number, 400), "stream", stream))),
                0);
        return stream;
    }

    private static void erase(PackFixture at, StreamId stream) {
        erase(at, stream, 3);
    }

    private static void erase(PackFixture at, StreamId stream, int shardCount) {
        var chunk = new ChunkId(stream, 0);
        for (int index = 0; index < shardCount; index++) {
            at.shardEvents.append(
                    new ShardMissing(
                            new ShardId(chunk, index),
                            StreamWrites.DISKS.get(index),
                            "r",
                            at.nowMs),
                    at.nowMs);
        }
    }

    private static void deleteShards(PackFixture at, StreamId stream) {
        for (int index = 0; index < 3; index++) {
            var shard = new ShardId(new ChunkId(stream, 0), index);
            at.shardEvents.append(
                    new ShardDeleted(shard, StreamWrites.DISKS.get(index), at.nowMs), at.nowMs);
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
