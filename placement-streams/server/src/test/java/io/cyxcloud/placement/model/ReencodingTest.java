package io.cyxcloud.placement.model;

import static io.cyxcloud.placement.model.PackFixture.MINUTE_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.PlacementEvent.ReencodingEnded;
import io.cyxcloud.events.chunk.PlacementEvent.ReencodingStarted;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.codec.RecoveryHeader;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.api.query.CompactionReason;
import io.cyxcloud.placement.api.query.PackCandidate;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests generations through the real chunk processor and queries. */
class ReencodingTest {
    private static final RedundancyScheme MIRROR = new RedundancyScheme(1, 1, 2, 2);
    private static final ChunkCoding OLD = ChunkCoding.of(StorageClass.COMPACT);
    private static final ChunkCoding NEW = new ChunkCoding("COMPACT", MIRROR, List.of());
    private static final long KEEP_MINUTES = 40;
    private static final DiskId DISK = StreamWrites.DISKS.getFirst();

    private PackFixture at;
    private StreamId stream;

    @BeforeEach
    void commitOneStream(@TempDir Path directory) {
        at = new PackFixture(directory);
        Streamed body = at.streamed();
        stream = body.streams().getFirst().stream();
        at.put("k", body, 0);
        at.sweep();
    }

    @Test
    void readersSwitchAtOnceAndTheOldShardsGoAfterTheGracePeriod() {
        int eventCount = at.events.size();
        start(1, 7);
        place(1);
        assertThat(current()).isEqualTo(chunk(0));
        assertThat(at.metadata.chunks(stream, chunk(1).index(), 1)).as("for repair").hasSize(1);

        end(1, true);
        at.chunks.restart();

        assertThat(current()).isEqualTo(chunk(1));
        assertThat(at.events).hasSize(eventCount);
        assertThat(at.metadata.chunkCounts(0).counts())
                .extracting(ChunkCount::coding)
                .containsExactly(NEW);
        assertThat(at.metadata.streamsCodedAs(0, OLD, Bytes.EMPTY).streams()).isEmpty();
        assertThat(at.metadata.streamsCodedAs(0, NEW, Bytes.EMPTY).streams())
                .containsExactly(stream);
        at.advance(KEEP_MINUTES - 5);
        assertThat(at.deletedChunks).isEmpty();
        at.advance(10);
        assertThat(at.deletedChunks).containsExactly(chunk(0));
    }

    @Test
    void deletesAreRepeatedUntilConfirmedAndLateShardsAreDeletedToo() {
        reencode(1);
        at.advance(KEEP_MINUTES + 5);
        at.deletedChunks.clear();
        at.advance(60);
        assertThat(at.deletedChunks).containsExactly(chunk(0));
        for (int i = 0; i < StreamWrites.DISKS.size(); i++) {
            append(new ShardDeleted(new ShardId(chunk(0), i), StreamWrites.DISKS.get(i), at.nowMs));
        }
        append(new ShardMissing(new ShardId(chunk(0), 0), DISK, "a slow reader", at.nowMs));
        at.deletedChunks.clear();
        at.advance(240);
        assertThat(at.deletedChunks).isEmpty();
        assertThat(at.chunks.rows("c")).hasSize(1);
        assertThat(at.chunks.rows("q")).as("nothing is scheduled").isEmpty();

        append(new ShardStored(new ShardId(chunk(0), 0), DISK, 100, Bytes.EMPTY, at.nowMs));
        at.advance(5);
        assertThat(at.deletedChunks).containsExactly(chunk(0));
    }

    @Test
    void aWriterThatLostItsClaimChangesNothing() {
        start(1, 7);
        start(1, 8);
        assertThat(at.metadata.generations(stream).claim()).isEqualTo(7);
        start(2, 9);
        place(1);
        end(1, true);
        assertThat(current()).isEqualTo(chunk(0));

        place(2);
        end(2, true);
        end(2, false);
        start(2, 9);
        assertThat(current()).isEqualTo(chunk(2));
        at.advance(KEEP_MINUTES + 5);
        assertThat(at.deletedChunks).containsExactlyInAnyOrder(chunk(0), chunk(1));
    }

