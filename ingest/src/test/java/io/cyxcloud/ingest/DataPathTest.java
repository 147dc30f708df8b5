package io.cyxcloud.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.PlacementEvent.ShardRedirected;
import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ChunkSizes;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.ingest.SimulatedCluster.Fault;
import io.cyxcloud.ingest.api.BodySink;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.api.ShardRebuilder;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome.Failed;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome.Intact;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome.Rebuilt;
import io.cyxcloud.ingest.api.StreamReader;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.ingest.core.ChunkSizing;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.ClientKey;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyChoice;
import io.cyxcloud.ingest.read.LabelReader.LabelledChunk;
import io.cyxcloud.testkit.Seeds;
import io.netty.buffer.ByteBuf;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataPathTest {
    private static final int CHUNK = 1 << 20;
    private static final IngestConfig CONFIG =
            new IngestConfig(new ChunkSizing.Fixed(CHUNK), 16 << 10, 16L << 20, 3, 2, 500, 20, 100);
    private static final int LARGE_CHUNK = 4 << 20;
    private static final IngestConfig LARGE_CHUNKS =
            new IngestConfig(
                    new ChunkSizing.Fixed(LARGE_CHUNK), 16 << 10, 64L << 20, 3, 2, 10_000, 20, 100);

    @TempDir private Path directory;
    private final Random random = new Random(Seeds.next());
    private SimulatedCluster cluster = new SimulatedCluster(14, random);
    private IngestConfig config = CONFIG;
    private DataPath path;

    @BeforeEach
    void open() throws IOException {
        use(cluster, CONFIG);
    }

    private void use(SimulatedCluster nextCluster, IngestConfig nextConfig) throws IOException {
        cluster = nextCluster;
        config = nextConfig;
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
    void assertAllMemoryReleased() {
        cluster.resumeHungDisks();
        await().atMost(Duration.ofSeconds(10))
                .untilAsserted(() -> {
                    assertThat(path.freeBytes()).isEqualTo(config.bytesInFlightMax());
                    assertThat(path.usedBytes()).isZero();
                    assertThat(cluster.openUploads).isEmpty();
                });
        cluster.close();
    }

    private byte[] body(int size) {
        byte[] body = new byte[size];
        random.nextBytes(body);
        return body;
    }

    /** Returns a source that delivers a random number of bytes per read. */
    private BodySource source(byte[] body) {
        ByteBuffer remaining = ByteBuffer.wrap(body);
        return into -> {
            if (!remaining.hasRemaining()) {
                return -1;
            }
            int count = Math.min(remaining.remaining(), into.remaining());
            count = random.nextBoolean() ? count : 1 + random.nextInt(count);
            into.put(remaining.slice(remaining.position(), count));
            remaining.position(remaining.position() + count);
            return count;
        };
    }

    private StreamOrigin origin() {
        return StreamOrigin.of(
                "bucket",
                "key " + random.nextInt(1_000_000),
                ObjectAttributes.DEFAULT.withMetadata(
                        Map.of("content-type", "text/plain"), Map.of()));
    }

    private StreamManifest write(byte[] body, long length) throws IOException {
        StreamWriter writer = path.writer();
        return (random.nextBoolean() ? writer : writer.withOrigin(origin()))
                .write(
                        new StreamId(UUID.randomUUID()),
                        StorageClass.STANDARD,
                        source(body),
                        length);
    }

    private byte[] read(List<StreamManifest> streams, long offset, int length) throws IOException {
        return read(path.reader(), streams, offset, length);
    }

    private static byte[] read(
            StreamReader reader, List<StreamManifest> streams, long offset, int length)
            throws IOException {
        byte[] out = new byte[length];
        int[] at = {0};
        reader.read(
                streams,
                offset,
                length,
                (ByteBuf bytes) -> {
                    int count = bytes.readableBytes();
                    bytes.readBytes(out, at[0], count);
                    bytes.release();
                    at[0] += count;
                });
        assertThat(at[0]).isEqualTo(length);
        return out;
    }

    private void assertReadsBack(StreamManifest stream, byte[] body) throws IOException {
        assertThat(read(List.of(stream), 0, body.length)).isEqualTo(body);
    }

    private void assertRandomRangesReadBack(List<StreamManifest> streams, byte[] body)
            throws IOException {
        for (int i = 0; i < 5 && body.length > 0; i++) {
            int from = random.nextInt(body.length);
            int lengthMax = random.nextBoolean() ? 200_000 : body.length;
            int length = 1 + random.nextInt(Math.min(lengthMax, body.length - from));
            assertThat(read(streams, from, length))
                    .isEqualTo(java.util.Arrays.copyOfRange(body, from, from + length));
        }
    }

    @Test
    void leaseIsBasedOnLogTime() throws IOException {
        cluster.logMs = 5_000_000_000_000L; // in the year 2128
        StreamManifest stream = write(body(1_000), 1_000);
        assertThat(stream.leaseEndMs()).isEqualTo(5_000_000_000_000L + CONFIG.leaseMs());
        assertThat(cluster.placements)
                .allSatisfy(event ->
                        assertThat(((ChunkPlaced) event).leaseEndMs())
                                .isEqualTo(stream.leaseEndMs()));
    }

    @Test
    void chunkLabelsRecordStreamOrigin() throws IOException {
        StreamOrigin origin = origin();
        for (int size : new int[] {1, 20_000, CHUNK, 2 * CHUNK + 70_000}) {
            byte[] body = body(size);
            StreamManifest stream =
                    path.writer()
                            .withOrigin(origin)
                            .with(_ -> new ClientKey(new byte[ClientKey.KEY_BYTES]))
                            .write(
                                    new StreamId(UUID.randomUUID()),
                                    StorageClass.STANDARD,
                                    source(body),
                                    random.nextBoolean() ? size : StreamWriter.UNKNOWN_LENGTH);
            awaitAllShardsStored(stream);
            for (int index : Set.of(6, 9, 11, 13)) { // shard 9 holds most of the label
                cluster.lose(new ShardId(new ChunkId(stream.stream(), 0), index));
            }
            for (ChunkLocation chunk : cluster.locate(stream.stream(), 0, 10)) {
                LabelledChunk found = path.labels().read(chunk).orElseThrow();
                assertThat(found.label().origin()).isEqualTo(origin);
                int index = chunk.chunk().index();
                assertThat(found.last()).isEqualTo(index == stream.chunkCount() - 1);
                if (found.last()) {
                    StreamManifest recovered =
                            found.label().manifest(stream.stream(), index, found.plainBytes());
                    assertThat(recovered)
                            .usingRecursiveComparison()
                            .ignoringFields("leaseEndMs")
                            .isEqualTo(stream);
                }
            }
        }
    }

    @Test
    void streamWithoutOriginHasNoLabel() throws IOException {
        StreamManifest stream =
                path.writer()
                        .write(
                                new StreamId(UUID.randomUUID()),
                                StorageClass.STANDARD,
                                source(body(100_000)),
                                100_000);
        ChunkLocation chunk = cluster.locate(stream.stream(), 0, 1).getFirst();
        assertThat(path.labels().read(chunk)).isEmpty();
    }

    @Test
    void clientKeyStreamRejectsOtherKeys() throws IOException {
        KeyChoice one = _ -> new ClientKey(new byte[ClientKey.KEY_BYTES]);
        byte[] body = body(CHUNK + 70_000);
        List<StreamManifest> streams =
                List.of(
                        path.writer()
                                .with(one)
                                .write(
                                        new StreamId(UUID.randomUUID()),
                                        StorageClass.STANDARD,
                                        source(body),
                                        body.length));
        assertThat(read(path.reader().with(one), streams, CHUNK - 5, 10))
                .isEqualTo(java.util.Arrays.copyOfRange(body, CHUNK - 5, CHUNK + 5));
        byte[] other = body(ClientKey.KEY_BYTES);
        for (KeyChoice wrong : List.of(KeyChoice.DEFAULT, (KeyChoice) _ -> new ClientKey(other))) {
            assertThatThrownBy(() -> read(path.reader().with(wrong), streams, 0, 1))
                    .isInstanceOfSatisfying(
                            IngestException.class,
                            e -> assertThat(e.kind()).isEqualTo(IngestException.Kind.KEY));
        }
    }

    @Test
    void roundTripsBodiesOfAllSizesFullyAndInRanges() throws IOException {
        use(cluster, LARGE_CHUNKS);
        int[] sizes = {
            0,
            1,
            16 << 10,
            65_535,
            65_536,
            65_537,
            LARGE_CHUNK - 1,
            LARGE_CHUNK,
            LARGE_CHUNK + 1,
            20 << 20
        };
        List<StreamManifest> all = new ArrayList<>();
        ByteBuffer joined = ByteBuffer.allocate(48 << 20);
        for (int size : sizes) {
            byte[] body = body(size);
            StreamManifest stream =
                    write(body, random.nextBoolean() ? size : StreamWriter.UNKNOWN_LENGTH);
            assertThat(stream.lengthBytes()).isEqualTo(size);
            assertThat(stream.chunkCount()).isEqualTo(Math.ceilDiv(size, LARGE_CHUNK));
            assertReadsBack(stream, body);
            assertRandomRangesReadBack(List.of(stream), body);
            all.add(stream);
            joined.put(body);
        }
        byte[] concatenation = java.util.Arrays.copyOf(joined.array(), joined.position());
        assertRandomRangesReadBack(all, concatenation);
    }

    @Test
    void aSlowClientGetsSmallChunks() throws IOException {
        var sizing = new ChunkSizing.Adaptive(0);
        use(cluster, new IngestConfig(sizing, 16 << 10, 32L << 20, 3, 2, 10_000, 20, 100));
        byte[] body = body(3 * CHUNK + 17);
        StreamManifest stream =
                path.writer()
                        .withOrigin(origin())
                        .write(
                                new StreamId(UUID.randomUUID()),
                                StorageClass.STANDARD,
                                source(body),
                                StreamWriter.UNKNOWN_LENGTH);
        assertThat(stream.sizes()).isEqualTo(ChunkSizes.uniform(CHUNK));
        assertThat(stream.chunkCount()).isEqualTo(4);
        assertThat(cluster.consumedPieces).as("no upload was streamed").hasValue(0);
        assertReadsBack(stream, body);
        assertRandomRangesReadBack(List.of(stream), body);
        for (ChunkLocation chunk : cluster.locate(stream.stream(), 0, 4)) {
            assertThat(path.labels().read(chunk).orElseThrow().label().chunkSizeBytes())
                    .isEqualTo(CHUNK);
        }
    }

    @Test
    void everyStreamHasUniqueKeyAndNoncePrefix() throws IOException {
        byte[] body = body(1000);
        FileKeyProvider keys = FileKeyProvider.open(directory.resolve("kek"));
        Set<Bytes> secrets = new HashSet<>();
        Set<Bytes> prefixes = new HashSet<>();
        for (int i = 0; i < 50; i++) {
            StreamManifest stream = write(body, body.length);
            prefixes.add(stream.key().noncePrefix());
            try (DataKey key = keys.unwrap(stream.key())) {
                secrets.add(Bytes.copyOf(key.getEncoded()));
            }
        }
        assertThat(secrets).hasSize(50);
        assertThat(prefixes).hasSize(50);
    }

    @Test
    void readsSurviveAnyFourFailures() throws IOException {
        for (int round = 0; round < 8; round++) {
            byte[] body = body(1 + random.nextInt(2 * CHUNK));
            StreamManifest stream = write(body, body.length);
            awaitAllShardsStored(stream);
            List<DiskInfo> faultyDisks = cluster.randomDisks(4);
            for (DiskInfo disk : faultyDisks) {
                switch (random.nextInt(4)) {
                    case 0 -> cluster.faults.put(disk.id(), Fault.DOWN);
                    case 1 -> cluster.faults.put(disk.id(), Fault.KNOWN_DOWN);
                    case 2 -> shardsOnDisk(stream, disk).forEach(cluster::lose);
                    default -> shardsOnDisk(stream, disk).forEach(cluster.failingChecksum::add);
                }
            }
            assertReadsBack(stream, body);
            assertRandomRangesReadBack(List.of(stream), body);
            cluster.faults.clear();
            cluster.failingChecksum.clear();
        }
    }

    private void awaitAllShardsStored(StreamManifest stream) {
        await().atMost(Duration.ofSeconds(10))
                .until(() ->
                        cluster.disks.stream().mapToLong(n -> shardsOnDisk(stream, n).size()).sum()
                                == 14L * stream.chunkCount());
    }

    private List<ShardId> shardsOnDisk(StreamManifest stream, DiskInfo disk) {
        List<ShardId> held = new ArrayList<>();
        for (int chunk = 0; chunk < stream.chunkCount(); chunk++) {
            for (int index = 0; index < 14; index++) {
                ShardId id = new ShardId(new ChunkId(stream.stream(), chunk), index);
                if (cluster.holds(disk.id(), id)) {
                    held.add(id);
                }
            }
        }
        return held;
    }

    @Test
    void readFailsWithFiveDisksDownUntilOneReturns() throws IOException {
        byte[] body = body(CHUNK + 5);
        StreamManifest stream = write(body, body.length);
        awaitAllShardsStored(stream);
        cluster.randomDisks(5).forEach(disk -> cluster.faults.put(disk.id(), Fault.DOWN));
        assertThatThrownBy(() -> read(List.of(stream), 0, body.length))
                .isInstanceOfSatisfying(
                        IngestException.class,
                        e -> assertThat(e.kind()).isEqualTo(IngestException.Kind.UNREADABLE))
                .hasMessageContaining("9 of 14 shards are readable, 10 are needed");
        cluster.faults.remove(cluster.faults.keySet().iterator().next());
        assertReadsBack(stream, body);
    }

    @Test
    void missingAndCorruptShardsAreReportedOnce() throws IOException {
        byte[] body = body(100_000);
        StreamManifest stream = write(body, body.length);
        awaitAllShardsStored(stream);
        ShardId missing = new ShardId(new ChunkId(stream.stream(), 0), 2);
        ShardId corrupt = new ShardId(new ChunkId(stream.stream(), 0), 5);
        cluster.lose(missing);
        cluster.failingChecksum.add(corrupt);
        assertReadsBack(stream, body);
        assertReadsBack(stream, body);
        await().atMost(Duration.ofSeconds(5)).until(() -> cluster.reports.size() >= 2);
        assertThat(cluster.reports).hasSize(2);
        assertThat(cluster.reports)
                .anyMatch(e -> e instanceof ShardMissing m && m.shard().equals(missing));
        assertThat(cluster.reports)
                .anyMatch(e ->
                        e instanceof ShardCorrupt c
                                && c.shard().equals(corrupt)
                                && c.reporter().equals("gateway"));
    }

    @Test
    void silentCorruptionIsLocatedAndMasked() throws IOException {
        byte[] body = body(CHUNK + 100_000);
        StreamManifest stream = write(body, body.length);
        awaitAllShardsStored(stream);
        ChunkId chunk = new ChunkId(stream.stream(), 0);
        cluster.flipSilently(new ShardId(chunk, 1));
        cluster.flipSilently(new ShardId(chunk, 7));
        cluster.flipSilently(new ShardId(chunk, 11));
        assertReadsBack(stream, body);
        await().atMost(Duration.ofSeconds(5)).until(() -> cluster.reports.size() >= 3);
        assertThat(cluster.reports)
                .allMatch(ShardCorrupt.class::isInstance)
                .extracting(e -> e.shard().index())
                .containsExactlyInAnyOrder(1, 7, 11);
    }

    @Test
    void unauthenticatedDataIsNeverReturned() throws IOException {
        byte[] body = body(100_000);
        StreamManifest stream = write(body, body.length);
        StreamManifest other = write(body(100_000), body.length);
        awaitAllShardsStored(stream); // a read would report a shard that is still being written
        var swapped =
                StreamManifest.uniform(
                        stream.stream(),
                        stream.chunkSizeBytes(),
                        stream.chunkCount(),
                        stream.lengthBytes(),
                        other.key());
        assertThatThrownBy(() -> read(List.of(swapped), 0, 10))
                .isInstanceOfSatisfying(
                        IngestException.class,
                        e -> assertThat(e.kind()).isEqualTo(IngestException.Kind.CORRUPT));
        assertThat(cluster.reports).isEmpty();
    }

    @Test
    void hedgesSlowShardReads() throws IOException {
        byte[] body = body(CHUNK);
        StreamManifest stream = write(body, body.length);
        awaitAllShardsStored(stream);
        cluster.randomDisks(3).forEach(disk -> cluster.faults.put(disk.id(), Fault.HANGS));
        assertReadsBack(stream, body);
    }

    @Test
    void slowDisksDoNotBlockWriteAndFinishLater() throws IOException {
        use(cluster, new IngestConfig(CONFIG.chunks(), 0, 64L << 20, 3, 2, 10_000, 20, 100));
        cluster.randomDisks(3).forEach(disk -> cluster.faults.put(disk.id(), Fault.HANGS));
        byte[] body = body(2 * CHUNK);
        StreamManifest stream = write(body, body.length);
        assertReadsBack(stream, body);
        cluster.resumeHungDisks();
        awaitAllShardsStored(stream);
    }

    @Test
    void hungDiskCannotExhaustMemory() throws IOException {
        DiskInfo hung = cluster.randomDisks(1).getFirst();
        cluster.faults.put(hung.id(), Fault.HANGS);
        use(
                cluster,
                new IngestConfig(
                        CONFIG.chunks(), 0, 16L << 20, 3, 2, 10_000, 20, 100, 60_000, 1_000));
        for (int i = 0; i < 20; i++) {
            write(body(CHUNK), CHUNK); // 20 chunks with parity are 28 MiB; the budget is 16 MiB
        }
        assertThat(path.freeBytes()).isGreaterThan(config.bytesInFlightMax() / 2);
    }

    @Test
    void shardsThatAWriteLeavesOutAreReported() throws IOException {
        List<DiskId> down = cluster.randomDisks(2).stream().map(DiskInfo::id).toList();
        down.forEach(disk -> cluster.faults.put(disk, Fault.DOWN));
        write(body(100_000), 100_000);
        await().atMost(Duration.ofSeconds(30)).until(() -> cluster.reports.size() >= 2);
        assertThat(List.copyOf(cluster.reports))
                .hasOnlyElementsOfType(ShardMissing.class)
                .extracting(event -> event.disk())
                .containsExactlyInAnyOrderElementsOf(down);
    }

    @Test
    void writeFailsWithoutQuorum() throws IOException {
        cluster.randomDisks(4).forEach(disk -> cluster.faults.put(disk.id(), Fault.DOWN));
        byte[] body = body(2 * CHUNK);
        assertThatThrownBy(() -> write(body, body.length))
                .isInstanceOfSatisfying(
                        IngestException.class,
                        e -> assertThat(e.kind()).isEqualTo(IngestException.Kind.TOO_FEW_DISKS))
                .hasMessage("11 of 14 shards must be stored, only 10 disks accepted one");
        cluster.faults.remove(cluster.faults.keySet().iterator().next());
        assertReadsBack(write(body, body.length), body);
    }

    @Test
    void aWriteToFullDisksNamesTheRemedyAndAbandonsItsStream() {
        cluster.randomDisks(4).forEach(disk -> cluster.faults.put(disk.id(), Fault.FULL));
        byte[] body = body(2 * CHUNK);
        assertThatThrownBy(() -> write(body, body.length))
                .isInstanceOfSatisfying(
                        IngestException.class,
                        e -> assertThat(e.kind()).isEqualTo(IngestException.Kind.STORAGE_FULL))
                .hasMessageContainingAll("disks are full", "cyxcloud trim-history");
        assertThat(List.copyOf(cluster.placements))
                .hasAtLeastOneElementOfType(StreamAbandoned.class);
    }

    @Test
    void unreachableQuorumFailsBeforeBodyIsRead() {
        cluster.randomDisks(4).forEach(disk -> cluster.faults.put(disk.id(), Fault.KNOWN_DOWN));
        BodySource untouched =
                into -> {
                    throw new AssertionError("the body was read");
                };
        StreamId stream = new StreamId(UUID.randomUUID());
        assertThatThrownBy(() -> path.writer().write(stream, StorageClass.STANDARD, untouched, 5))
                .isInstanceOf(IngestException.class)
                .hasMessage("11 of 14 shards must be stored, only 10 disks can accept one");
        assertThatThrownBy(() -> path.writer().requireWritable(StorageClass.STANDARD))
                .isInstanceOf(IngestException.class);
        assertThat(cluster.placements).isEmpty();
    }

    @Test
    void failedPushesAreRedirectedToAlternatesAndLogged() throws IOException {
        cluster.close();
        use(new SimulatedCluster(18, random), CONFIG);
        List<DiskInfo> faultyDisks = cluster.disks.subList(3, 7);
        cluster.faults.put(faultyDisks.get(0).id(), Fault.DOWN);
        cluster.faults.put(faultyDisks.get(1).id(), Fault.KNOWN_DOWN);
        cluster.faults.put(faultyDisks.get(2).id(), Fault.DOWN);
        cluster.faults.put(faultyDisks.get(3).id(), Fault.DOWN);
        byte[] body = body(1000);
        StreamManifest stream = write(body, body.length);
        awaitAllShardsStored(stream);
        await().atMost(Duration.ofSeconds(10)).until(() -> cluster.placements.size() == 1 + 4);
        assertThat(cluster.placements)
                .filteredOn(ShardRedirected.class::isInstance)
                .hasSize(4)
                .extracting(e -> ((ShardRedirected) e).to().value())
                .containsExactlyInAnyOrder("n14", "n15", "n16", "n17");
        assertReadsBack(stream, body);
    }

    @Test
    void alternatesRespectDatacenterLimit() throws IOException {
        cluster.close();
        use(new SimulatedCluster(22, random), CONFIG); // disk n is in datacenter n % 4
        for (int down : new int[] {0, 1, 5, 16, 17}) {
            cluster.faults.put(cluster.disks.get(down).id(), Fault.DOWN);
        }
        StreamManifest stream = write(body(1000), 1000);
        awaitAllShardsStored(stream);
        Map<String, Integer> counts = new TreeMap<>();
        cluster.disks.forEach(disk ->
                counts.merge(
                        disk.location().datacenter(),
                        shardsOnDisk(stream, disk).size(),
                        Integer::sum));
        assertThat(counts.values()).allMatch(count -> count <= 4);
    }

    @Test
    void writeFailsIfPlacementIsNotAppended() {
        cluster.logUnavailable = true;
        assertThatThrownBy(() -> write(body(1000), 1000))
                .isInstanceOf(LogUnavailableException.class);
    }

    @Test
    void rejectsBodiesThatDifferFromDeclaredLength() {
        for (int size : new int[] {0, 1, 70_000, CHUNK}) {
            assertThatThrownBy(() -> write(body(size), size + 1)).isInstanceOf(EOFException.class);
            assertThatThrownBy(() -> write(body(size + 1), size))
                    .isInstanceOf(ProtocolException.class);
        }
        int[] calls = {0};
        BodySource failingSource =
                into -> {
                    if (calls[0]++ == 100) {
                        throw new IOException("the client is gone");
                    }
                    into.put((byte) 1);
                    return 1;
                };
        StreamId stream = new StreamId(UUID.randomUUID());
        assertThatThrownBy(() ->
                        path.writer().write(stream, StorageClass.STANDARD, failingSource, 1000))
                .hasMessage("the client is gone");
    }

    @Test
    void failingSinkEndsRead() throws IOException {
        byte[] body = body(5 * CHUNK);
        StreamManifest stream = write(body, body.length);
        BodySink failingSink =
                bytes -> {
                    bytes.release();
                    throw new IOException("the client is gone");
                };
        assertThatThrownBy(() -> path.reader().read(List.of(stream), 0, body.length, failingSink))
                .hasMessage("the client is gone");
    }

    @Test
    void rejectsStreamsWhenMemoryBudgetIsExhausted() throws IOException {
        // All disks hang, so each write holds its chunks until the disks resume.
        cluster.disks.forEach(disk -> cluster.faults.put(disk.id(), Fault.HANGS));
        List<Thread> writers = new ArrayList<>();
        List<Throwable> rejected = java.util.Collections.synchronizedList(new ArrayList<>());
        byte[] body = body(3 * CHUNK);
        for (int i = 0; i < 5; i++) {
            writers.add(
                    Thread.ofVirtual()
                            .start(() -> {
                                try {
                                    write(body, body.length);
                                } catch (IngestException | IOException e) {
                                    rejected.add(e);
                                }
                            }));
        }
        await().atMost(Duration.ofSeconds(10)).until(() -> !rejected.isEmpty());
        assertThat(rejected.getFirst())
                .isInstanceOfSatisfying(
                        IngestException.class,
                        e -> assertThat(e.kind()).isEqualTo(IngestException.Kind.OVERLOADED));
        cluster.resumeHungDisks();
        for (Thread writer : writers) {
            assertThat(joined(writer)).isTrue();
        }
    }

    private static boolean joined(Thread thread) {
        try {
            return thread.join(Duration.ofSeconds(10));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void rebuildsLostShardAndSkipsIntactShard() throws IOException {
        byte[] body = body(CHUNK + 1);
        StreamManifest stream = write(body, body.length);
        awaitAllShardsStored(stream);
        ShardRebuilder rebuilder = DataPath.rebuilder(CONFIG, cluster, cluster, cluster, "repair");
        for (int index : new int[] {0, 9, 13}) {
            ShardId shard = new ShardId(new ChunkId(stream.stream(), 0), index);
            DiskInfo disk = cluster.disks.get(index);
            cluster.lose(shard);
            ChunkLocation location = cluster.locate(stream.stream(), 0, 1).getFirst();
            Map<Integer, DiskInfo> target = Map.of(index, disk);
            assertThat(rebuilder.rebuild(location, target).get(index)).isInstanceOf(Rebuilt.class);
            assertThat(rebuilder.rebuild(location, target).get(index)).isInstanceOf(Intact.class);
        }
        // With the parity shards lost too, the read depends on the rebuilt shards.
        for (int index : new int[] {10, 11, 12}) {
            cluster.lose(new ShardId(new ChunkId(stream.stream(), 0), index));
        }
        assertReadsBack(stream, body);
    }

    @Test
    void copiesIntactShardAndReconstructsCorruptShard() throws IOException {
        byte[] body = body(CHUNK);
        StreamManifest stream = write(body, body.length);
        awaitAllShardsStored(stream);
        ChunkId chunk = new ChunkId(stream.stream(), 0);
        ChunkLocation location = cluster.locate(stream.stream(), 0, 1).getFirst();
        DiskInfo target = cluster.disks.get(0);
        ShardRebuilder rebuilder = DataPath.rebuilder(CONFIG, cluster, cluster, cluster, "repair");
        int requests = cluster.requests.get();
        assertThat(rebuilder.rebuild(location, Map.of(3, target)).get(3))
                .isInstanceOf(Rebuilt.class);
        int requestsPerCopy = 4;
        assertThat(cluster.requests.get() - requests).isEqualTo(requestsPerCopy);
        assertThat(cluster.holds(target.id(), new ShardId(chunk, 3))).isTrue();

        cluster.flipSilently(new ShardId(chunk, 5)); // the shard no longer matches its hash
        assertThat(rebuilder.rebuild(location, Map.of(5, target)).get(5))
                .isInstanceOf(Rebuilt.class);
        assertThat(cluster.holds(target.id(), new ShardId(chunk, 5))).isTrue();
        assertThat(rebuilder.rebuild(location, Map.of(5, target)).get(5))
                .isInstanceOf(Intact.class);
    }

    @Test
    void rebuildForUnavailableTargetReadsNoSources() throws IOException {
        byte[] body = body(1000);
        StreamManifest stream = write(body, body.length);
        awaitAllShardsStored(stream);
        cluster.faults.put(cluster.disks.get(3).id(), Fault.DOWN);
        int requests = cluster.requests.get();
        ShardRebuilder rebuilder = DataPath.rebuilder(CONFIG, cluster, cluster, cluster, "repair");
        ChunkLocation location = cluster.locate(stream.stream(), 0, 1).getFirst();
        assertThat(rebuilder.rebuild(location, Map.of(3, cluster.disks.get(3))).get(3))
                .isInstanceOf(Failed.class);
        assertThat(cluster.requests.get()).isEqualTo(requests + 1);
    }

    @Test
    void rebuiltShardWithWrongHashIsNotStored() throws IOException {
        byte[] body = body(100_000);
        StreamManifest stream = write(body, body.length);
        awaitAllShardsStored(stream);
        ChunkId chunk = new ChunkId(stream.stream(), 0);
        for (int index = 0; index < 3; index++) {
            // ten sources remain, and one of them is corrupt
            cluster.lose(new ShardId(chunk, index));
        }
        cluster.flipSilently(new ShardId(chunk, 3));
        cluster.failingChecksum.add(new ShardId(chunk, 5));
        ChunkLocation location = cluster.locate(stream.stream(), 0, 1).getFirst();
        DiskId holder =
                location.shards().stream()
                        .filter(shard -> shard.index() == 5)
                        .findFirst()
                        .orElseThrow()
                        .disk();
        ShardRebuilder rebuilder = DataPath.rebuilder(CONFIG, cluster, cluster, cluster, "repair");
        assertThat(rebuilder.rebuild(location, Map.of(5, cluster.disk(holder).orElseThrow())))
                .extractingByKey(5)
                .isInstanceOf(Outcome.HashMismatch.class);
    }

    @Test
    void shardsLostTogetherShareSourceReads() throws IOException {
        byte[] body = body(CHUNK);
        StreamManifest stream = write(body, body.length);
        awaitAllShardsStored(stream);
        ChunkId chunk = new ChunkId(stream.stream(), 0);
        Map<Integer, DiskInfo> targets = new TreeMap<>();
        for (int index : new int[] {1, 5, 11, 12}) {
            cluster.lose(new ShardId(chunk, index));
            targets.put(index, cluster.disks.get(index));
        }
        ChunkLocation location = cluster.locate(stream.stream(), 0, 1).getFirst();
        cluster.faults.put(cluster.disks.get(12).id(), Fault.DOWN);
        int requests = cluster.requests.get();
        ShardRebuilder rebuilder = DataPath.rebuilder(CONFIG, cluster, cluster, cluster, "repair");
        Map<Integer, Outcome> outcomes = rebuilder.rebuild(location, targets);
        assertThat(outcomes).containsOnlyKeys(1, 5, 11, 12);
        assertThat(outcomes.get(12)).isInstanceOf(Failed.class);
        assertThat(outcomes.values()).filteredOn(Rebuilt.class::isInstance).hasSize(3);
        int targetStats = 4;
        int pushed = 3;
        assertThat(cluster.requests.get() - requests)
                .isEqualTo(targetStats + location.scheme().dataShards() + pushed);
        assertReadsBack(stream, body);
    }
}
