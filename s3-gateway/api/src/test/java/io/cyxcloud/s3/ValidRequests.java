package io.cyxcloud.s3;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobSpec;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.operations.core.ApiOperation;
import io.cyxcloud.s3.protocol.core.Hashes;
import io.cyxcloud.s3.protocol.core.Query;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** For each operation, a request that is valid in the initial state of {@link ProbedGateway}. */
final class ValidRequests {
    /** Replaced by the id of the open upload when the request is sent. */
    static final String UPLOAD = "UPLOAD-ID";

    static final String CONTENT = "content";
    static final String KMS_KEY = "named";

    /** The path of an empty object that is not locked. */
    static final String UNLOCKED = "/bucket/unlocked";

    private static final String ETAG =
            Hashes.hex(MessageDigests.md5().digest(CONTENT.getBytes(StandardCharsets.UTF_8)));
    private static final String TAG = "<Tag><Key>a</Key><Value>b</Value></Tag>";
    private static final String GRANT =
            "<Grant><Grantee><ID>"
                    + "a".repeat(64)
                    + "</ID></Grantee><Permission>READ</Permission></Grant>";
    private static final String KEY_FILTER =
            "<Filter><S3Key><FilterRule><Name>prefix</Name><Value>a</Value></FilterRule></S3Key></Filter>";

    private ValidRequests() {}

    static Probe of(ApiOperation api) {
        Map<String, String> fields = new TreeMap<>(extraFields(api.name()));
        for (Query.Parameter selector : api.route().selectors()) {
            String value = selector.value().startsWith("{") ? "1" : selector.value();
            fields.put("?" + selector.name(), selector.name().equals("uploadId") ? UPLOAD : value);
        }
        if (api.name().startsWith("Listen")) { // ListenIT covers the filters.
            fields.putAll(Map.of("?events", "s3:ObjectCreated:Put", "?prefix", "", "?suffix", ""));
        }
        if (api.route().header() != null) {
            fields.put(api.route().header(), "bucket/source");
        }
        String bucket =
                switch (api.name()) {
                    case "CreateBucket" -> "/new";
                    case "DeleteBucket" -> "/empty";
                    default -> "/bucket";
                };
        String root = api.root();
        String body =
                root == null
                        ? rawBody(api.name())
                        : "<%s>%s</%s>".formatted(root, document(root), root);
        boolean needsUnlocked = api.name().equals("UpdateObjectEncryption");
        String path =
                needsUnlocked
                        ? UNLOCKED
                        : api.name().contains("ObjectAnnotation")
                                ? "/bucket/source"
                                : api.route().path().replace("/b", bucket);
        return new Probe(api.route().method(), path, fields, body);
    }

    /** Lets a bucket replicate to the bucket {@code target}, as an operator would. */
    static void registerTarget(Metadata metadata, String bucket) {
        JobRow job =
                JobRow.of(
                                new JobSpec(
                                        JobKind.REPLICATION.id(bucket),
                                        JobKind.REPLICATION,
                                        bucket,
                                        metadata.bucket(bucket).orElseThrow().bucket(),
                                        "",
                                        "",
                                        "",
                                        0,
                                        "{\"bucket\":\"target\"}",
                                        false))
                        .withRevision(new CommandId(UUID.randomUUID()));
        metadata.execute(new BucketCommand.SaveJob(job.revision(), bucket, job.id(), null, job));
    }

    private static Map<String, String> extraFields(String operation) {
        return switch (operation) {
            case "CopyObject" ->
                    Map.of(
                            "x-amz-metadata-directive",
                            "REPLACE",
                            "x-amz-tagging-directive",
                            "REPLACE");
            case "GetObjectAttributes" -> Map.of("x-amz-object-attributes", "ObjectParts");
            case "POST Object" -> Map.of("content-type", "multipart/form-data; boundary=b");
            default -> Map.of();
        };
    }

    private static String rawBody(String operation) {
        return switch (operation) {
            case "PutObject", "UploadPart", "PutObjectAnnotation" -> CONTENT;
            case "PutBucketPolicy" ->
                    """
                    {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:PutObject",
                     "Resource": "arn:aws:s3:::bucket/*"}]}
                    """;
            case "POST Object" ->
                    """
                    --b\r
                    Content-Disposition: form-data; name="key"\r
                    \r
                    k\r
                    --b\r
                    Content-Disposition: form-data; name="file"; filename="f"\r
                    \r
                    content\r
                    --b--\r
                    """;
            default -> "";
        };
    }

