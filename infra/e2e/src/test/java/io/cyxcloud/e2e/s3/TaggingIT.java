package io.cyxcloud.e2e.s3;

import static io.cyxcloud.testkit.cluster.TestBucketClient.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.Tag;

/** Tests object tags and bucket tags through the AWS SDK. */
@ExtendWith(SharedCluster.class)
class TaggingIT {
    private final S3AsyncClient s3;
    private final String bucket;

    TaggingIT(TestBucketClient objects) {
        this.s3 = objects.client();
        this.bucket = objects.name();
    }

    @Test
    void tagsAreStoredReplacedAndDeleted() {

        s3.putObject(
                        b -> b.bucket(bucket).key("t").tagging("a=b&c=d%20e"),
                        AsyncRequestBody.fromString("x"))
                .join();
        assertThat(
                        s3.getObjectTagging(b -> b.bucket(bucket).key("t")).join().tagSet().stream()
                                .map(tag -> tag.key() + "=" + tag.value()))
                .containsExactly("a=b", "c=d e");
        Tag tag = Tag.builder().key("k").value("v").build();
        s3.putObjectTagging(b -> b.bucket(bucket).key("t").tagging(t -> t.tagSet(tag))).join();
        assertThat(
                        s3.getObject(
                                        b -> b.bucket(bucket).key("t"),
                                        AsyncResponseTransformer.toBytes())
                                .join()
                                .response()
                                .tagCount())
                .isEqualTo(1);
        s3.deleteObjectTagging(b -> b.bucket(bucket).key("t")).join();
        assertThat(s3.getObjectTagging(b -> b.bucket(bucket).key("t")).join().tagSet()).isEmpty();
        s3.putBucketTagging(b -> b.bucket(bucket).tagging(t -> t.tagSet(tag))).join();
        assertThat(s3.getBucketTagging(b -> b.bucket(bucket)).join().tagSet()).containsExactly(tag);
        s3.deleteBucketTagging(b -> b.bucket(bucket)).join();
        assertRejected(404, () -> s3.getBucketTagging(b -> b.bucket(bucket)).join());
    }
}
