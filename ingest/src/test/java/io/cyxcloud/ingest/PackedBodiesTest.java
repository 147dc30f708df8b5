package io.cyxcloud.ingest;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.core.ChunkSizing;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.ClientKey;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyFile;
import io.cyxcloud.ingest.keys.KeySet;
import io.cyxcloud.ingest.pack.PackEntry;
import io.cyxcloud.ingest.pack.PackStore;
import io.cyxcloud.ingest.pack.PackedBodies;
import io.cyxcloud.testkit.Seeds;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests writes, reads and moves of packed bodies against simulated disks. */
class PackedBodiesTest {
    private static final long BUDGET_BYTES = 16L << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Never hedges, so that the request counts are exact. */
    private static final IngestConfig CONFIG =
            new IngestConfig(
                    new ChunkSizing.Fixed(1 << 20),
                    16 << 10,
                    BUDGET_BYTES,
                    3,
                    2,
                    60_000,
                    60_000,
                    60_000);

    private static final StreamOrigin ORIGIN =
            StreamOrigin.of("bucket", "key", ObjectAttributes.DEFAULT);

    @TempDir private Path directory;
    private final Random random = new Random(Seeds.next());
    private final SimulatedCluster cluster =
            new SimulatedCluster(14, new Random(random.nextLong()));
    private DataPath path;
    private PackedBodies bodies;

    @BeforeEach
    void open() throws IOException {
        var keys = FileKeyProvider.open(directory.resolve("kek"));
        path = new DataPath(CONFIG, cluster, cluster, keys, cluster, "gateway");
        bodies = path.packedBodies().withOrigin(ORIGIN);
    }

    @AfterEach
    void releasesAllMemory() {
        try (cluster) {
            await().atMost(TIMEOUT).until(() -> path.freeBytes() == BUDGET_BYTES);
        }
    }

    @Test
    void readsEveryRangeWithoutALocationQuery() throws IOException {
        for (int size : new int[] {1, 65_535, 65_536, 65_537, 300_000, 1 << 20}) {
            byte[] content = bytes(size);
            Packed body = store(bodies, content);
            assertThat(read(bodies, body, 0, size)).isEqualTo(content);
            for (int i = 0; i < 5; i++) {
                int from = random.nextInt(size);
                int to = random.nextInt(from + 1, size + 1);
                assertThat(read(bodies, body, from, to - from))
                        .isEqualTo(Arrays.copyOfRange(content, from, to));
            }
        }
        assertThat(cluster.locateCount).hasValue(0);
    }

    @Test
    void thePackerMovesWholeShards() throws IOException {
        Packed body = store(bodies, bytes(100_000));
        PackLabel label = path.packs().index(location(body)).orElseThrow().labels().getFirst();
        byte[] ciphertext = path.packs().ciphertexts(location(body), List.of(body)).getFirst();
        List<PackEntry> entries =
                Collections.nCopies(40, new PackEntry(label, Unpooled.wrappedBuffer(ciphertext)));
        int requestsBefore = cluster.requests.get();

        try (var background = new SimulatedCluster(cluster.disks, random)) {
            var keys = FileKeyProvider.open(directory.resolve("kek"));
            var own = new DataPath(CONFIG, cluster, background, keys, cluster, "worker");
            PackStore packs = own.packs();
            List<Packed> packed = packs.write(StorageClass.STANDARD, entries);
            await().atMost(TIMEOUT).until(() -> own.freeBytes() == BUDGET_BYTES);
            assertThat(background.requests).hasValue(14);

            ChunkLocation pack = location(packed.getFirst());
            assertThat(packs.ciphertexts(pack, packed)).hasSize(40);
            assertThat(background.readSizes).hasSize(10).containsOnly(pack.shardSizeBytes());
        }
        assertThat(cluster.requests).hasValue(requestsBefore);
    }

    @Test
    void aWrongPredictionCostsOneQueryAndReportsNothing() throws IOException {
        byte[] content = bytes(20_000);
        Packed body = store(bodies, content);
        cluster.mispredicts = true;

        assertThat(read(bodies, body, 0, content.length)).isEqualTo(content);
        assertThat(read(bodies, body, 0, content.length)).isEqualTo(content);

        assertThat(cluster.locateCount).hasValue(1);
        assertThat(cluster.reports).isEmpty();
    }

    @Test
    void lostAndSilentlyCorruptShardsAreNeitherServedNorCopied() throws IOException {
        byte[] content = bytes(200_000);
        Packed body = store(bodies, content);
        byte[] intact = path.packs().ciphertexts(location(body), List.of(body)).getFirst();
        cluster.lose(shard(body, 1));
        cluster.flipSilently(shard(body, 4));

        assertThat(read(bodies, body, 0, content.length)).isEqualTo(content);
        assertThat(path.packs().ciphertexts(location(body), List.of(body))).containsExactly(intact);
    }

