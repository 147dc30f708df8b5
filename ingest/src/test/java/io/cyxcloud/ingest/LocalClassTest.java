package io.cyxcloud.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.CodeFamily;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.ingest.SimulatedCluster.Fault;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.api.ShardRebuilder;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome.Rebuilt;
import io.cyxcloud.ingest.core.ChunkSizing;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.testkit.Seeds;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests reads, write quorums and rebuilds for the LOCAL storage class, which uses local parity
 * groups.
 */
class LocalClassTest {
    private static final int SHARDS = 16;
    private static final int LENGTH = 3_000;
    private static final IngestConfig CONFIG =
            new IngestConfig(
                    new ChunkSizing.Fixed(1 << 20), 16 << 10, 16L << 20, 3, 2, 500, 200, 1_000);

    @TempDir private Path directory;
    private final long seed = Seeds.next();
    private final SimulatedCluster cluster = new SimulatedCluster(SHARDS + 1, new Random(seed));
    private final byte[] body = new byte[LENGTH];
    private DataPath path;

    @BeforeEach
    void open() throws IOException {
        new Random(seed).nextBytes(body);
        path =
                new DataPath(
                        CONFIG,
                        cluster,
                        cluster,
                        FileKeyProvider.open(directory.resolve("kek")),
                        cluster,
                        "gateway");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /**
     * Writes the body and waits for all shards, not just the quorum, so that a test can lose any of
     * them.
     */
    private StreamManifest write() throws IOException {
        ByteBuffer remaining = ByteBuffer.wrap(body);
        StreamManifest stream =
                path.writer()
                        .write(
                                new StreamId(UUID.randomUUID()),
                                StorageClass.LOCAL,
                                into -> {
                                    int count = Math.min(remaining.remaining(), into.remaining());
                                    into.put(remaining.slice(remaining.position(), count));
                                    remaining.position(remaining.position() + count);
                                    return count == 0 ? -1 : count;
                                },
                                LENGTH);
        await().atMost(Duration.ofSeconds(10)).until(() -> path.usedBytes() == 0);
        return stream;
    }

    private byte[] read(StreamManifest stream) throws IOException {
        byte[] out = new byte[LENGTH];
        int[] at = {0};
        path.reader()
                .read(
                        List.of(stream),
                        0,
                        LENGTH,
                        (ByteBuf bytes) -> {
                            int count = bytes.readableBytes();
                            bytes.readBytes(out, at[0], count);
                            bytes.release();
                            at[0] += count;
                        });
        return out;
    }

    private DiskInfo disk(int index) {
        return cluster.disks.get(index);
    }

    @Test
    void everyDecodablePatternOfFourLostDisksIsRead() throws IOException {
        StreamManifest stream = write();
        CodeFamily family = StorageClass.LOCAL.scheme().family();
        int unreadable = 0;
        for (int lost = 0; lost < 1 << SHARDS; lost++) {
            if (Integer.bitCount(lost) > 4) {
                continue;
            }
            BitSet down = BitSet.valueOf(new long[] {lost});
            cluster.faults.clear();
            down.stream().forEach(i -> cluster.faults.put(disk(i).id(), Fault.KNOWN_DOWN));
            BitSet remaining = (BitSet) down.clone();
            remaining.flip(0, SHARDS);
            if (family.isDecodable(remaining)) {
                assertThat(read(stream)).as("%s", down).isEqualTo(body);
            } else {
                unreadable++;
                assertThatThrownBy(() -> read(stream))
                        .isInstanceOf(IngestException.class)
                        .hasMessageContaining(
                                "12 of 16 shards are readable, which LRC(12,2,2) cannot");
            }
        }
        assertThat(unreadable).isEqualTo(252);
    }

    @Test
    void writeQuorumIsFourteen() throws IOException {
        cluster.disks.removeLast();
        cluster.faults.put(disk(3).id(), Fault.DOWN);
        cluster.faults.put(disk(14).id(), Fault.DOWN);
        StreamManifest stream = write();
        assertThat(read(stream)).isEqualTo(body);
        cluster.faults.put(disk(7).id(), Fault.DOWN);
        assertThat(read(stream)).isEqualTo(body);
        assertThatThrownBy(this::write)
                .isInstanceOf(IngestException.class)
                .hasMessageContaining("14 of 16 shards must be stored, only 13");
    }

    @Test
    void singleLossIsRebuiltFromLocalGroup() throws IOException {
        StreamManifest stream = write();
        for (int lost : new int[] {0, 5, 9, 12, 13}) {
            assertThat(requestsToRebuild(stream, lost)).as("%d", lost).isEqualTo(6);
        }
        assertThat(requestsToRebuild(stream, 14)).isEqualTo(12);
        assertThat(requestsToRebuild(stream, 1, 2)).isEqualTo(12);
        assertThat(requestsToRebuild(stream, 1, 8)).isEqualTo(12);
        assertThat(read(stream)).isEqualTo(body);
    }

    /**
     * The first group loses four shards and is unrecoverable. The second loses one and can be
     * repaired locally.
     */
    @Test
    void unrecoverableShardsDoNotBlockRecoverableOnes() throws IOException {
        StreamManifest stream = write();
        ChunkLocation location = cluster.locate(stream.stream(), 0, 1).getFirst();
        Map<Integer, DiskInfo> targets = new TreeMap<>();
        for (int index : new int[] {0, 1, 2, 3, 6}) {
            cluster.lose(new ShardId(location.chunk(), index));
            targets.put(index, disk(index));
        }
        ShardRebuilder rebuilder = DataPath.rebuilder(CONFIG, cluster, cluster, cluster, "repair");
        Map<Integer, Outcome> outcomes = rebuilder.rebuild(location, targets);
        assertThat(outcomes).hasSize(5);
        outcomes.forEach((index, outcome) ->
                assertThat(outcome)
                        .as("%d", index)
                        .isInstanceOf(index == 6 ? Rebuilt.class : Outcome.Failed.class));
        assertThat(cluster.holds(disk(6).id(), new ShardId(location.chunk(), 6))).isTrue();
    }

    /**
     * Returns the number of source shards read, excluding the stat and put request to each target.
     */
    private int requestsToRebuild(StreamManifest stream, int... lost) throws IOException {
        ChunkLocation location = cluster.locate(stream.stream(), 0, 1).getFirst();
        Map<Integer, DiskInfo> targets = new TreeMap<>();
        for (int index : lost) {
            cluster.lose(new ShardId(location.chunk(), index));
            targets.put(index, disk(index));
        }
        int before = cluster.requests.get();
        ShardRebuilder rebuilder = DataPath.rebuilder(CONFIG, cluster, cluster, cluster, "repair");
        Collection<Outcome> outcomes = rebuilder.rebuild(location, targets).values();
        int read = cluster.requests.get() - before - 2 * lost.length;
        assertThat(outcomes)
                .allSatisfy(outcome ->
                        assertThat(((Rebuilt) outcome).sources())
                                .hasSize(read)
                                .doesNotContainAnyElementsOf(targets.keySet()));
        return read;
    }
}
