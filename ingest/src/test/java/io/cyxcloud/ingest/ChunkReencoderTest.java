package io.cyxcloud.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.StreamSlice;
import io.cyxcloud.ingest.api.BodySink;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.api.StreamCopier;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.ingest.core.ChunkSizing;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.ClientKey;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyChoice;
import io.cyxcloud.ingest.rebuild.ChunkReencoder;
import io.cyxcloud.testkit.Seeds;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that every reader works on re-encoded and copied chunks after the old shards are gone. */
class ChunkReencoderTest {
    private static final int MIB = 1 << 20;
    private static final long MEMORY = 32L * MIB;
    private static final int NEVER_MS = 600_000;
    private static final IngestConfig CONFIG =
            new IngestConfig(
                    new ChunkSizing.Fixed(2 * MIB),
                    0,
                    MEMORY,
                    2,
                    2,
                    NEVER_MS,
                    NEVER_MS,
                    NEVER_MS,
                    NEVER_MS,
                    NEVER_MS);
    private static final StreamOrigin ORIGIN = StreamOrigin.of("b", "k", ObjectAttributes.DEFAULT);
    private static final List<RedundancyScheme> SCHEMES =
            List.of(
                    new RedundancyScheme(1, 0, 1, 1),
                    new RedundancyScheme(3, 3, 4, 4),
                    new RedundancyScheme(7, 2, 8, 8));

    @TempDir private Path directory;
    private final Random random = new Random(Seeds.next());
    private final SimulatedCluster cluster =
            new SimulatedCluster(14, new Random(random.nextLong()));
    private final ChunkReencoder reencoder =
            new ChunkReencoder(CONFIG, cluster, cluster, cluster, "repair");
    private DataPath path;

    @BeforeEach
    void open() throws IOException {
        var keys = FileKeyProvider.open(directory.resolve("kek"));
        path = new DataPath(CONFIG, cluster, cluster, keys, cluster, "gateway");
    }

