package io.cyxcloud.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Attribute;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.object.AttributeRule;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.value.EventHold;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;

/**
 * Writes objects that have every {@link Attribute}, and compares what a path makes of them with the
 * table.
 */
public final class AttributedObjects implements AutoCloseable {
    /**
     * Some attributes exclude each other. Each sample has all the others, and its name is its key.
     */
    public enum Sample {
        /** Has a fixed retention and a KMS key. */
        KMS_KEY,
        /** Has an event hold and the cluster's key. */
        EVENT_HOLD,
        /** Has a fixed retention and a customer's key, and therefore no annotations. */
        CUSTOMER_KEY
    }

    /** The SSE-C key of {@link Sample#CUSTOMER_KEY} in Base64: 32 zero bytes. */
    public static final String CUSTOMER_KEY = "A".repeat(43) + "=";

    public static final String CUSTOMER_KEY_MD5 = "cLyPS3KoaSFGi/joRB3OUQ==";

    private static final String KMS_KEY = "attributed";
    private static final int PART_BYTES = 5 << 20;
    private static final byte[] CONTENT = TestBucketClient.content(PART_BYTES + 1_000);

    private final S3AsyncClient s3;
    private final AwsCredentialsProvider writer;
    private final ProcessContext context;
    private final Metadata metadata;

    /**
     * Connects to a cluster, and creates the samples' KMS key unless it exists.
     *
     * @param writer owns the samples. Root does everything else
     */
    public AttributedObjects(TestCluster cluster, AwsCredentialsProvider writer) throws Exception {
        this.writer = writer;
        StringWriter output = new StringWriter();
        if (Commands.run(output, "keys", "create", cluster.option(), KMS_KEY) != 0) {
            assertThat(output.toString()).contains("already exists");
        }
        CyxConfig config = cluster.configuration(PeerRole.OPERATOR).load();
        this.s3 = cluster.client();
        this.context = ProcessContext.connect(config, false, _ -> {});
        this.metadata = context.metadata(config);
    }

    /** Creates a bucket that allows every attribute. */
    public void createBucket(String bucket) {
        s3.createBucket(b ->
                        b.bucket(bucket)
                                .objectLockEnabledForBucket(true)
                                .objectOwnership("ObjectWriter"))
                .join();
    }

    /** Creates a bucket with all samples, and returns their attributes. */
    public Map<Sample, Map<Attribute, Object>> create(String bucket) {
        createBucket(bucket);
        Map<Sample, Map<Attribute, Object>> written = new EnumMap<>(Sample.class);
        for (Sample sample : Sample.values()) {
            put(bucket, sample);
            written.put(sample, read(bucket, sample));
        }
        assertThat(written.values().stream().flatMap(one -> one.keySet().stream()))
                .as("the attributes of the samples")
                .contains(Attribute.values());
        return written;
    }

    /** Writes a sample to a bucket from {@link #createBucket}. */
    public void put(String bucket, Sample sample) {
        String key = sample.name();
        var secret =
                customerKey(sample == Sample.CUSTOMER_KEY).toBuilder()
                        .credentialsProvider(writer)
                        .build();
        var start =
                CreateMultipartUploadRequest.builder()
                        .bucket(bucket)
                        .key(key)
                        .overrideConfiguration(secret);
        describe(start, sample);
        String upload =
                await("the gateway to load the KMS key")
                        .atMost(Duration.ofSeconds(30))
                        .ignoreExceptionsMatching(e -> e.toString().contains("does not exist"))
                        .until(() -> s3.createMultipartUpload(start.build()).join(), _ -> true)
                        .uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        for (int number : List.of(1, 2)) {
            byte[] bytes =
                    Arrays.copyOfRange(
                            CONTENT,
                            (number - 1) * PART_BYTES,
                            Math.min(CONTENT.length, number * PART_BYTES));
            var part =
                    s3.uploadPart(
                                    b ->
                                            b.bucket(bucket)
                                                    .key(key)
                                                    .uploadId(upload)
                                                    .partNumber(number)
                                                    .checksumAlgorithm("SHA256")
                                                    .overrideConfiguration(secret),
                                    AsyncRequestBody.fromBytes(bytes))
                            .join();
            parts.add(
                    CompletedPart.builder()
                            .partNumber(number)
                            .eTag(part.eTag())
                            .checksumSHA256(part.checksumSHA256())
                            .build());
        }
        s3.completeMultipartUpload(b ->
                        b.bucket(bucket)
                                .key(key)
                                .uploadId(upload)
                                .multipartUpload(m -> m.parts(parts))
                                .overrideConfiguration(secret))
                .join();
        if (sample != Sample.CUSTOMER_KEY) {
            annotate(bucket, key, "inline", "text");
            annotate(bucket, key, "packed", "text".repeat(5_000));
        }
    }