    @Test
    void anIncompleteOrAbandonedGenerationNeverBecomesCurrent() {
        start(1, 7);
        end(1, true);
        start(2, 8);
        place(2);
        end(2, false);
        end(2, true);
        at.advance(KEEP_MINUTES + 5);

        assertThat(current()).isEqualTo(chunk(0));
        assertThat(at.deletedChunks).containsExactly(chunk(2));
    }

    @Test
    void aGenerationThatTheLogHasNotClaimedIsKept() {
        append(new ShardStored(new ShardId(chunk(3), 0), DISK, 400, Bytes.EMPTY, at.nowMs));
        at.advance(600);

        assertThat(at.deletedChunks).isEmpty();
        assertThat(at.metadata.generations(stream).unused()).isEqualTo(4);
    }

    @Test
    void aWriterFromBeforeARecoveryCannotClaim() {
        append(new ShardStored(new ShardId(chunk(1), 0), DISK, 400, Bytes.EMPTY, at.nowMs));
        at.placements.entries.add(new TopicLog.Entry(new byte[0], at.nowMs, RecoveryHeader.of(2)));
        var claim = new ReencodingStarted(stream, 2, 7, at.nowMs);
        at.placements.append(claim, at.nowMs, RecoveryHeader.of(1));
        at.advance(60);
        assertThat(at.deletedChunks).as("the lost log's generation").isEmpty();

        at.placements.append(claim, at.nowMs, RecoveryHeader.of(2));
        at.advance(60);
        assertThat(at.deletedChunks).containsExactly(chunk(1));
    }

    @Test
    void aPurgeDeletesEveryGenerationAtOnce() {
        reencode(1);
        start(2, 8);
        at.purge("k");
        at.backUp();
        at.advance(5);
        assertThat(at.deletedChunks).containsExactlyInAnyOrder(chunk(0), chunk(1));
        assertThat(at.metadata.generations(stream).chunkCount()).isZero();

        place(2);
        end(2, true);
        at.advance(5);
        assertThat(at.deletedChunks).contains(chunk(2));
        assertThat(at.metadata.chunks(stream, 0, 1)).isEmpty();
    }

    @Test
    void aStreamInTheHistoryIsKeptForTheRestOfItsWindow() {
        at.delete("k");
        reencode(1);
        at.advance(PackFixture.HORIZON_MS / MINUTE_MS - 10);
        assertThat(at.deletedChunks).containsExactly(chunk(0));
        at.advance(20);
        assertThat(at.deletedChunks).contains(chunk(1));
    }

    @Test
    void thePackerFindsAReencodedPack() {
        stream = at.putPack("a", "b");
        at.sweep();
        assertThat(at.metadata.generations(stream).pack()).isTrue();
        reencode(1);
        at.purge("a");
        at.backUp();
        at.sweep();

        assertThat(
                        at.metadata
                                .packsToCompact(
                                        0, CompactionReason.PURGE, at.nowMs + 1, Bytes.EMPTY, 9)
                                .packs())
                .extracting(PackCandidate::location)
                .extracting(ChunkLocation::chunk)
                .containsExactly(chunk(1));
    }

    private void reencode(int generation) {
        start(generation, 7);
        place(generation);
        end(generation, true);
    }

    private void start(int generation, long claim) {
        append(new ReencodingStarted(stream, generation, claim, at.nowMs));
    }

    private void place(int generation) {
        List<DiskId> disks = StreamWrites.DISKS.subList(0, 2);
        append(
                new ChunkPlaced(
                        chunk(generation),
                        "COMPACT",
                        MIRROR,
                        1,
                        400,
                        400,
                        disks,
                        at.nowMs,
                        at.nowMs,
                        List.of()));
    }

    private void end(int generation, boolean complete) {
        append(
                new ReencodingEnded(
                        stream, generation, complete, at.nowMs, KEEP_MINUTES * MINUTE_MS));
    }

    private void append(PlacementEvent event) {
        at.placements.append(event, at.nowMs);
        at.sweep();
    }

    private void append(ShardEvent event) {
        at.shardEvents.append(event, at.nowMs);
        at.sweep();
    }

    private ChunkId chunk(int generation) {
        return ChunkId.of(stream, generation, 0);
    }

    private ChunkId current() {
        return at.metadata.chunks(stream, 0, 1).getFirst().chunk();
    }
}
