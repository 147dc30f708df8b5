package io.cyxcloud.e2e.capacity;

import static io.cyxcloud.testkit.cluster.TestBucketClient.content;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;

/**
 * Tests packs while the background packer runs. The cases share one cluster, which the last stops.
 */
@Tag("faults")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // start() sets the fields
class PackingIT {
    private static final String BUCKET = "packed";
    private static final int[] SIZES = {4 << 10, 17 << 10, 64 << 10, 300 << 10, 1 << 20};
    private static final int BYTES_PER_SIZE = 4 << 20;
    private static final int PAGE_BYTES = 4096;
    private static final int RECORD_HEADER_BYTES_MAX = 256;
    private static final byte[] CUSTOMER_KEY = content("customer", 32);

    /** The keys of the first case that still exist, smallest objects first. */
    private final List<String> stored = new ArrayList<>();

    private MachineCluster cluster;
    private TestBucketClient objects;
    private S3AsyncClient s3;
    private ProcessContext context;
    private Metadata metadata;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        cluster =
                MachineCluster.start(
                        data,
                        14,
                        "ingest.packAfter=1s",
                        "ingest.packEvery=500ms",
                        "history.window=2s",
                        "repair.grace=1s");
        objects = new TestBucketClient(cluster, BUCKET, 4);
        s3 = objects.client();
        objects.createBucket();
        CyxConfig config = cluster.configuration(PeerRole.OPERATOR).load();
        context = ProcessContext.connect(config, false, _ -> {});
        metadata = context.metadata(config);
    }

    @AfterAll
    void stop() throws IOException {
        objects.close();
        context.close();
        cluster.close();
    }

    @Test
    @Order(1)
    void everySizeTakesAtMostOnePointSixTimesItsBytes() throws Exception {
        List<String> keys = new ArrayList<>();
        for (int size : SIZES) {
            keys.addAll(keys(size));
        }
        inParallel(keys, key -> objects.put(key, size(key)));
        stored.addAll(keys);

        await("all sizes to be packed tightly").untilAsserted(() -> assertOverhead(keys));

        inParallel(
                IntStream.range(0, keys.size())
                        .filter(i -> i % 10 == 0 || size(keys.get(i)) > 64 << 10)
                        .mapToObj(keys::get)
                        .toList(),
                this::assertIntact);
    }

    /** Divides the disk space of each pack among its objects by their size. */
    private void assertOverhead(List<String> keys) {
        List<Packed> bodies = keys.stream().map(key -> packed(BUCKET, key)).toList();
        Map<StreamId, Long> liveBytes = new HashMap<>();
        bodies.forEach(body -> liveBytes.merge(body.pack(), body.lengthBytes(), Long::sum));
        for (int size : SIZES) {
            double overhead =
                    bodies.stream()
                            .filter(body -> body.lengthBytes() == size)
                            .mapToDouble(body ->
                                    diskBytes(body.shape())
                                            / liveBytes.getOrDefault(body.pack(), 0L))
                            .average()
                            .orElseThrow();
            assertThat(overhead).as("objects of %d bytes", size).isBetween(1.4, 1.6);
        }
    }

    private static double diskBytes(PackShape shape) {
        int pages = Math.ceilDiv(shape.shardSizeBytes() + RECORD_HEADER_BYTES_MAX, PAGE_BYTES);
        return (double) pages * PAGE_BYTES * shape.scheme().totalShards();
    }

    @Test
    @Order(2)
    void garbageIsCompactedAndAPurgeDestroysItsPack() throws Exception {
        List<List<String>> packs =
                await("two packs that need no merge")
                        .until(this::keysOfSharedLargePacks, found -> found.size() >= 2);
        List<String> sparse = packs.get(0);
        List<String> purged = packs.get(1);
        StreamId sparsePack = packed(BUCKET, sparse.getFirst()).pack();
        StreamId purgedPack = packed(BUCKET, purged.getFirst()).pack();

        inParallel(sparse.subList(1, sparse.size()), objects::delete);
        stored.removeAll(sparse.subList(1, sparse.size()));
        Commands.output("object", "purge", BUCKET, purged.getFirst(), "--yes", cluster.option());
        stored.remove(purged.getFirst());

        await("one pack to be compacted and the other to be deleted")
                .untilAsserted(() -> {
                    assertIntact(sparse.getFirst());
                    assertIntact(purged.getLast());
                    assertThat(packed(BUCKET, sparse.getFirst()).pack()).isNotEqualTo(sparsePack);
                    assertThat(metadata.chunks(purgedPack, 0, 1))
                            .allMatch(chunk -> chunk.shards().isEmpty());
                });
        inParallel(purged.subList(1, purged.size()), this::assertIntact);
    }

    /**
     * Returns the keys in each such pack, smallest objects first. Packs with few keys come first.
     */
    private List<List<String>> keysOfSharedLargePacks() {
        Map<StreamId, List<String>> packs = new HashMap<>();
        for (String key : stored) {
            Packed body = packed(BUCKET, key);
            if (!body.shape().isSmall() && body.shape().entryCount() > 1) {
                packs.computeIfAbsent(body.pack(), _ -> new ArrayList<>()).add(key);
            }
        }
        return packs.values().stream()
                .filter(keys -> packed(BUCKET, keys.getFirst()).shape().entryCount() == keys.size())
                .sorted(Comparator.comparingInt(List::size))
                .toList();
    }

    @Test
    @Order(3)
    void rangesCopiesAndCustomerKeysWork() throws Exception {
        for (int size : new int[] {5_000, 200_000}) {
            String key = "secret/" + size;
            byte[] bytes = content(key, size);
            String base64 = Base64.getEncoder().encodeToString(CUSTOMER_KEY);
            String md5 =
                    Base64.getEncoder()
                            .encodeToString(MessageDigest.getInstance("MD5").digest(CUSTOMER_KEY));
            s3.putObject(
                            b ->
                                    b.bucket(BUCKET)
                                            .key(key)
                                            .sseCustomerAlgorithm("AES256")
                                            .sseCustomerKey(base64)
                                            .sseCustomerKeyMD5(md5),
                            AsyncRequestBody.fromBytes(bytes))
                    .join();
            await(key + " to be packed").untilAsserted(() -> packed(BUCKET, key));

            assertThat(
                            get(b ->
                                    b.key(key)
                                            .range("bytes=%d-%d".formatted(size / 3, size - 2))
                                            .sseCustomerAlgorithm("AES256")
                                            .sseCustomerKey(base64)
                                            .sseCustomerKeyMD5(md5)))
                    .isEqualTo(Arrays.copyOfRange(bytes, size / 3, size - 1));
            TestBucketClient.assertRejected(400, () -> objects.get(key));
        }
        String source = "300000/source";
        objects.put(source, size(source));
        s3.copyObject(b ->
                        b.sourceBucket(BUCKET)
                                .sourceKey(source)
                                .destinationBucket(BUCKET)
                                .destinationKey("copy"))
                .join();
        assertThat(packed(BUCKET, "copy").key()).isNotEqualTo(packed(BUCKET, source).key());
        assertThat(objects.get("copy")).isEqualTo(content(source, size(source)));
    }

    @Test
    @Order(4)
    void aLostShardOfAPackIsServedFromParityAndRepaired() throws Exception {
        String key = "500000/compact";
        objects.put(key, size(key), "COMPACT");
        Packed body = packed(BUCKET, key);
        await("all shards").until(() -> holders(body, 0).size() == 1);
        DiskId victim = holders(body, 0).getFirst();

        var _ = cluster.pull(cluster.disks().get(cluster.diskNames().indexOf(victim.value())));

        assertIntact(key);
        await("the repair")
                .until(() -> holders(body, 0).stream().anyMatch(disk -> !disk.equals(victim)));
        assertIntact(key);
    }

    @Test
    @Order(5)
    void salvageRecoversTheNewestVersionFromPacksAlone(@TempDir Path scratch) throws Exception {
        objects.put("twice", 1_000);
        await("the first version to be packed").untilAsserted(() -> packed(BUCKET, "twice"));
        objects.put("twice", 30_000);
        cluster.close();
        Path key = Files.write(scratch.resolve("customer.key"), CUSTOMER_KEY);
        Path restored = scratch.resolve("restored");

        String output =
                Commands.salvage(
                        cluster.directory().toString(),
                        "--to",
                        restored.toString(),
                        "--key-file",
                        cluster.secrets().keyFile().toString(),
                        "--customer-key",
                        key.toString());

        assertThat(output).contains("0 inline bodies");
        Path bucket = restored.resolve(BUCKET);
        assertThat(bucket.resolve("twice")).hasBinaryContent(content("twice", 30_000));
        for (int size : new int[] {5_000, 200_000}) {
            String name = "secret/" + size;
            assertThat(bucket.resolve(name)).hasBinaryContent(content(name, size));
        }
        for (String name : stored) {
            assertThat(Files.readAllBytes(bucket.resolve(name)))
                    .isEqualTo(content(name, size(name)));
        }
        assertThat(bucket.resolve("500000/compact"))
                .hasBinaryContent(content("500000/compact", 500_000));
    }

    private List<DiskId> holders(Packed body, int index) {
        return location(body).shards().stream()
                .filter(shard -> shard.index() == index && shard.acknowledged())
                .map(ShardLocation::disk)
                .toList();
    }

    private ChunkLocation location(Packed body) {
        return metadata.chunks(body.pack(), 0, 1).getFirst();
    }

    /** Returns the body of an object, and asserts that it is in a pack. */
    private Packed packed(String bucket, String key) {
        BucketId id = metadata.resolve(bucket).orElseThrow().bucket();
        ObjectBody body = metadata.object(id, key).orElseThrow().version().body();
        assertThat(body).as(key).isInstanceOf(Packed.class);
        return (Packed) body;
    }

    private void assertIntact(String key) {
        assertThat(objects.get(key)).as(key).isEqualTo(content(key, size(key)));
    }

    private byte[] get(Consumer<GetObjectRequest.Builder> request) {
        return s3.getObject(
                        b -> request.accept(b.bucket(BUCKET)), AsyncResponseTransformer.toBytes())
                .join()
                .asByteArrayUnsafe();
    }

    /** Returns keys that start with the size of their object. */
    private static List<String> keys(int size) {
        return IntStream.range(0, BYTES_PER_SIZE / size).mapToObj(i -> size + "/" + i).toList();
    }

    private static int size(String key) {
        return Integer.parseInt(key.substring(0, key.indexOf('/')));
    }

    private static void inParallel(List<String> keys, Consumer<String> action) throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
            List<Future<?>> results = new ArrayList<>();
            keys.forEach(key -> results.add(threads.submit(() -> action.accept(key))));
            for (Future<?> result : results) {
                result.get();
            }
        }
    }

    private static ConditionFactory await(String condition) {
        return Awaitility.await(condition)
                .atMost(Duration.ofMinutes(3))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500));
    }
}
