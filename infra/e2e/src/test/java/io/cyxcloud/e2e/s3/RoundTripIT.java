package io.cyxcloud.e2e.s3;

import static io.cyxcloud.testkit.cluster.TestBucketClient.content;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;

/** Checks that objects written with the AWS SDK read back byte for byte. */
@ExtendWith(SharedCluster.class)
class RoundTripIT {
    private final TestBucketClient objects;
    private final S3AsyncClient s3;
    private final String bucket;

    RoundTripIT(TestBucketClient objects) {
        this.objects = objects;
        this.s3 = objects.client();
        this.bucket = objects.name();
    }

    @Test
    void objectsOfEverySizeAndNameReadBack() {
        int[] sizes = {0, 1, 16 << 10, (16 << 10) + 1, 1 << 20, (4 << 20) - 1, 4 << 20, 13_000_007};
        String[] names = {"empty", "a b", "ü/π", "a+b", "50%", "dir//x", "k".repeat(1024), "big"};
        for (int i = 0; i < sizes.length; i++) {
            byte[] body = content(sizes[i]);
            PutObjectResponse put = objects.put(names[i], body);
            ResponseBytes<GetObjectResponse> got = objects.text(names[i]);
            assertThat(got.asByteArrayUnsafe()).as(names[i]).isEqualTo(body);
            assertThat(got.response().eTag()).isEqualTo(put.eTag());
        }
        assertThat(objects.keys("")).contains(names);
    }

    @Test
    void rangesAreExact() {
        byte[] body = content(9_000_000);
        objects.put("ranged", body);
        for (int from : new int[] {0, 65_535, 65_536, 4 << 20, 8_999_999}) {
            int to = Math.min(from + 70_000, body.length - 1);
            assertThat(getRange("ranged", from, to))
                    .isEqualTo(Arrays.copyOfRange(body, from, to + 1));
        }
    }

    @Test
    void handlesConcurrentPutsAndOverwrite() {
        List<CompletableFuture<PutObjectResponse>> puts = new ArrayList<>();
        List<byte[]> bodies = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            byte[] body = content(i * 7_501);
            String key = "many/" + i;
            bodies.add(body);
            puts.add(
                    s3.putObject(b -> b.bucket(bucket).key(key), AsyncRequestBody.fromBytes(body)));
        }
        puts.forEach(CompletableFuture::join);
        for (int i = 0; i < bodies.size(); i++) {
            assertThat(objects.get("many/" + i)).isEqualTo(bodies.get(i));
        }
        objects.put("many/0", new byte[] {1});
        assertThat(objects.get("many/0")).containsExactly(1);
        assertThat(objects.keys("many/")).hasSize(40);
    }

    @Test
    void deletedObjectIsGone() {
        objects.put("gone", content(100_000));
        s3.deleteObject(b -> b.bucket(bucket).key("gone")).join();
        assertThat(objects.keys("gone")).isEmpty();
        assertThatThrownBy(() -> objects.get("gone"))
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(NoSuchKeyException.class);
    }

    private byte[] getRange(String key, int from, int to) {
        return s3.getObject(
                        b -> b.bucket(bucket).key(key).range("bytes=" + from + "-" + to),
                        AsyncResponseTransformer.toBytes())
                .join()
                .asByteArrayUnsafe();
    }
}