    @Test
    void aPackIsVerifiedAndCopiedAfterTheKeyOfItsIndexWasDestroyed() throws IOException {
        Packed body = store(bodies, bytes(200_000));
        byte[] intact = path.packs().ciphertexts(location(body), List.of(body)).getFirst();
        Path file = directory.resolve("kek");
        KeyFile.change(
                file, null, keys -> keys.rotate(KeySet.MASTER, 0).destroy(body.key().kekId(), 0));
        var later =
                new DataPath(
                        CONFIG, cluster, cluster, FileKeyProvider.open(file), cluster, "gateway");
        cluster.flipSilently(shard(body, 4));

        assertThat(later.packs().ciphertexts(location(body), List.of(body)))
                .containsExactly(intact);
    }

    @Test
    void inlineAndPackedCiphertextMovesWithoutItsKey() throws IOException {
        ClientKey client = new ClientKey(bytes(ClientKey.KEY_BYTES));
        PackedBodies keyed = bodies.with(_ -> client);
        byte[] small = bytes(4096);
        byte[] large = bytes(150_000);
        ObjectBody.Inline inline = path.inlineBodies().with(_ -> client).encrypt(small);
        Packed first = store(keyed, large);
        byte[] moved = path.packs().ciphertexts(location(first), List.of(first)).getFirst();
        PackLabel largeLabel = new PackLabel(ORIGIN, first.key(), large.length, 1);
        PackLabel smallLabel = new PackLabel(null, inline.key(), small.length, 2);

        List<Packed> merged =
                write(
                        new PackEntry(largeLabel, Unpooled.wrappedBuffer(moved)),
                        new PackEntry(
                                smallLabel, Unpooled.wrappedBuffer(inline.ciphertext().toArray())));

        assertThat(read(keyed, merged.get(0), 0, large.length)).isEqualTo(large);
        int requestsBefore = cluster.requests.get();
        assertThat(read(keyed, merged.get(1), 0, small.length)).isEqualTo(small);
        assertThat(cluster.requests.get() - requestsBefore).isBetween(1, 2);
        assertThat(path.packs().index(location(merged.get(0))).orElseThrow().labels())
                .containsExactly(largeLabel, smallLabel);
        assertThatThrownBy(() -> read(bodies, merged.get(1), 0, 1))
                .isInstanceOf(IngestException.class);
    }

    @Test
    void rejectsABodyOfAnotherLength() {
        assertThatThrownBy(() -> bodies.tryStore(StorageClass.STANDARD, source(bytes(9)), 10))
                .isInstanceOf(EOFException.class);
        assertThatThrownBy(() -> bodies.tryStore(StorageClass.STANDARD, source(bytes(11)), 10))
                .isInstanceOf(ProtocolException.class);
        assertThat(cluster.placements).isEmpty();
    }

    @Test
    void stalledClientsBlockNoPackAndHoldAQuarterOfTheBudget() throws Exception {
        CountDownLatch reading = new CountDownLatch(3);
        CompletableFuture<Integer> end = new CompletableFuture<>();
        BodySource stalled =
                _ -> {
                    reading.countDown();
                    return end.join();
                };
        List<Future<@Nullable Packed>> uploads = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                for (int i = 0; i < 3; i++) {
                    uploads.add(
                            threads.<@Nullable Packed>submit(() ->
                                    bodies.tryStore(StorageClass.STANDARD, stalled, 1 << 20)));
                }
                await().atMost(TIMEOUT).until(() -> reading.getCount() == 0);
                assertThat(bodies.tryStore(StorageClass.STANDARD, stalled, 1 << 20)).isNull();
                assertThat(store(bodies, bytes(50_000)).shape().entryCount()).isEqualTo(1);
            } finally {
                end.complete(-1);
            }
        }
        assertThat(uploads).allMatch(upload -> upload.exceptionNow() instanceof EOFException);
    }

    private List<Packed> write(PackEntry... entries) throws IOException {
        List<Packed> written = path.packs().write(StorageClass.STANDARD, List.of(entries));
        awaitAllShards(written.getFirst());
        return written;
    }

    private Packed store(PackedBodies with, byte[] content) throws IOException {
        Packed body =
                requireNonNull(
                        with.tryStore(StorageClass.STANDARD, source(content), content.length));
        awaitAllShards(body);
        return body;
    }

    private void awaitAllShards(Packed body) {
        for (int i = 0; i < cluster.disks.size(); i++) {
            int index = i;
            await().atMost(TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .until(() -> cluster.holds(cluster.disks.get(index).id(), shard(body, index)));
        }
    }

    private ChunkLocation location(Packed body) {
        return cluster.locate(body.pack(), 0, 1).getFirst();
    }

    private static ShardId shard(Packed body, int index) {
        return new ShardId(new ChunkId(body.pack(), 0), index);
    }

    private static byte[] read(PackedBodies with, Packed body, int offset, int length)
            throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        with.read(
                body,
                offset,
                length,
                part -> {
                    part.readBytes(out, part.readableBytes());
                    part.release();
                });
        return out.toByteArray();
    }

    private static BodySource source(byte[] content) {
        ByteBuffer rest = ByteBuffer.wrap(content);
        return into -> {
            int count = Math.min(Math.min(rest.remaining(), into.remaining()), 10_000);
            into.put(content, rest.position(), count);
            rest.position(rest.position() + count);
            return count == 0 ? -1 : count;
        };
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }
}
