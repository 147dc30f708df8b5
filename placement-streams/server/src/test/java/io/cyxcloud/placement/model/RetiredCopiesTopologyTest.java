package io.cyxcloud.placement.model;

import static io.cyxcloud.placement.model.PipedTopology.CHUNK;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.PlacementEvent.ShardMoveRequested;
import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardRetired;
import io.cyxcloud.events.disk.DiskCommand.DeleteShards;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.placement.runtime.EmittedOffsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that a shard copy is retired and deleted once another disk holds a valid copy. */
class RetiredCopiesTopologyTest {
    private static final int DISKS = 8;

    @TempDir private Path stateDir;
    private PipedTopology topology;

    @BeforeEach
    void start() {
        topology = new PipedTopology(stateDir, EmittedOffsets.NONE);
    }

    @AfterEach
    void stop() {
        topology.close();
    }

    private ChunkHealth health() {
        return topology.served().chunk(0).chunks(CHUNK.stream(), 0, 1).getFirst().health();
    }

    private static DiskId disk(int number) {
        return new DiskId("n" + number);
    }

    private void assertRetiredAndDeleted(int index, int disk) {
        ShardId shard = new ShardId(CHUNK, index);
        assertThat(topology.read(Topics.SHARD_EVENTS))
                .singleElement()
                .isInstanceOfSatisfying(
                        ShardRetired.class,
                        message -> {
                            assertThat(message.shard()).isEqualTo(shard);
                            assertThat(message.disk()).isEqualTo(disk(disk));
                        });
        assertThat(topology.read(Topics.DISK_COMMANDS))
                .singleElement()
                .isInstanceOfSatisfying(
                        DeleteShards.class,
                        message -> {
                            assertThat(message.disk()).isEqualTo(disk(disk));
                            assertThat(message.shards()).containsExactly(shard);
                        });
        assertThat(topology.served().chunk(0).heldShards(disk(disk), null, 1_000).shards())
                .as("a copy being deleted is not a discrepancy")
                .singleElement()
                .matches(held -> held.released() && !held.isExpected());
        topology.pipe(
                Topics.SHARD_EVENTS,
                RecordKeys.ofStream(CHUNK.stream()),
                new ShardDeleted(shard, disk(disk), 3));
        assertThat(topology.served().chunk(0).heldShards(disk(disk), null, 1_000).shards())
                .singleElement()
                .matches(held -> !held.released() && !held.isExpected());
        assertThat(health()).isEqualTo(new ChunkHealth(List.of(), 6));
    }

    @Test
    void deletesSourceCopyOnceMoveTargetAcknowledges() {
        topology.advanceSeconds(2, IntStream.range(0, DISKS));
        topology.placeAndStore();
        topology.pipe(
                Topics.PLACEMENTS,
                RecordKeys.ofStream(CHUNK.stream()),
                new ShardMoveRequested(new ShardId(CHUNK, 2), disk(2), disk(7), "test", 1_000_000));
        assertThat(health()).isEqualTo(new ChunkHealth(List.of(), 6, List.of(2)));
        topology.advanceSeconds(2, IntStream.range(0, DISKS));
        assertThat(topology.read(Topics.DISK_COMMANDS)).isEmpty();

        topology.stored(2, 7);
        assertRetiredAndDeleted(2, 2);
        topology.advanceSeconds(2, IntStream.range(0, DISKS));
        assertThat(topology.read(Topics.SHARD_EVENTS)).isEmpty();
        assertThat(topology.read(Topics.DISK_COMMANDS)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deletionsBeforeTheReleaseAreUndecidedUnlessTheStreamIsGarbage(boolean isGarbage)
            throws Exception {
        byte[] key = RecordKeys.ofStream(CHUNK.stream());
        topology.placeAndStore();
        if (isGarbage) {
            topology.pipe(Topics.PLACEMENTS, key, new StreamAbandoned(CHUNK.stream(), 3));
        }
        for (int i = 0; i < 6; i++) {
            topology.pipe(
                    Topics.SHARD_EVENTS, key, new ShardDeleted(new ShardId(CHUNK, i), disk(i), 3));
        }

        assertThat(health().availableCount()).isZero();
        var counted = topology.served().chunk(0).counts(List.of(), Long.MAX_VALUE);
        assertThat(counted.counts()).isEmpty();
        assertThat(counted.recounting()).isEqualTo(!isGarbage);
    }

    @Test
    void returningDiskDeletesShardsRebuiltElsewhere() {
        topology.advanceSeconds(2, IntStream.range(0, DISKS));
        topology.placeAndStore();
        topology.advanceSeconds(15, IntStream.range(0, DISKS).filter(number -> number != 1));
        assertThat(health().missing()).containsExactly(1);
        topology.stored(1, 7);
        assertThat(topology.read(Topics.DISK_COMMANDS)).isEmpty();

        topology.advanceSeconds(3, IntStream.range(0, DISKS));
        assertRetiredAndDeleted(1, 1);
    }
}