    @AfterEach
    void releasesAllMemory() {
        try (cluster) {
            await().pollInterval(Duration.ofMillis(5))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> path.freeBytes() == MEMORY && path.usedBytes() == 0);
        }
    }

    @Test
    void streamsKeepTheirBytesAndLabels() throws IOException {
        for (int size : new int[] {1, 2 * MIB + random.nextInt(1, 100_000)}) {
            byte[] body = bytes(size);
            StreamManifest labelled = write(path.writer().withOrigin(ORIGIN), body);
            StreamManifest plain = write(path.writer(), body);
            var label = path.labels().read(chunks(labelled.stream()).getLast()).orElseThrow();
            for (RedundancyScheme scheme : SCHEMES) {
                reencode(labelled.stream(), false, scheme);
                reencode(plain.stream(), false, scheme);
                assertThat(read(labelled, () -> {})).isEqualTo(body);
                assertThat(read(plain, () -> {})).isEqualTo(body);
                assertThat(path.labels().read(chunks(labelled.stream()).getLast())).contains(label);
            }
        }
    }

    @Test
    void aPackKeepsItsEntriesAndIndex() throws IOException {
        byte[] body = bytes(random.nextInt(200_000, 250_000));
        Packed entry =
                Objects.requireNonNull(
                        path.packedBodies()
                                .withOrigin(ORIGIN)
                                .tryStore(StorageClass.STANDARD, source(body), body.length));
        awaitAllShards(entry.pack());
        var index = path.packs().index(chunks(entry.pack()).getFirst()).orElseThrow();
        for (RedundancyScheme scheme : SCHEMES) {
            reencode(entry.pack(), true, scheme);
            ChunkLocation location = chunks(entry.pack()).getFirst();
            assertThat(path.packs().index(location)).contains(index);
            assertThat(path.packs().ciphertexts(location, List.of(entry))).hasSize(1);
            cluster.locateCount.set(0);
            for (int i = 0; i < 2; i++) {
                var out = new ByteArrayOutputStream();
                path.packedBodies().read(entry, 0, body.length, sink(out, () -> {}));
                assertThat(out.toByteArray()).isEqualTo(body);
            }
            assertThat(cluster.locateCount).as("the new location is remembered").hasValue(1);
        }
    }

    @Test
    void aReadContinuesInTheNewGeneration() throws IOException {
        byte[] body = bytes(10 * MIB);
        StreamManifest stream = write(path.writer(), body);
        List<ChunkLocation> old = copy(stream.stream(), false, SCHEMES.get(1));

        assertThat(read(stream, () -> switchFrom(old))).isEqualTo(body);
    }

    @Test
    void lostAndSilentlyCorruptShardsAreNotCopied() throws IOException {
        byte[] body = bytes(MIB);
        StreamManifest stream = write(path.writer(), body);
        ChunkId chunk = new ChunkId(stream.stream(), 0);
        cluster.lose(new ShardId(chunk, 1));
        cluster.flipSilently(new ShardId(chunk, 4));

        reencode(stream.stream(), false, SCHEMES.getFirst());

        assertThat(read(stream, () -> {})).isEqualTo(body);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> cluster.reports.stream().anyMatch(ShardCorrupt.class::isInstance));
    }

    @Test
    void aShardWhoseHashCannotBeCheckedIsNotCopied() throws IOException {
        byte[] body = bytes(MIB);
        StreamManifest stream = write(path.writer(), body);
        ShardId shard = new ShardId(new ChunkId(stream.stream(), 0), 4);
        cluster.flipSilently(shard);
        cluster.failingStats.add(shard);

        reencode(stream.stream(), false, SCHEMES.getFirst());

        assertThat(read(stream, () -> {})).isEqualTo(body);
    }

    @Test
    void anUnreadableChunkIsNotPlacedAgain() throws IOException {
        StreamManifest stream = write(path.writer(), bytes(MIB));
        for (int index = 0; index < 5; index++) {
            cluster.flipSilently(new ShardId(new ChunkId(stream.stream(), 0), index));
        }

        assertThatThrownBy(() -> copy(stream.stream(), false, SCHEMES.getFirst()))
                .isInstanceOf(IngestException.class);
        assertThat(cluster.placements).allMatch(event -> event.chunk().generation() == 0);
    }

    @Test
    void aCopyToAnotherClassNeedsNoKeyAndHasItsOwnLabels() throws IOException {
        KeyChoice customer = _ -> new ClientKey(new byte[32]);
        List<byte[]> parts =
                List.of(bytes(2 * MIB + random.nextInt(1, 100_000)), bytes(1), bytes(0));
        List<StreamManifest> streams = new ArrayList<>();
        for (byte[] part : parts) {
            streams.add(write(path.writer().with(customer).withOrigin(ORIGIN), part));
        }
        cluster.flipSilently(new ShardId(new ChunkId(streams.getFirst().stream(), 0), 4));
        assertThat(path.copier().isStoredAs(new Streamed(streams), StorageClass.COMPACT)).isFalse();

        Streamed copy =
                path.copier().copy(new Streamed(streams), StorageClass.COMPACT, ORIGIN, 7, _ -> {});

        streams.forEach(stream -> switchFrom(chunks(stream.stream())));
        assertThat(path.copier().isStoredAs(copy, StorageClass.COMPACT)).isTrue();
        var out = new ByteArrayOutputStream();
        path.reader()
                .with(customer)
                .read(copy.streams(), 0, copy.lengthBytes(), sink(out, () -> {}));
        var expected = new ByteArrayOutputStream();
        parts.forEach(expected::writeBytes);
        assertThat(out.toByteArray()).isEqualTo(expected.toByteArray());
        StreamManifest first = copy.streams().getFirst();
        var last = path.labels().read(chunks(first.stream()).getLast()).orElseThrow();
        assertThat(last.last()).isTrue();
        assertThat(last.label().manifest(first.stream(), 1, last.plainBytes()))
                .isEqualTo(first.withLease(0));
        assertThat(last.label().copiedCount()).isEqualTo(2);
        assertThat(last.label().atMs()).isEqualTo(7);
    }

    @Test
    void theSlicesOfAStreamShareOneCopy() throws IOException {
        byte[] body = bytes(100_000);
        StreamManifest stream = write(path.writer(), body);
        var slices =
                new Streamed(
                        List.of(
                                stream.withSlice(new StreamSlice(1, 0, 0, 70_000, false)),
                                stream.withSlice(new StreamSlice(2, 0, 70_000, 30_000, false))));

        Streamed copy = path.copier().copy(slices, StorageClass.COMPACT, ORIGIN, 7, _ -> {});

        assertThat(copy.partLengths()).isEqualTo(slices.partLengths());
        assertThat(copy.streams())
                .extracting(StreamManifest::stream)
                .containsOnly(copy.firstStream());
        var out = new ByteArrayOutputStream();
        path.reader().read(copy.streams(), 0, body.length, sink(out, () -> {}));
        assertThat(out.toByteArray()).isEqualTo(body);
    }

    @Test
    void anInterruptedCopyIsAbandonedAndLeavesItsSourceIntact() throws IOException {
        byte[] body = bytes(3 * MIB);
        StreamManifest stream = write(path.writer(), body);
        StreamCopier.Progress dies =
                _ -> {
                    throw new InterruptedIOException();
                };

        assertThatThrownBy(() ->
                        path.copier()
                                .copy(
                                        new Streamed(List.of(stream)),
                                        StorageClass.COMPACT,
                                        ORIGIN,
                                        7,
                                        dies))
                .isInstanceOf(InterruptedIOException.class);

        assertThat(List.copyOf(cluster.placements))
                .filteredOn(StreamAbandoned.class::isInstance)
                .singleElement()
                .matches(event -> !event.chunk().stream().equals(stream.stream()));
        assertThat(read(stream, () -> {})).isEqualTo(body);
    }

    private void reencode(StreamId stream, boolean pack, RedundancyScheme scheme)
            throws IOException {
        switchFrom(copy(stream, pack, scheme));
        awaitAllShards(stream);
        assertThat(chunks(stream)).isNotEmpty().allMatch(chunk -> chunk.scheme().equals(scheme));
    }

    /** Writes the next generation, and returns the chunks of the current one. */
    private List<ChunkLocation> copy(StreamId stream, boolean pack, RedundancyScheme scheme)
            throws IOException {
        List<ChunkLocation> old = chunks(stream);
        for (ChunkLocation from : old) {
            ChunkId to = ChunkId.of(stream, from.chunk().generation() + 1, from.chunk().position());
            reencoder.copy(from, pack, to, StorageClass.STANDARD.withScheme(scheme));
        }
        return old;
    }

    private void switchFrom(List<ChunkLocation> old) {
        for (ChunkLocation at : old) {
            cluster.generations.put(at.chunk().stream(), at.chunk().generation() + 1);
            at.shards().forEach(shard -> cluster.lose(new ShardId(at.chunk(), shard.index())));
        }
    }

    private List<ChunkLocation> chunks(StreamId stream) {
        return cluster.locate(stream, 0, 100);
    }

    private void awaitAllShards(StreamId stream) {
        await().pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofMinutes(1))
                .until(() ->
                        chunks(stream).stream()
                                .allMatch(at ->
                                        at.health().availableCount() == at.scheme().totalShards()));
    }

    private StreamManifest write(StreamWriter writer, byte[] body) throws IOException {
        StreamId stream = new StreamId(UUID.randomUUID());
        StreamManifest written =
                writer.write(stream, StorageClass.STANDARD, source(body), body.length);
        awaitAllShards(stream);
        return written;
    }

    private byte[] read(StreamManifest stream, Runnable onBytes) throws IOException {
        var out = new ByteArrayOutputStream();
        path.reader().read(List.of(stream), 0, stream.lengthBytes(), sink(out, onBytes));
        return out.toByteArray();
    }

    private static BodySink sink(ByteArrayOutputStream out, Runnable onBytes) {
        return bytes -> {
            out.writeBytes(ByteBufUtil.getBytes(bytes));
            bytes.release();
            onBytes.run();
        };
    }

    private static BodySource source(byte[] body) {
        ByteBuffer rest = ByteBuffer.wrap(body);
        return into -> {
            int count = Math.min(rest.remaining(), into.remaining());
            into.put(rest.slice(rest.position(), count));
            rest.position(rest.position() + count);
            return count == 0 ? -1 : count;
        };
    }

    private byte[] bytes(int size) {
        byte[] body = new byte[size];
        random.nextBytes(body);
        return body;
    }
}
