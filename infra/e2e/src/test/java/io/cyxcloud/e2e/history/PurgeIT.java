package io.cyxcloud.e2e.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.time.Duration;
import java.time.Instant;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/** Checks that a purged object disappears from current reads, from history and from the disks. */
@ExtendWith(SharedCluster.class)
class PurgeIT {
    private static final Duration DELETION_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(60);

    private final String data;
    private final TestBucketClient objects;
    private final S3AsyncClient s3;
    private final String bucket;

    PurgeIT(TestCluster cluster, TestBucketClient objects) {
        this.data = cluster.directory().toString();
        this.objects = objects;
        this.s3 = objects.client();
        this.bucket = objects.name();
    }

    @Test
    void purgesEveryVersion() {

        s3.putBucketVersioning(b ->
                        b.bucket(bucket)
                                .versioningConfiguration(
                                        v -> v.status(BucketVersioningStatus.ENABLED)))
                .join();
        objects.put("small", 5_000);
        objects.put("large", 300_000);
        objects.put("large", 400_000);
        objects.put("other", 10);
        Instant then = Instant.now();
        Awaitility.await().until(() -> Instant.now().isAfter(then.plusMillis(5)));
        assertThat(get("large", then)).hasSize(400_000);
        assertThat(runCommand(1, "purge", "large")).contains("--yes");
        for (String key : new String[] {"small", "large"}) {
            assertThat(runCommand(0, "purge", key, "--yes", "--by", "privacy desk"))
                    .contains("purged everything of " + key);
            assertThatThrownBy(() -> get(key, null)).hasCauseInstanceOf(NoSuchKeyException.class);
            assertThatThrownBy(() -> get(key, then))
                    .hasCauseInstanceOf(NoSuchKeyException.class)
                    .hasMessageContaining("was purged at");
            Awaitility.await("the purge appears in the history")
                    .atMost(EVENT_TIMEOUT)
                    .until(() -> runCommand(0, "history", key).contains("purged by privacy desk"));
        }
        assertThat(get("other", then)).hasSize(10);
        assertThat(runCommand(1, "purge", "small", "--yes")).contains("NO_SUCH_KEY");
        Awaitility.await("two versions of 14 shards are deleted")
                .atMost(DELETION_TIMEOUT)
                .until(() -> deletedShards("large") >= 28);
    }

    @Test
    void purgingOneCopyReportsTheOtherAndLeavesItReadable() {
        objects.put("source", 3_000_000);
        byte[] content = get("source", null);
        s3.copyObject(b ->
                        b.sourceBucket(bucket)
                                .sourceKey("source")
                                .destinationBucket(bucket)
                                .destinationKey("copy"))
                .join();

        assertThat(runCommand(0, "purge", "source", "--yes"))
                .contains("a copy of %s/source exists: %s/copy".formatted(bucket, bucket))
                .doesNotContain("no disk holds");
        assertThat(get("copy", null)).isEqualTo(content);

        assertThat(runCommand(0, "purge", "copy", "--yes")).doesNotContain("a copy of");
        Awaitility.await("the shared shards are deleted")
                .atMost(DELETION_TIMEOUT)
                .until(() -> deletedShards("copy") >= 14);
    }

    private long deletedShards(String key) {
        return runCommand(0, "history", key, "--shards")
                .lines()
                .filter(line -> line.contains("ShardDeleted"))
                .count();
    }

    private String runCommand(int exitCode, String command, String key, String... options) {
        String[] arguments = new String[6 + options.length];
        System.arraycopy(
                new String[] {"object", command, bucket, key, "--data", data}, 0, arguments, 0, 6);
        System.arraycopy(options, 0, arguments, 6, options.length);
        return Commands.output(exitCode, arguments);
    }

    /** Reads an object, as of a past time if one is given. */
    private byte[] get(String key, @Nullable Instant asOf) {
        return s3.getObject(
                        b -> {
                            b.bucket(bucket).key(key);
                            if (asOf != null) {
                                b.overrideConfiguration(
                                        o -> o.putHeader("x-cyx-as-of", asOf.toString()));
                            }
                        },
                        AsyncResponseTransformer.toBytes())
                .join()
                .asByteArrayUnsafe();
    }
}
