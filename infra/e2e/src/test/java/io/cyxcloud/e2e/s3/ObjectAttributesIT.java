package io.cyxcloud.e2e.s3;

import static io.cyxcloud.testkit.cluster.TestBucketClient.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectAttributesResponse;
import software.amazon.awssdk.services.s3.model.ObjectAttributes;

/** Tests GetObjectAttributes through the AWS SDK. */
@ExtendWith(SharedCluster.class)
class ObjectAttributesIT {
    private final S3AsyncClient s3;
    private final String bucket;

    ObjectAttributesIT(TestBucketClient objects) {
        this.s3 = objects.client();
        this.bucket = objects.name();
    }

    @Test
    void reportsSizeChecksumAndParts() {
        s3.putObject(b -> b.bucket(bucket).key("small"), AsyncRequestBody.fromBytes(new byte[7]))
                .join();
        GetObjectAttributesResponse small = attributes("small");
        assertThat(small.objectSize()).isEqualTo(7);
        assertThat(small.eTag()).hasSize(32);
        assertThat(small.checksum().checksumCRC32()).isNotNull();
        assertThat(small.objectParts()).isNull();
        assertThat(small.lastModified()).isNotNull();

        twoParts("parts");
        GetObjectAttributesResponse parts = attributes("parts");
        assertThat(parts.objectParts().totalPartsCount()).isEqualTo(2);
        assertThat(parts.objectParts().isTruncated()).isTrue();
        assertThat(parts.objectParts().nextPartNumberMarker()).isEqualTo(1);
        assertThat(parts.objectParts().parts())
                .extracting(part -> part.size())
                .containsExactly(5L << 20);
        assertRejected(404, () -> attributes("none"));
    }

    private GetObjectAttributesResponse attributes(String key) {
        return s3.getObjectAttributes(b ->
                        b.bucket(bucket)
                                .key(key)
                                .maxParts(1)
                                .objectAttributes(
                                        ObjectAttributes.E_TAG,
                                        ObjectAttributes.CHECKSUM,
                                        ObjectAttributes.OBJECT_PARTS,
                                        ObjectAttributes.OBJECT_SIZE))
                .join();
    }

    private void twoParts(String key) {
        String id = s3.createMultipartUpload(b -> b.bucket(bucket).key(key)).join().uploadId();
        // The last part may be small.
        List<CompletedPart> done = List.of(part(key, id, 1, 5 << 20), part(key, id, 2, 3));
        s3.completeMultipartUpload(b ->
                        b.bucket(bucket).key(key).uploadId(id).multipartUpload(m -> m.parts(done)))
                .join();
    }

    private CompletedPart part(String key, String id, int number, int size) {
        String etag =
                s3.uploadPart(
                                b -> b.bucket(bucket).key(key).uploadId(id).partNumber(number),
                                AsyncRequestBody.fromBytes(new byte[size]))
                        .join()
                        .eTag();
        return CompletedPart.builder().partNumber(number).eTag(etag).build();
    }
}
