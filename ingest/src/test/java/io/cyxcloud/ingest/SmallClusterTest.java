package io.cyxcloud.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.ingest.api.BodySink;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.core.ChunkSizing;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.testkit.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the data path with the schemes and the machines of small clusters. */
@Timeout(120)
class SmallClusterTest {
    private static final long MEMORY = 64L << 20;
    private static final int NEVER_MS = 600_000;
    private static final StreamOrigin ORIGIN = StreamOrigin.of("b", "k", ObjectAttributes.DEFAULT);

    @TempDir private Path directory;
    private final Random random = new Random(Seeds.next());
    private final SimulatedCluster cluster = new SimulatedCluster(0, random);
    private DataPath path;

    @BeforeEach
    void open() throws IOException {
        var config =
                new IngestConfig(
                        new ChunkSizing.Fixed(2 << 20),
                        0,
                        MEMORY,
                        2,
                        2,
                        NEVER_MS,
                        NEVER_MS,
                        NEVER_MS,
                        NEVER_MS,
                        NEVER_MS);
        path =
                new DataPath(
                        config,
                        cluster,
                        cluster,
                        FileKeyProvider.open(directory.resolve("kek")),
                        cluster,
                        "gateway");
    }

    @AfterEach
    void releasesAllMemory() {
        try (cluster) {
            cluster.resumeHungDisks();
            awaitIdle();
        }
    }

    private void awaitIdle() {
        await().pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMinutes(1))
                .until(() -> path.freeBytes() == MEMORY);
    }

    /**
     * Adds one disk per letter, on the machine of that name. A dash is a disk without a machine
     * name.
     */
    private void layout(String machines, int k, int m) {
        for (int i = 0; i < machines.length(); i++) {
            char machine = machines.charAt(i);
            var location = new DiskLocation("dc", "r", machine == '-' ? "" : "" + machine, "");
            cluster.disks.add(
                    new DiskInfo(
                            disk(cluster.disks.size()),
                            location,
                            new DiskEndpoint("h", 1),
                            1,
                            DiskHealth.HEALTHY));
        }
        cluster.standardScheme = RedundancyScheme.reedSolomon(k, m);
        cluster.perMachineMax = Math.max(1, m - 1);
    }

    private static DiskId disk(int index) {
        return new DiskId("n" + index);
    }

    private byte[] bytes(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }

    private static BodySource source(byte[] body, Runnable beforeRead) {
        ByteBuffer rest = ByteBuffer.wrap(body);
        return into -> {
            beforeRead.run();
            int count = Math.min(rest.remaining(), into.remaining());
            into.put(rest.slice(rest.position(), count));
            rest.position(rest.position() + count);
            return count == 0 ? -1 : count;
        };
    }

    private static BodySink sink(ByteBuffer out) {
        return part -> {
            out.put(part.nioBuffer());
            part.release();
        };
    }

    private StreamManifest write(byte[] body, Runnable beforeRead) throws IOException {
        return path.writer()
                .withOrigin(ORIGIN)
                .write(
                        new StreamId(UUID.randomUUID()),
                        StorageClass.STANDARD,
                        source(body, beforeRead),
                        body.length);
    }

    @ParameterizedTest
    @CsvSource({"1,0", "1,1", "1,2", "2,2", "3,3", "7,5", "10,10"})
    void readsStreamsAndPacksWithoutAllParity(int k, int m) throws IOException {
        layout("-".repeat(k + m), k, m);
        byte[] small = bytes(1 + random.nextInt(200_000));
        ObjectBody.Packed packed =
                Objects.requireNonNull(
                        path.packedBodies()
                                .withOrigin(ORIGIN)
                                .tryStore(
                                        StorageClass.STANDARD,
                                        source(small, () -> {}),
                                        small.length));
        byte[] body = bytes((3 << 20) + random.nextInt(200_000));
        // The cluster grows during the upload.
        StreamManifest stream =
                write(body, () -> cluster.standardScheme = RedundancyScheme.RS_10_4);
        awaitIdle();
        List<ChunkLocation> chunks = cluster.locate(stream.stream(), 0, 2);
        assertThat(chunks)
                .extracting(ChunkLocation::scheme)
                .containsOnly(RedundancyScheme.reedSolomon(k, m));
        assertThat(packed.shape().scheme()).isEqualTo(RedundancyScheme.reedSolomon(k, m));

        cluster.randomDisks(m)
                .forEach(disk -> cluster.faults.put(disk.id(), SimulatedCluster.Fault.DOWN));
        for (int from : new int[] {0, random.nextInt(body.length)}) {
            ByteBuffer out = ByteBuffer.allocate(body.length - from);
            path.reader().read(List.of(stream), from, out.capacity(), sink(out));
            assertThat(out.flip()).isEqualTo(ByteBuffer.wrap(body, from, out.capacity()));
        }
        ByteBuffer out = ByteBuffer.allocate(small.length);
        path.packedBodies().read(packed, 0, small.length, sink(out));
        assertThat(out.array()).isEqualTo(small);

        // Salvage knows neither k nor m. Only the right k may yield a label or an index.
        ChunkLocation pack = cluster.locate(packed.pack(), 0, 1).getFirst();
        cluster.faults.clear();
        for (int guess = k; guess <= k + Math.min(m, 2); guess++) {
            assertThat(path.labels().read(as(chunks.getLast(), guess)).isPresent())
                    .isEqualTo(guess == k);
            assertThat(path.packs().index(as(pack, guess)).isPresent()).isEqualTo(guess == k);
        }
    }

    private static ChunkLocation as(ChunkLocation chunk, int k) {
        return new ChunkLocation(
                chunk.chunk(),
                chunk.storageClass(),
                RedundancyScheme.reedSolomon(k, 10),
                k * chunk.shardSizeBytes(),
                chunk.shardSizeBytes(),
                chunk.shards(),
                chunk.health());
    }

    @Test
    void aShardIsNotRedirectedToAFullMachine() throws IOException {
        layout("aabbccac", 3, 3);
        cluster.faults.put(disk(4), SimulatedCluster.Fault.KNOWN_DOWN);
        cluster.faults.put(disk(5), SimulatedCluster.Fault.KNOWN_DOWN);
        var _ = write(bytes(1_000), () -> {});
        awaitIdle();
        await().until(() -> cluster.placements.size() == 2);
        assertThat(cluster.placements.getLast())
                .isInstanceOfSatisfying(
                        PlacementEvent.ShardRedirected.class,
                        moved -> assertThat(moved.to()).isEqualTo(disk(7)));

        cluster.faults.put(disk(7), SimulatedCluster.Fault.KNOWN_DOWN);
        cluster.faults.put(disk(3), SimulatedCluster.Fault.KNOWN_DOWN);
        assertThatThrownBy(() -> path.writer().requireWritable(StorageClass.STANDARD))
                .isInstanceOf(IngestException.class);
    }

    /** Neither the grace period nor a request timeout would end these writes. */
    @Test
    void aSilentMachineDoesNotBlockWrites() throws IOException {
        layout("aabbcc", 3, 3);
        cluster.faults.put(disk(4), SimulatedCluster.Fault.HANGS);
        cluster.faults.put(disk(5), SimulatedCluster.Fault.HANGS);
        assertThat(write(bytes(1_000), () -> {}).chunkCount()).isOne();
        assertThat(write(bytes(3 << 20), () -> {}).chunkCount()).isEqualTo(2);
    }
}
