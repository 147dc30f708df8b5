package io.cyxcloud.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** Checks that an erased object disappears from current reads, from history and from the disks. */
final class ErasureScenario {
    private static final String BUCKET = "erasure";
    private static final Duration DELETION_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(20);

    private final String data;
    private final S3AsyncClient s3;

    ErasureScenario(Path data, S3AsyncClient s3) {
        this.data = data.toString();
        this.s3 = s3;
    }

    void run() {
        s3.createBucket(b -> b.bucket(BUCKET)).join();
        s3.putBucketVersioning(b ->
                        b.bucket(BUCKET)
                                .versioningConfiguration(
                                        v -> v.status(BucketVersioningStatus.ENABLED)))
                .join();
        put("small", 5_000);
        put("large", 300_000);
        put("large", 400_000);
        put("other", 10);
        Instant then = Instant.now();
        Awaitility.await().until(() -> Instant.now().isAfter(then.plusMillis(5)));
        assertThat(get("large", then)).hasSize(400_000);
        assertThat(runCommand(1, "erase", "large")).contains("--yes");
        for (String key : new String[] {"small", "large"}) {
            assertThat(runCommand(0, "erase", key, "--yes", "--by", "privacy desk"))
                    .contains("erased everything of " + key);
            assertThatThrownBy(() -> get(key, null)).hasCauseInstanceOf(NoSuchKeyException.class);
            assertThatThrownBy(() -> get(key, then))
                    .hasCauseInstanceOf(NoSuchKeyException.class)
                    .hasMessageContaining("was erased at");
            Awaitility.await("the erasure appears in the history")
                    .atMost(EVENT_TIMEOUT)
                    .until(() -> runCommand(0, "history", key).contains("erased by privacy desk"));
        }
        assertThat(get("other", then)).hasSize(10);
        assertThat(runCommand(1, "erase", "small", "--yes")).contains("NO_SUCH_KEY");
        Awaitility.await("two versions of 14 shards are deleted")
                .atMost(DELETION_TIMEOUT)
                .until(() -> deletedShards("large") >= 28);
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
                new String[] {"object", command, BUCKET, key, "--data", data}, 0, arguments, 0, 6);
        System.arraycopy(options, 0, arguments, 6, options.length);
        return Commands.output(exitCode, arguments);
    }

    private void put(String key, int size) {
        s3.putObject(
                        b -> b.bucket(BUCKET).key(key),
                        AsyncRequestBody.fromBytes(TestBucketClient.content(key, size)))
                .join();
    }

    /** Reads an object, as of a past time if one is given. */
    private byte[] get(String key, @Nullable Instant asOf) {
        return s3.getObject(
                        b -> {
                            b.bucket(BUCKET).key(key);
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
