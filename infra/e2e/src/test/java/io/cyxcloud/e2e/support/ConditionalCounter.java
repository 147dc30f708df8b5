package io.cyxcloud.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * A counter stored in an object and incremented with If-Match. No increment may be lost, whichever
 * process dies. Thread-safe.
 */
public final class ConditionalCounter {
    private final String key;
    private final String storageClass;
    private final AtomicInteger increments = new AtomicInteger();
    private final AtomicInteger uncertain = new AtomicInteger();

    public ConditionalCounter(TestBucketClient objects, String key, String storageClass) {
        this.key = key;
        this.storageClass = storageClass;
        objects.putText(key, "0", storageClass);
    }

    /**
     * Increments the counter once, or records that the outcome is unknown.
     *
     * @param writer must not retry, because a retry would conflict with its own first attempt
     */
    public void increment(TestBucketClient reader, TestBucketClient writer) {
        while (true) {
            var now = reader.text(key);
            int next = Integer.parseInt(now.asUtf8String()) + 1;
            try {
                writer.replace(key, now.response().eTag(), String.valueOf(next), storageClass)
                        .join();
                increments.incrementAndGet();
                return;
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof S3Exception rejected
                        && rejected.statusCode() == 412)) {
                    uncertain.incrementAndGet();
                    return;
                }
            }
        }
    }

    public int uncertain() {
        return uncertain.get();
    }

    public void check(TestBucketClient reader) {
        assertThat(Integer.parseInt(reader.text(key).asUtf8String()))
                .as("incremented %s times, plus %s with unknown outcome", increments, uncertain)
                .isBetween(increments.get(), increments.get() + uncertain.get());
    }
}