    private static void describe(CreateMultipartUploadRequest.Builder request, Sample sample) {
        request.checksumAlgorithm("SHA256")
                .storageClass("STANDARD_IA")
                .contentType("text/x-sample")
                .cacheControl("max-age=7")
                .contentDisposition("inline")
                .contentEncoding("identity")
                .contentLanguage("fi")
                .expires(Instant.parse("2040-01-11T00:00:00Z"))
                .websiteRedirectLocation("/elsewhere")
                .metadata(Map.of("colour", "blue"))
                .tagging("kind=sample")
                .grantRead("uri=\"http://acs.amazonaws.com/groups/s3/LogDelivery\"")
                .objectLockLegalHoldStatus("ON")
                .objectLockMode("GOVERNANCE");
        if (sample == Sample.EVENT_HOLD) {
            request.objectLockEventHold("ON").objectLockEventHoldDurationDays(1);
        } else {
            request.objectLockRetainUntilDate(Instant.parse("2090-01-01T00:00:00Z"));
        }
        if (sample == Sample.KMS_KEY) {
            request.serverSideEncryption("aws:kms").ssekmsKeyId(KMS_KEY);
        }
    }

    private void annotate(String bucket, String key, String name, String text) {
        s3.putObjectAnnotation(
                        b -> b.bucket(bucket).key(key).annotationName(name),
                        AsyncRequestBody.fromString(text))
                .join();
    }

    /** Deletes a bucket from {@link #create}, in spite of its locks. */
    public void delete(String bucket) {
        for (var version : s3.listObjectVersions(b -> b.bucket(bucket)).join().versions()) {
            s3.putObjectLegalHold(b ->
                            b.bucket(bucket)
                                    .key(version.key())
                                    .legalHold(hold -> hold.status("OFF")))
                    .join();
            s3.deleteObject(b ->
                            b.bucket(bucket)
                                    .key(version.key())
                                    .versionId(version.versionId())
                                    .bypassGovernanceRetention(true))
                    .join();
        }
        s3.deleteBucket(b -> b.bucket(bucket)).join();
    }

    /** Asserts that a bucket has what the table says of each sample. */
    public void assertCarried(
            AttributePath path, Map<Sample, Map<Attribute, Object>> sources, String bucket) {
        sources.forEach(
                (sample, source) -> assertCarried(path::rule, source, read(bucket, sample)));
    }

    /**
     * Asserts that a result follows the rules. There must be none if the source has a rejected
     * attribute.
     */
    public static void assertCarried(
            Function<Attribute, AttributeRule> rules,
            Map<Attribute, Object> source,
            Map<Attribute, Object> result) {
        if (source.keySet().stream().map(rules).anyMatch(AttributeRule.REJECTED::equals)) {
            assertThat(result).as("the result of a rejected source").isEmpty();
            return;
        }
        assertThat(result).as("the result").isNotEmpty();
        assertThat(source.keySet())
                .filteredOn(one -> Objects.equals(source.get(one), result.get(one)))
                .as("the kept attributes")
                .containsExactlyElementsOf(
                        source.keySet().stream()
                                .filter(one -> rules.apply(one) == AttributeRule.KEPT)
                                .toList());
    }

