package io.cyxcloud.e2e.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import io.cyxcloud.testkit.cluster.TestServer;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/** Tests a bucket whose region consists of two of the datacenters. */
final class RegionScenario implements AutoCloseable {
    static final String SETTING = "cluster.regions=eu-test-1=dc1+dc2";

    private static final String REGION = "eu-test-1";
    private static final String BUCKET = "bound";
    private static final int SMALL = 100;
    private static final int NINE_CHUNKS = 9_000_001;

    private final S3AsyncClient s3;
    private final TestBucketClient objects;

    RegionScenario(TestCluster cluster) {
        this.s3 = cluster.client();
        this.objects = new TestBucketClient(cluster, BUCKET);
    }

    /**
     * Creates the regional bucket and writes objects to it.
     *
     * @param otherBucket a bucket with an object to copy
     * @param key the key of that object
     */
    void store(String otherBucket, String key) {
        assertThat(TestBucketClient.rejection(() -> create("moon")).awsErrorDetails().errorCode())
                .isEqualTo("InvalidLocationConstraint");
        create(REGION);
        assertThat(s3.getBucketLocation(b -> b.bucket(BUCKET)).join().locationConstraintAsString())
                .isEqualTo(REGION);
        assertThat(s3.headBucket(b -> b.bucket(BUCKET)).join().bucketRegion()).isEqualTo(REGION);
        assertThat(
                        TestBucketClient.rejection(() -> objects.put("a", SMALL, "GEO"))
                                .awsErrorDetails()
                                .errorMessage())
                .contains("GEO@dc1+dc2 needs 3 datacenters");
        objects.put("small", SMALL, "COMPACT");
        objects.put("large", NINE_CHUNKS, "COMPACT");
        s3.copyObject(b ->
                        b.sourceBucket(otherBucket)
                                .sourceKey(key)
                                .destinationBucket(BUCKET)
                                .destinationKey("copy")
                                .storageClass("COMPACT"))
                .join();
    }

    /** Has two packs merged, after {@link #store}. It needs a short {@code packAfter}. */
    void assertMergedPacksStayInRegion(TestCluster cluster) throws Exception {
        objects.put("a", 1, "COMPACT");
        objects.put("b", 2, "COMPACT");
        CyxConfig config = cluster.configuration(PeerRole.OPERATOR).load();
        try (ProcessContext context = ProcessContext.connect(config, false, _ -> {})) {
            Metadata metadata = context.metadata(config);
            BucketId id = metadata.resolve(BUCKET).orElseThrow().bucket();
            Function<String, Packed> body =
                    key -> (Packed) metadata.object(id, key).orElseThrow().version().body();
            Awaitility.await("the merge")
                    .atMost(TestServer.WAIT_MAX)
                    .until(() -> body.apply("a").pack().equals(body.apply("b").pack()));

            assertThat(body.apply("a").shape().datacenters()).containsExactly("dc1", "dc2");
            assertThat(metadata.chunks(body.apply("a").pack(), 0, 1).getFirst().shards())
                    .hasSize(6)
                    .allMatch(shard -> shard.disk().value().matches("dc[12]-.*"));
        }
        assertThat(objects.get("a")).isEqualTo(TestBucketClient.content("a", 1));
        assertThat(objects.get("b")).isEqualTo(TestBucketClient.content("b", 2));
    }

    private void create(String region) {
        s3.createBucket(b ->
                        b.bucket(BUCKET)
                                .createBucketConfiguration(c -> c.locationConstraint(region)))
                .join();
    }

    /** Checks that writers and repair placed every shard inside the region. */
    void assertShardsStayInRegion(ChunkEventLog chunkEvents) {
        List<ChunkPlaced> regional =
                chunkEvents.placements("COMPACT").stream()
                        .filter(placed -> !placed.datacenters().isEmpty())
                        .toList();
        Set<ChunkId> chunks = regional.stream().map(ChunkPlaced::chunk).collect(Collectors.toSet());
        assertThat(chunks)
                .as("chunks of the small object, the large object and the copy")
                .hasSizeGreaterThan(4);
        assertThat(
                        Stream.concat(
                                regional.stream().flatMap(placed -> placed.disks().stream()),
                                chunkEvents.relocated(chunks).stream().map(moved -> moved.to())))
                .extracting(DiskId::value)
                .allMatch(disk -> disk.startsWith("dc1-") || disk.startsWith("dc2-"));
        assertThat(objects.get("small")).isEqualTo(TestBucketClient.content("small", SMALL));
        assertThat(objects.get("large")).isEqualTo(TestBucketClient.content("large", NINE_CHUNKS));
    }

    @Override
    public void close() {
        objects.close();
        s3.close();
    }
}
