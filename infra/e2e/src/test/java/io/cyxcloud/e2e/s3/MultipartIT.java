package io.cyxcloud.e2e.s3;

import static io.cyxcloud.testkit.cluster.TestBucketClient.content;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.ingest.checksum.core.Crc64Nvme;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.ChecksumMode;
import software.amazon.awssdk.services.s3.model.ChecksumType;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** Tests multipart uploads through the AWS SDK. */
@ExtendWith(SharedCluster.class)
class MultipartIT {
    private final TestBucketClient objects;
    private final S3AsyncClient s3;
    private final String bucket;

    MultipartIT(TestBucketClient objects) {
        this.objects = objects;
        this.s3 = objects.client();
        this.bucket = objects.name();
    }

    @Test
    void partsInAnyOrderBecomeOneObject() {
        byte[] body = content((5 << 20) * 2 + 123);
        String upload =
                s3.createMultipartUpload(b -> b.bucket(bucket).key("parts")).join().uploadId();
        CompletedPart[] parts = new CompletedPart[3];
        for (int i : new int[] {2, 0, 1}) {
            byte[] part =
                    Arrays.copyOfRange(
                            body, i * (5 << 20), Math.min(body.length, (i + 1) * (5 << 20)));
            String etag =
                    s3.uploadPart(
                                    b ->
                                            b.bucket(bucket)
                                                    .key("parts")
                                                    .uploadId(upload)
                                                    .partNumber(i + 1),
                                    AsyncRequestBody.fromBytes(part))
                            .join()
                            .eTag();
            parts[i] = CompletedPart.builder().partNumber(i + 1).eTag(etag).build();
        }
        s3.completeMultipartUpload(b ->
                        b.bucket(bucket)
                                .key("parts")
                                .uploadId(upload)
                                .multipartUpload(m -> m.parts(parts)))
                .join();
        assertThat(objects.get("parts")).isEqualTo(body);
    }

    @Test
    void multipartObjectHasFullObjectChecksum() {
        byte[] content = TestBucketClient.content("whole", (5 << 20) + 77);
        String key = "whole";
        String id =
                s3.createMultipartUpload(b ->
                                b.bucket(bucket)
                                        .key(key)
                                        .checksumAlgorithm(ChecksumAlgorithm.CRC64_NVME)
                                        .checksumType(ChecksumType.FULL_OBJECT))
                        .join()
                        .uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        for (int from = 0; from < content.length; from += 5 << 20) {
            int number = parts.size() + 1;
            byte[] part =
                    Arrays.copyOfRange(content, from, Math.min(from + (5 << 20), content.length));
            String etag =
                    s3.uploadPart(
                                    b ->
                                            b.bucket(bucket)
                                                    .key(key)
                                                    .uploadId(id)
                                                    .partNumber(number)
                                                    .checksumAlgorithm(
                                                            ChecksumAlgorithm.CRC64_NVME),
                                    AsyncRequestBody.fromBytes(part))
                            .join()
                            .eTag();
            parts.add(CompletedPart.builder().partNumber(number).eTag(etag).build());
        }
        Crc64Nvme crc = new Crc64Nvme();
        crc.update(ByteBuffer.wrap(content));
        byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(crc.value()).array();
        String expected = Base64.getEncoder().encodeToString(value);
        var done =
                s3.completeMultipartUpload(b ->
                                b.bucket(bucket)
                                        .key(key)
                                        .uploadId(id)
                                        .checksumCRC64NVME(expected)
                                        .checksumType(ChecksumType.FULL_OBJECT)
                                        .multipartUpload(m -> m.parts(parts)))
                        .join();
        assertThat(done.checksumCRC64NVME()).isEqualTo(expected);
        var head =
                s3.headObject(b -> b.bucket(bucket).key(key).checksumMode(ChecksumMode.ENABLED))
                        .join();
        assertThat(head.checksumCRC64NVME()).isEqualTo(expected);
        assertThat(head.checksumType()).isEqualTo(ChecksumType.FULL_OBJECT);
    }
}