    /**
     * Checks the bytes of a sample and returns the attributes that it has; none if it is missing.
     */
    public Map<Attribute, Object> read(String bucket, Sample sample) {
        String key = sample.name();
        Map<Attribute, Object> values = new EnumMap<>(Attribute.class);
        ObjectRow row =
                metadata.bucket(bucket)
                        .flatMap(found -> metadata.object(found.bucket(), key))
                        .orElse(null);
        if (row == null) {
            return values;
        }
        for (Attribute attribute : Attribute.values()) {
            values.compute(attribute, (_, _) -> value(attribute, bucket, key, row));
        }
        values.values().removeAll(List.of(Map.of(), List.of(), false));
        var secret = customerKey(values.containsKey(Attribute.CUSTOMER_KEY));
        byte[] bytes =
                s3.getObject(
                                b -> b.bucket(bucket).key(key).overrideConfiguration(secret),
                                AsyncResponseTransformer.toBytes())
                        .join()
                        .asByteArrayUnsafe();
        assertThat(Arrays.mismatch(bytes, CONTENT)).as("the first wrong byte").isEqualTo(-1);
        return values;
    }

    private @Nullable Object value(Attribute attribute, String bucket, String key, ObjectRow row) {
        ObjectContent content = row.version().content();
        ObjectAttributes all = row.version().attributes();
        Map<String, String> headers = new HashMap<>(all.headers());
        String redirect = headers.remove(ObjectAttributes.REDIRECT);
        boolean isHeld = all.retention() != null && all.retention().eventHold() == EventHold.ON;
        Acl acl = all.acl();
        return switch (attribute) {
            case VERSION_ID -> row.name();
            case MODIFIED -> row.modifiedMs();
            case ETAG -> content.etag();
            case CHECKSUMS -> content.checksums();
            case PARTS ->
                    content.body() instanceof ObjectBody.Streamed body
                                    && content.partEtag(0) != null
                            ? List.of(
                                    body.partLengths(),
                                    content.partEtags(),
                                    content.partChecksums())
                            : null;
            case STORAGE_CLASS -> all.storageClass();
            case HEADERS -> headers;
            case REDIRECT -> redirect;
            case USER_METADATA -> all.userMetadata();
            case TAGS -> all.tags();
            case RETENTION -> isHeld ? null : all.retention();
            case EVENT_HOLD -> isHeld ? all.retention() : null;
            case LEGAL_HOLD -> all.legalHold();
            case OWNER -> acl == null ? null : acl.owner();
            case GRANTS -> acl == null ? null : acl.grants();
            case KMS_KEY ->
                    all.encryption() instanceof Encryption.KmsEncryption named ? named : null;
            case CUSTOMER_KEY -> all.encryption() instanceof Encryption.CustomerKeyEncryption;
            case ANNOTATIONS ->
                    all.encryption() instanceof Encryption.CustomerKeyEncryption
                            ? null
                            : annotations(bucket, key);
        };
    }

    private Map<String, String> annotations(String bucket, String key) {
        Map<String, String> texts = new HashMap<>();
        for (var one :
                s3.listObjectAnnotations(b -> b.bucket(bucket).key(key)).join().annotations()) {
            String name = one.annotationName();
            texts.put(
                    name,
                    s3.getObjectAnnotation(
                                    b -> b.bucket(bucket).key(key).annotationName(name),
                                    AsyncResponseTransformer.toBytes())
                            .join()
                            .asUtf8String());
        }
        return texts;
    }

    private static AwsRequestOverrideConfiguration customerKey(boolean isNeeded) {
        var request = AwsRequestOverrideConfiguration.builder();
        if (isNeeded) {
            String prefix = "x-amz-server-side-encryption-customer-";
            request.putHeader(prefix + "algorithm", "AES256")
                    .putHeader(prefix + "key", CUSTOMER_KEY)
                    .putHeader(prefix + "key-MD5", CUSTOMER_KEY_MD5);
        }
        return request.build();
    }

    /** Returns a log time, Unix ms, after all writes so far and before all later ones. */
    public long markTime() {
        long markMs = System.currentTimeMillis();
        await().until(() -> System.currentTimeMillis() > markMs);
        return markMs;
    }

    @Override
    public void close() {
        context.close();
        s3.close();
    }
}
