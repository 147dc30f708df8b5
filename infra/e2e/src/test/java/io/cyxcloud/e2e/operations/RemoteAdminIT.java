package io.cyxcloud.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.HttpAdminClient;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.identity.PolicyApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.e2e.support.ConsoleClient;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/** Runs the admin commands with nothing but the S3 endpoint and a key pair. */
@ExtendWith(SharedCluster.class)
class RemoteAdminIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final MachineCluster cluster;
    private final TestBucketClient objects;
    private final String bucket;
    private final AwsCredentials root;

    RemoteAdminIT(MachineCluster cluster, TestBucketClient objects) {
        this.cluster = cluster;
        this.objects = objects;
        this.bucket = objects.name();
        this.root = cluster.credentials().resolveCredentials();
    }

    @Test
    void inspectsAndChangesTheCluster() throws Exception {
        String disk = cluster.diskNames().getFirst();
        assertThat(run(root, 0, "machine", "--disks")).contains(cluster.diskNames());
        assertThat(run(root, 0, "machine", disk)).contains(disk);
        var _ = run(root, 0, "rebalance", "--pause");
        try {
            eventually(() -> assertThat(run(root, 0, "rebalance")).contains("is paused"));
        } finally {
            var _ = run(root, 0, "rebalance", "--resume");
        }
        try (ConsoleClient console = new ConsoleClient(cluster)) {
            eventually(() ->
                    assertThat(
                                    console.getJson("events?topics=cyx.audit&text=pauseRebalance")
                                            .toString())
                            .contains("pauseRebalance", ":root"));
        }
        assertThat(run(root, 0, "trim-history", "--keep", "30d", "--yes", "--no-wait"))
                .contains("history now starts at");
        assertThat(run(root, 1, "purges", "--forget", "nothing"))
                .contains("no metadata instance is named nothing");
    }

    /** The report is several times the size of a job's output buffer. */
    @Test
    void restoreListsEveryKeyAndNamesItsCaller() {
        long thenMs = System.currentTimeMillis();
        Awaitility.await().until(() -> System.currentTimeMillis() > thenMs);
        List<String> keys = IntStream.range(100, 620).mapToObj(i -> i + "k".repeat(900)).toList();
        keys.stream()
                .gather(Gatherers.mapConcurrent(16, key -> objects.put(key, new byte[0])))
                .forEach(_ -> {});
        assertThat(
                        run(root, 0, "bucket", "restore", bucket, "--to", "" + thenMs)
                                .lines()
                                .filter(line -> line.startsWith("delete ")))
                .containsExactlyElementsOf(keys.stream().map(key -> "delete " + key).toList());
        assertThat(objects.keys()).isEmpty();
        eventually(() ->
                assertThat(run(root, 0, "object", "history", bucket, keys.getFirst(), "--json"))
                        .containsPattern("ObjectDeleted.*:root"));
    }

    @Test
    void administratorOfOneBucketManagesOnlyThatBucket() throws Exception {
        AwsCredentials user = AwsBasicCredentials.create(bucket, "a-chosen-secret");
        RequestSigner signer =
                new RequestSigner(
                        root.accessKeyId(),
                        root.secretAccessKey(),
                        null,
                        "us-east-1",
                        HttpAdminClient.SERVICE);
        try (AdminClient admin = HttpAdminClient.connect(cluster.endpoint(), () -> signer)) {
            var _ = admin.call(UserApi.CREATE, new UserApi.NewUser(bucket, null, false));
            var _ =
                    admin.call(
                            PolicyApi.of(EntityKind.USER).attach(),
                            new PolicyApi.Binding(bucket, "administrator:" + bucket));
            var _ =
                    admin.call(
                            UserApi.CREATE_KEY,
                            new UserApi.NewKey(
                                    bucket, bucket, user.secretAccessKey(), null, null, null));
        }
        String other = bucket + "-other";
        objects.put("k", 2_000_000);
        objects.client().createBucket(b -> b.bucket(other)).join();
        objects.client()
                .copyObject(b ->
                        b.sourceBucket(bucket)
                                .sourceKey("k")
                                .destinationBucket(other)
                                .destinationKey("hidden"))
                .join();

        eventually(() -> run(user, 0, "bucket", "quota", bucket, "--objects", "7"));
        assertThat(run(user, 0, "bucket", "quota", bucket))
                .contains("any size and 7 objects", "2000000 bytes");
        assertThat(run(user, 0, "object", bucket, "k")).contains("of 14 shards");
        assertThat(run(user, 1, "bucket", "quota", other, "--objects", "7"))
                .contains("admin:SetBucketQuota");
        assertThat(run(user, 1, "object", "history", other, "hidden"))
                .contains("admin:ListObjectEvents");
        assertThat(run(user, 1, "object", "purge", other, "hidden", "--yes"))
                .contains("admin:PurgeObject");
        assertThat(run(user, 1, "trim-history", "--keep", "30d", "--yes"))
                .contains("admin:TrimHistory");
        assertThat(run(user, 1, "object", "purge", bucket, "k", "--yes", "--now"))
                .contains("admin:CompletePurges");
        assertThat(run(user, 1, "object", "purge", bucket, "k", "--yes", "--wait"))
                .contains("admin:ListPurges");
        assertThat(objects.keys()).containsExactly("k");

        assertThat(run(user, 0, "object", "purge", bucket, "k", "--yes", "--by", "root"))
                .contains("an object in another bucket")
                .doesNotContain("hidden");
        assertThat(objects.keys()).isEmpty();
        assertThat(run(root, 0, "purges"))
                .contains("bucket %s  k  by root (%s)".formatted(bucket, bucket));
        assertThat(run(root, 3, "purges", "--wait", "--timeout", "1"))
                .contains("waiting for the next pass");
    }

    private static void eventually(ThrowingRunnable check) {
        Awaitility.await().atMost(TIMEOUT).pollInSameThread().untilAsserted(check);
    }

    private String run(AwsCredentials key, int exitCode, String... arguments) {
        System.setProperty("aws.accessKeyId", key.accessKeyId());
        System.setProperty("aws.secretAccessKey", key.secretAccessKey());
        try {
            return Commands.output(
                    exitCode,
                    Stream.concat(
                                    Stream.of(arguments),
                                    Stream.of("--endpoint", cluster.endpoint().toString()))
                            .toArray(String[]::new));
        } finally {
            System.clearProperty("aws.accessKeyId");
            System.clearProperty("aws.secretAccessKey");
        }
    }
}