    private static String document(String root) {
        return switch (root) {
            case "AbacStatus" -> "<Status>Disabled</Status>";
            case "AccelerateConfiguration" -> "<Status>Suspended</Status>";
            case "AccessControlPolicy" -> "<AccessControlList>" + GRANT + "</AccessControlList>";
            case "BucketLoggingStatus" ->
                    """
                    <LoggingEnabled><TargetBucket>bucket</TargetBucket><TargetPrefix>l</TargetPrefix>
                    <TargetGrants>%s</TargetGrants></LoggingEnabled>
                    """
                            .formatted(GRANT);
            case "CompleteMultipartUpload" ->
                    "<Part><PartNumber>1</PartNumber><ETag>" + ETAG + "</ETag></Part>";
            case "CORSConfiguration" ->
                    "<CORSRule><AllowedMethod>GET</AllowedMethod><AllowedOrigin>*</AllowedOrigin></CORSRule>";
            case "CreateBucketConfiguration" -> "<Tags>" + TAG + "</Tags>";
            case "DefaultStorageClassConfiguration" ->
                    "<DefaultStorageClass>STANDARD_IA</DefaultStorageClass>";
            case "Delete" -> "<Object><Key>k</Key></Object>";
            case "InventoryConfiguration" ->
                    """
                    <Id>1</Id><IsEnabled>true</IsEnabled>
                    <IncludedObjectVersions>All</IncludedObjectVersions>
                    <Schedule><Frequency>Daily</Frequency></Schedule>
                    <Destination><S3BucketDestination><Bucket>arn:aws:s3:::bucket</Bucket>
                    <Format>CSV</Format></S3BucketDestination></Destination>
                    """;
            case "LegalHold" -> "<Status>ON</Status>";
            case "LifecycleConfiguration" ->
                    "<Rule><Status>Enabled</Status><Filter/><Expiration><Days>1</Days></Expiration></Rule>";
            case "NotificationConfiguration" ->
                    """
                    <TopicConfiguration><Topic>arn:aws:sns:::target</Topic>
                    <Event>s3:ObjectCreated:*</Event>%s</TopicConfiguration>
                    <QueueConfiguration><Queue>arn:aws:sqs:::target</Queue>
                    <Event>s3:ObjectRemoved:*</Event>%s</QueueConfiguration>
                    """
                            .formatted(KEY_FILTER, KEY_FILTER);
            case "ObjectLockConfiguration" ->
                    """
                    <ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>
                    <Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule>
                    """;
            case "ObjectEncryption" -> "<SSE-KMS><KMSKeyArn>" + KMS_KEY + "</KMSKeyArn></SSE-KMS>";
            case "OwnershipControls" ->
                    "<Rule><ObjectOwnership>ObjectWriter</ObjectOwnership></Rule>";
            case "PublicAccessBlockConfiguration" -> "";
            case "ReplicationConfiguration" ->
                    "<Rule><Status>Enabled</Status><Destination><Bucket>arn:aws:s3:::target</Bucket></Destination></Rule>";
            case "RequestPaymentConfiguration" -> "<Payer>BucketOwner</Payer>";
            case "RestoreRequest" -> "<Days>1</Days>";
            case "Retention" ->
                    "<Mode>COMPLIANCE</Mode><RetainUntilDate>2999-01-01T00:00:00Z</RetainUntilDate>";
            case "ServerSideEncryptionConfiguration" ->
                    """
                    <Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>aws:kms</SSEAlgorithm>
                    </ApplyServerSideEncryptionByDefault></Rule>
                    """;
            case "Tagging" -> "<TagSet>" + TAG + "</TagSet>";
            case "VersioningConfiguration" -> "<Status>Enabled</Status>";
            case "WebsiteConfiguration" ->
                    """
                    <IndexDocument><Suffix>index.html</Suffix></IndexDocument><RoutingRules>
                    <RoutingRule><Redirect><HostName>example.com</HostName></Redirect></RoutingRule>
                    </RoutingRules>
                    """;
            default -> throw new AssertionError("add a valid " + root + " document");
        };
    }
}
