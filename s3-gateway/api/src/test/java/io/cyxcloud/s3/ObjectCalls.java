package io.cyxcloud.s3;

import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.HttpDate;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.StringTokenizer;
import java.util.TreeMap;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetPartRequest;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.ObjectAttributes;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.OptionalObjectAttributes;
import software.amazon.awssdk.services.s3.model.Part;
import software.amazon.awssdk.services.s3.model.Tag;

/** Writes, reads and lists objects with every property, for {@link ResponseModelIT}. */
final class ObjectCalls {
    static final String KMS_KEY = "key";

    private static final String BUCKET = "objects";
    private static final byte[] CONTENT = {1, 2, 3};
    private static final String LOCK_MODE = "x-amz-object-lock-mode";

    private static final Map<String, String> CUSTOMER_KEY =
            Map.of(
                    "x-amz-server-side-encryption-customer-algorithm", "AES256",
                    "x-amz-server-side-encryption-customer-key",
                            "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=",
                    "x-amz-server-side-encryption-customer-key-md5", "tP/LI3N87DFaSk0aoqYgzg==");

    /** The headers of writes. Each set is sent with every kind of write, and read back. */
    private static final List<String> PROPERTIES =
            List.of(
                    """
                    cache-control=a content-disposition=a content-encoding=a content-language=a
                    x-amz-meta-a=b x-amz-tagging=a x-amz-website-redirect-location=/a
                    x-amz-acl=public-read x-amz-storage-class=GLACIER
                    """,
                    """
                    x-amz-server-side-encryption=aws:kms x-amz-server-side-encryption-aws-kms-key-id=key
                    x-amz-server-side-encryption-context=eyJhIjoiYiJ9
                    x-amz-server-side-encryption-bucket-key-enabled=true
                    """,
                    """
                    x-amz-object-lock-mode=GOVERNANCE x-amz-object-lock-event-hold=ON
                    x-amz-object-lock-event-hold-duration-days=1 x-amz-object-lock-legal-hold=OFF
                    """,
                    """
                    x-amz-object-lock-mode=GOVERNANCE x-amz-object-lock-event-hold=ON
                    x-amz-object-lock-event-hold-duration-years=1 x-amz-object-lock-legal-hold=OFF
                    """,
                    """
                    x-amz-object-lock-mode=GOVERNANCE x-amz-object-lock-legal-hold=ON
                    x-amz-object-lock-retain-until-date=2999-01-01T00:00:00Z
                    """);

    private final S3Client s3;

    ObjectCalls(S3Client s3) {
        this.s3 = s3;
    }

