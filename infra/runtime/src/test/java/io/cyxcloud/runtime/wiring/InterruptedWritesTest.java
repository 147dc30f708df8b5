package io.cyxcloud.runtime.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.ChunkTarget;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.protocol.ShardUpload;
import io.netty.buffer.ByteBuf;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A chunk of 14 shards with a write quorum of 11, where shard i was sent to disk i. */
class InterruptedWritesTest {
    private static final RedundancyScheme SCHEME = StorageClass.STANDARD.scheme();
    private static final ChunkId CHUNK = new ChunkId(new StreamId(new UUID(1, 2)), 0);
    private static final List<DiskId> DISKS =
            IntStream.range(0, 14).mapToObj(i -> new DiskId("n" + i)).toList();
    private static final List<ChunkPlaced> PLACED =
            List.of(
                    new ChunkPlaced(
                            CHUNK, "STANDARD", SCHEME, 1, 1000, 100, DISKS, 1, 60_000, List.of()));
    private static final long LATER_MS = 2 * InterruptedWrites.AGE_MIN.toMillis();

    private final List<ShardEvent> reported = new ArrayList<>();

    @Test
    void reportsTheShardsThatNeverArrived() throws InterruptedException {
        assertThat(check(new Cluster(9, 12, ShardFailure.NOT_FOUND), LATER_MS)).isEmpty();

        assertThat(reported)
                .hasOnlyElementsOfType(ShardEvent.ShardMissing.class)
                .extracting(event -> event.shard().index() + " on " + event.disk().value())
                .containsExactly("12 on n12", "13 on n13");
    }

    @Test
    void ignoresAChunkThatNeverReachedItsQuorum() throws InterruptedException {
        assertThat(check(new Cluster(9, 10, ShardFailure.NOT_FOUND), LATER_MS)).isEmpty();
        assertThat(reported).isEmpty();
    }

    @Test
    void postponesAChunkWhoseDiskIsDownOrWhoseWriteMayBeInFlight() throws InterruptedException {
        assertThat(check(new Cluster(12, 12, ShardFailure.UNAVAILABLE), LATER_MS))
                .isEqualTo(PLACED);
        assertThat(check(new Cluster(12, 12, ShardFailure.NOT_FOUND), 2)).isEqualTo(PLACED);
        assertThat(reported).isEmpty();
    }

    private List<ChunkPlaced> check(Cluster cluster, long nowMs) throws InterruptedException {
        InstantSource clock = InstantSource.fixed(Instant.ofEpochMilli(nowMs));
        return new InterruptedWrites(cluster, cluster, reported::add, clock).check(PLACED);
    }

    /** The first shards are acknowledged, the next are only on disk, and the rest fail. */
    private record Cluster(int acknowledged, int onDisk, ShardFailure rest)
            implements ChunkDirectory, ShardTransport {
        @Override
        public List<ChunkLocation> locate(StreamId stream, int firstChunk, int chunkCount) {
            List<ShardLocation> shards =
                    IntStream.range(0, DISKS.size())
                            .mapToObj(i -> new ShardLocation(i, DISKS.get(i), i < acknowledged))
                            .toList();
            ChunkHealth health = new ChunkHealth(List.of(), acknowledged);
            return List.of(new ChunkLocation(CHUNK, "STANDARD", SCHEME, 1000, 100, shards, health));
        }

        @Override
        public Optional<DiskInfo> disk(DiskId id) {
            return Optional.of(
                    new DiskInfo(
                            id,
                            new DiskLocation("dc", "r"),
                            new DiskEndpoint("h", 1),
                            100,
                            DiskHealth.HEALTHY));
        }

        @Override
        public CompletableFuture<ShardStat> stat(DiskInfo disk, ShardId id) {
            return id.index() < onDisk
                    ? CompletableFuture.completedFuture(
                            new ShardStat(100, Bytes.copyOf(new byte[32])))
                    : CompletableFuture.failedFuture(new ShardException(rest, "injected"));
        }

        @Override
        public ChunkTarget choose(ChunkId chunk, StorageClass storageClass) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> put(
                DiskInfo disk, ShardId id, ByteBuf payload, Bytes blake3) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ShardUpload open(DiskInfo disk, ShardId id, int lengthBytesMax) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<ByteBuf> get(
                DiskInfo disk, ShardId id, int offset, int lengthBytes) {
            throw new UnsupportedOperationException();
        }
    }
}
