package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.admin.HttpAdminClient;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.replication.ReplicationApi;
import io.cyxcloud.admin.snapshot.SnapshotApi;
import io.cyxcloud.jobs.migration.RemoteStore;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestServer;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import software.amazon.awssdk.services.s3.model.LifecycleRule;

/**
 * Passes objects through a snapshot, replication and lifecycle rules, in rounds that outlast
 * faults. A snapshot is read when nothing else has kept its objects for several rounds. For one
 * thread.
 */
final class FeatureLoad implements AutoCloseable {
    static final String LIFECYCLE_DAY = "metadata.lifecycleDay=15s";

    /** Five minutes, so that only abandoned uploads are aborted. */
    private static final int UPLOAD_DAYS = 20;

    private static final int SNAPSHOTS_KEPT = 8;
    private static final List<Integer> SIZES = List.of(1_000, 100_000, 1_100_000);
    private static final Duration STEP_MAX = Duration.ofMinutes(10);

    private final URI endpoint;
    private final AdminClient admin;
    private final TestBucketClient source;
    private final TestBucketClient replica;
    private final TestBucketClient unversioned;
    private final Deque<String> snapshots = new ArrayDeque<>();
    private int roundCount;

    /** Sets up the buckets. The server must keep its address. */
    FeatureLoad(URI endpoint) throws Exception {
        this.endpoint = endpoint;
        String key = TestServer.ROOT.accessKey();
        String secret = TestServer.ROOT.secret();
        var signer = new RequestSigner(key, secret, null, "us-east-1", HttpAdminClient.SERVICE);
        admin = HttpAdminClient.connect(endpoint, () -> signer);
        source = TestServer.client(endpoint, "source", 3);
        replica = TestServer.client(endpoint, "replica", 3);
        unversioned = TestServer.client(endpoint, ServerCluster.BUCKET, 3);
        for (TestBucketClient s3 : List.of(source, replica)) {
            s3.createBucket();
            s3.client()
                    .putBucketVersioning(b ->
                            b.bucket(s3.name()).versioningConfiguration(v -> v.status("Enabled")))
                    .join();
            setRules(
                    s3,
                    rule("").noncurrentVersionExpiration(n -> n.noncurrentDays(1))
                            .expiration(e -> e.expiredObjectDeleteMarker(true))
                            .build());
        }
        setRules(
                unversioned,
                rule("round").expiration(e -> e.days(1)).build(),
                rule("MULTIPART")
                        .abortIncompleteMultipartUpload(a -> a.daysAfterInitiation(UPLOAD_DAYS))
                        .build());
        var store = new RemoteStore(endpoint.toString(), "us-east-1", key, secret, null, null);
        admin.call(
                ReplicationApi.ADD,
                new ReplicationApi.AddTarget(source.name(), store, replica.name(), false));
    }

    void runRound() {
        String round = "round" + ++roundCount;
        String prefix = round + "/";
        for (int size : SIZES) {
            repeat("write " + round, () -> source.put(prefix + size, size));
        }
        repeat("write " + round, () -> unversioned.put(prefix + "expires", SIZES.get(1)));
        repeat(
                "snapshot " + round,
                () -> {
                    if (!hasSnapshot(round)) {
                        admin.call(
                                SnapshotApi.CREATE,
                                new SnapshotApi.SnapshotRequest(source.name(), round, 0));
                    }
                });
        snapshots.add(round);
        until("replicate " + round, () -> replica.keys(prefix).size() == SIZES.size());
        verify(replica, prefix);
        until(
                "expire " + round,
                () -> {
                    source.keys()
                            .forEach(source::delete); // again, if a failed write took effect late
                    return isEmpty(source, prefix)
                            && isEmpty(replica, prefix)
                            && isEmpty(unversioned, prefix);
                });
        TestServer.report(round + " was replicated and has expired");
        verifyAndDeleteSnapshots(SNAPSHOTS_KEPT);
    }

    void verifyAndDeleteSnapshots(int keptCount) {
        while (snapshots.size() > keptCount) {
            String name = snapshots.remove();
            try (var alias = TestServer.client(endpoint, source.name() + "--at--" + name, 3)) {
                verify(alias, name + "/");
            }
            repeat(
                    "delete the snapshot " + name,
                    () -> {
                        if (hasSnapshot(name)) {
                            admin.call(
                                    SnapshotApi.DELETE,
                                    new SnapshotApi.SnapshotName(source.name(), name));
                        }
                    });
            TestServer.report("the snapshot " + name + " was intact");
        }
    }

    private boolean hasSnapshot(String name) throws Exception {
        return admin
                .call(SnapshotApi.LIST, new SnapshotApi.SnapshotsRequest(source.name(), true))
                .entries()
                .stream()
                .anyMatch(one -> one.name().equals(name));
    }

    private static void verify(TestBucketClient s3, String prefix) {
        repeat(
                "read " + s3.name(),
                () -> {
                    assertThat(s3.keys(prefix)).as(s3.name()).hasSameSizeAs(SIZES);
                    for (int size : SIZES) {
                        String key = prefix + size;
                        assertThat(Arrays.equals(s3.get(key), TestBucketClient.content(key, size)))
                                .as("content of %s in %s", key, s3.name())
                                .isTrue();
                    }
                });
    }

    private static boolean isEmpty(TestBucketClient s3, String prefix) {
        var page = s3.client().listObjectVersions(b -> b.bucket(s3.name()).prefix(prefix)).join();
        return page.versions().isEmpty() && page.deleteMarkers().isEmpty();
    }

    private static LifecycleRule.Builder rule(String prefix) {
        return LifecycleRule.builder()
                .id("rule" + prefix)
                .status("Enabled")
                .filter(f -> f.prefix(prefix));
    }

    private static void setRules(TestBucketClient s3, LifecycleRule... rules) {
        s3.client()
                .putBucketLifecycleConfiguration(
                        b -> b.bucket(s3.name()).lifecycleConfiguration(c -> c.rules(rules)))
                .join();
    }

    private static void repeat(String name, Injection.Step step) {
        until(
                name,
                () -> {
                    step.run();
                    return true;
                });
    }

    /** Tries again after an exception, but not after a failed assertion. */
    private static void until(String name, Callable<Boolean> condition) {
        await(name)
                .atMost(STEP_MAX)
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(3))
                .ignoreExceptionsMatching(e -> {
                    TestServer.report(name + ": " + e);
                    return e instanceof Exception && !(e instanceof InterruptedException);
                })
                .until(condition);
    }

    @Override
    public void close() {
        List.of(source, replica, unversioned).forEach(TestBucketClient::close);
        admin.close();
    }
}