    void run() {
        s3.createBucket(b ->
                b.bucket(BUCKET).objectOwnership("ObjectWriter").objectLockEnabledForBucket(true));
        LifecycleRule rule =
                LifecycleRule.builder()
                        .status("Enabled")
                        .filter(f -> f.prefix(""))
                        .expiration(e -> e.days(90))
                        .abortIncompleteMultipartUpload(a -> a.daysAfterInitiation(9))
                        .build();
        s3.putBucketLifecycleConfiguration(
                b -> b.bucket(BUCKET).lifecycleConfiguration(c -> c.rules(rule)));
        put("source", Map.of("expires", HttpDate.format(0)));
        read("source", Map.of());
        for (int i = 0; i < PROPERTIES.size(); i++) {
            Map<String, String> headers = new TreeMap<>();
            new StringTokenizer(PROPERTIES.get(i))
                    .asIterator()
                    .forEachRemaining(word -> {
                        String[] pair = word.toString().split("=", 2);
                        headers.put(pair[0], pair[1]);
                    });
            write("a" + i, headers, Map.of());
            if (headers.containsKey(LOCK_MODE)) {
                readLock("a" + i);
            }
        }
        write("customer", CUSTOMER_KEY, CUSTOMER_KEY);
        for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
            write("d/" + algorithm, Map.of("x-amz-checksum-algorithm", algorithm.name()), Map.of());
        }
        subresources();
        annotations();
        deletions();
        listings();
    }

    /** Writes an object in every way, and reads it. */
    private void write(String key, Map<String, String> headers, Map<String, String> customerKey) {
        put(key, headers);
        s3.copyObject(b ->
                b.sourceBucket(BUCKET)
                        .sourceKey("source")
                        .destinationBucket(BUCKET)
                        .destinationKey(key)
                        .overrideConfiguration(with(headers)));
        s3.abortMultipartUpload(b -> b.bucket(BUCKET).key(key).uploadId(start(key, headers)));
        start(key, headers); // stays open for the listings
        upload(key, start(key, headers), customerKey);
        read(key, customerKey);
    }

    private void put(String key, Map<String, String> headers) {
        s3.putObject(
                b -> b.bucket(BUCKET).key(key).overrideConfiguration(with(headers)),
                RequestBody.fromBytes(CONTENT));
    }

    private String start(String key, Map<String, String> headers) {
        return s3.createMultipartUpload(
                        b -> b.bucket(BUCKET).key(key).overrideConfiguration(with(headers)))
                .uploadId();
    }

    private void upload(String key, String id, Map<String, String> customerKey) {
        s3.uploadPartCopy(b ->
                b.sourceBucket(BUCKET)
                        .sourceKey("source")
                        .destinationBucket(BUCKET)
                        .destinationKey(key)
                        .uploadId(id)
                        .partNumber(1)
                        .overrideConfiguration(with(customerKey)));
        s3.uploadPart(
                b ->
                        b.bucket(BUCKET)
                                .key(key)
                                .uploadId(id)
                                .partNumber(1)
                                .overrideConfiguration(with(customerKey)),
                RequestBody.fromBytes(CONTENT));
        if (customerKey.isEmpty()) { // GetPart has no members for a customer's key
            GetPartRequest get =
                    GetPartRequest.builder()
                            .bucket(BUCKET)
                            .key(key)
                            .uploadId(id)
                            .partNumber(1)
                            .build();
            s3.getPartAsBytes(get.copy(b -> b.checksumMode("ENABLED")));
            s3.getPartAsBytes(get.copy(b -> b.range("bytes=1-")));
        }
        Part listed = s3.listParts(b -> b.bucket(BUCKET).key(key).uploadId(id)).parts().getFirst();
        CompletedPart.Builder part = CompletedPart.builder();
        for (SdkField<?> field : part.sdkFields()) { // the number, the ETag and the checksum
            field.set(part, listed.getValueForField(field.memberName(), Object.class).orElse(null));
        }
        s3.completeMultipartUpload(b ->
                b.bucket(BUCKET)
                        .key(key)
                        .uploadId(id)
                        .multipartUpload(u -> u.parts(part.build()))
                        .overrideConfiguration(with(customerKey)));
    }

    private void read(String key, Map<String, String> customerKey) {
        Map<String, String> headers = new TreeMap<>(customerKey);
        headers.put("x-amz-checksum-mode", "ENABLED");
        s3.getObjectAsBytes(
                b -> b.bucket(BUCKET).key(key).partNumber(1).overrideConfiguration(with(headers)));
        s3.headObject(
                b -> b.bucket(BUCKET).key(key).partNumber(1).overrideConfiguration(with(headers)));
        s3.getObjectAttributes(b ->
                b.bucket(BUCKET)
                        .key(key)
                        .objectAttributes(ObjectAttributes.knownValues())
                        .overrideConfiguration(with(customerKey)));
        s3.getObjectAcl(b -> b.bucket(BUCKET).key(key));
    }

    private void readLock(String key) {
        s3.getObjectRetention(b -> b.bucket(BUCKET).key(key));
        s3.getObjectLegalHold(b -> b.bucket(BUCKET).key(key));
    }

    private void subresources() {
        Tag tag = Tag.builder().key("a").value("b").build();
        s3.putObjectTagging(b -> b.bucket(BUCKET).key("source").tagging(t -> t.tagSet(tag)));
        s3.getObjectTagging(b -> b.bucket(BUCKET).key("source"));
        s3.deleteObjectTagging(b -> b.bucket(BUCKET).key("source"));
    }

    private void annotations() {
        put("annotated", Map.of());
        for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
            var checksum = algorithm.start();
            checksum.update(ByteBuffer.wrap(CONTENT));
            String name = "n" + algorithm;
            s3.putObjectAnnotation(
                    b ->
                            b.bucket(BUCKET)
                                    .key("annotated")
                                    .annotationName(name)
                                    .overrideConfiguration(
                                            with(Map.of(algorithm.header(), checksum.base64()))),
                    RequestBody.fromBytes(CONTENT));
            s3.getObjectAnnotation(
                    b ->
                            b.bucket(BUCKET)
                                    .key("annotated")
                                    .annotationName(name)
                                    .checksumMode("ENABLED"),
                    ResponseTransformer.toBytes());
        }
        String token =
                s3.listObjectAnnotations(b ->
                                b.bucket(BUCKET)
                                        .key("annotated")
                                        .annotationPrefix("n")
                                        .maxAnnotationResults(1))
                        .nextContinuationToken();
        s3.listObjectAnnotations(b -> b.bucket(BUCKET).key("annotated").continuationToken(token));
        s3.deleteObjectAnnotation(b -> b.bucket(BUCKET).key("annotated").annotationName("nMD5"));
    }

    private void deletions() {
        String marker = s3.deleteObject(b -> b.bucket(BUCKET).key("0")).versionId();
        ObjectIdentifier deleted = ObjectIdentifier.builder().key("0").versionId(marker).build();
        ObjectIdentifier invalid = ObjectIdentifier.builder().key("0").versionId("none").build();
        s3.deleteObjects(b -> b.bucket(BUCKET).delete(d -> d.objects(deleted, invalid)));
        s3.deleteObject(b -> b.bucket(BUCKET).key("0"));
    }

    /** Lists everything, and then in pages with every parameter. */
    private void listings() {
        OptionalObjectAttributes status = OptionalObjectAttributes.RESTORE_STATUS;
        s3.listObjects(b -> b.bucket(BUCKET).delimiter("/").optionalObjectAttributes(status));
        s3.listObjects(b ->
                b.bucket(BUCKET)
                        .prefix("a")
                        .delimiter("/")
                        .marker("a")
                        .maxKeys(1)
                        .encodingType("url"));
        s3.listObjectsV2(b ->
                b.bucket(BUCKET).delimiter("/").fetchOwner(true).optionalObjectAttributes(status));
        String token =
                s3.listObjectsV2(b ->
                                b.bucket(BUCKET)
                                        .prefix("a")
                                        .startAfter("a")
                                        .maxKeys(1)
                                        .encodingType("url"))
                        .nextContinuationToken();
        s3.listObjectsV2(b -> b.bucket(BUCKET).continuationToken(token));
        s3.listObjectVersions(
                b -> b.bucket(BUCKET).delimiter("/").optionalObjectAttributes(status));
        var versions =
                s3.listObjectVersions(
                        b -> b.bucket(BUCKET).prefix("a").maxKeys(1).encodingType("url"));
        s3.listObjectVersions(b ->
                b.bucket(BUCKET)
                        .keyMarker(versions.nextKeyMarker())
                        .versionIdMarker(versions.nextVersionIdMarker()));
        s3.listMultipartUploads(b -> b.bucket(BUCKET).delimiter("/"));
        var uploads =
                s3.listMultipartUploads(
                        b -> b.bucket(BUCKET).prefix("a").maxUploads(1).encodingType("url"));
        s3.listMultipartUploads(b ->
                b.bucket(BUCKET)
                        .keyMarker(uploads.nextKeyMarker())
                        .uploadIdMarker(uploads.nextUploadIdMarker()));
    }

    private static AwsRequestOverrideConfiguration with(Map<String, String> headers) {
        AwsRequestOverrideConfiguration.Builder request = AwsRequestOverrideConfiguration.builder();
        headers.forEach(request::putHeader);
        return request.build();
    }
}
