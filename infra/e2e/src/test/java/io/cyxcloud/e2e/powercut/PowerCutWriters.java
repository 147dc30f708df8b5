package io.cyxcloud.e2e.powercut;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.e2e.support.DevProcess;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/**
 * Clients that write, overwrite and delete until the cluster dies, with a model of the acknowledged
 * state. An object's size identifies its version, and its content is derived from its key and size.
 */
final class PowerCutWriters {
    /** The operation that one client repeats. */
    private enum Workload {
        INLINE,
        SHARDED,
        MULTIPART,
        OVERWRITE,
        DELETE
    }

    private static final int ABSENT = -1;
    private static final int INLINE_BYTES_MAX = 16 << 10;
    private static final int PART_BYTES = 5 << 20;

    private final S3AsyncClient s3;
    private final String bucket;
    private final Map<String, Integer> acknowledged = new ConcurrentHashMap<>();

    /** The last request per key. If the cut interrupted it, it may or may not have taken effect. */
    private final Map<String, Integer> attempted = new ConcurrentHashMap<>();

    private final Map<Workload, Integer> rounds = new ConcurrentHashMap<>();
    private final List<CompletableFuture<Void>> writers = new ArrayList<>();

    /** Starts writing. {@code s3} must not retry. */
    PowerCutWriters(S3AsyncClient s3, String bucket, long seed) {
        this.s3 = s3;
        this.bucket = bucket;
        for (Workload workload : Workload.values()) {
            Random random = new Random(seed + workload.name().hashCode());
            writers.add(
                    CompletableFuture.runAsync(
                            () -> write(workload, random), Thread::startVirtualThread));
        }
    }

    /**
     * Waits until every client has had two rounds acknowledged, and checks that none has failed.
     */
    void awaitProgress() {
        await().atMost(DevProcess.WAIT_MAX)
                .until(() ->
                        writers.stream().anyMatch(CompletableFuture::isDone)
                                || Arrays.stream(Workload.values())
                                        .allMatch(one -> rounds.getOrDefault(one, 0) >= 2));
        writers.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
    }

    /** Waits until every client has failed, as it must once the cluster is dead. */
    void awaitEnd() {
        await().atMost(DevProcess.WAIT_MAX)
                .until(() -> writers.stream().allMatch(CompletableFuture::isDone));
        assertThat(writers).allMatch(writer -> writer.exceptionNow() instanceof SdkException);
        System.out.println("acknowledged rounds: " + rounds);
    }

    /**
     * Checks that each key has its acknowledged version or that of the request that was in flight.
     */
    void check(TestBucketClient objects) {
        List<String> listed = objects.keys();
        assertThat(attempted.keySet()).containsAll(listed);
        attempted.forEach((key, last) -> {
            byte[] found = listed.contains(key) ? objects.get(key) : null;
            assertThat(found == null ? ABSENT : found.length)
                    .as("size of %s", key)
                    .isIn(acknowledged.getOrDefault(key, ABSENT), last);
            if (found != null) {
                assertThat(Arrays.equals(found, content(key, found.length))).as(key).isTrue();
            }
        });
    }

    private void write(Workload workload, Random random) {
        for (int round = 0; ; round++) {
            String key = workload + "/" + round;
            int inline = random.nextInt(INLINE_BYTES_MAX);
            int sharded = random.nextInt(INLINE_BYTES_MAX + 1, 1 << 20);
            switch (workload) {
                case INLINE -> change(key, inline);
                case SHARDED -> change(key, sharded);
                case MULTIPART -> change(key, PART_BYTES + sharded);
                case OVERWRITE ->
                        change(workload + "/" + round % 2, round % 3 == 0 ? inline : sharded);
                case DELETE -> {
                    change(key, round % 2 == 0 ? inline : sharded);
                    change(key, ABSENT);
                }
            }
            rounds.put(workload, round + 1);
        }
    }

    private void change(String key, int sizeBytes) {
        attempted.put(key, sizeBytes);
        if (sizeBytes == ABSENT) {
            s3.deleteObject(b -> b.bucket(bucket).key(key)).join();
        } else if (sizeBytes > PART_BYTES) {
            upload(key, content(key, sizeBytes));
        } else {
            s3.putObject(
                            b -> b.bucket(bucket).key(key),
                            AsyncRequestBody.fromBytes(content(key, sizeBytes)))
                    .join();
        }
        acknowledged.put(key, sizeBytes);
    }

    private void upload(String key, byte[] content) {
        String id = s3.createMultipartUpload(b -> b.bucket(bucket).key(key)).join().uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        for (int from = 0; from < content.length; from += PART_BYTES) {
            int number = parts.size() + 1;
            byte[] part =
                    Arrays.copyOfRange(content, from, Math.min(content.length, from + PART_BYTES));
            String etag =
                    s3.uploadPart(
                                    b -> b.bucket(bucket).key(key).uploadId(id).partNumber(number),
                                    AsyncRequestBody.fromBytes(part))
                            .join()
                            .eTag();
            parts.add(CompletedPart.builder().partNumber(number).eTag(etag).build());
        }
        s3.completeMultipartUpload(b ->
                        b.bucket(bucket).key(key).uploadId(id).multipartUpload(m -> m.parts(parts)))
                .join();
    }

    private static byte[] content(String key, int sizeBytes) {
        return TestBucketClient.content(key + sizeBytes, sizeBytes);
    }
}
