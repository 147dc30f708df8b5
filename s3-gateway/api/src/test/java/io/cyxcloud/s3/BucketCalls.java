package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.notification.BucketNotifications;
import io.cyxcloud.events.notification.NotificationRule;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.client.NotificationDocument;
import io.cyxcloud.s3.notification.core.NotificationParser;
import io.cyxcloud.s3.request.S3ErrorMapper;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** Configures buckets and reads the settings back, for {@link ResponseModelIT}. */
final class BucketCalls {
    private static final String BUCKET = "settings";
    private static final String TAG = "<Tag><Key>a</Key><Value>b</Value></Tag>";
    private static final String SIZES =
            "<ObjectSizeGreaterThan>1</ObjectSizeGreaterThan><ObjectSizeLessThan>9</ObjectSizeLessThan>";
    private static final String GRANTS =
            """
            <Grant><Grantee><ID>%s</ID></Grantee><Permission>READ</Permission></Grant>
            <Grant><Grantee><URI>http://acs.amazonaws.com/groups/global/AllUsers</URI></Grantee>
            <Permission>READ</Permission></Grant>
            """
                    .formatted("a".repeat(64));

    private final LoopbackGateway gateway;
    private final S3Client s3;

    BucketCalls(LoopbackGateway gateway, S3Client s3) {
        this.gateway = gateway;
        this.s3 = s3;
    }

    void run() {
        buckets();
        access();
        simpleSettings();
        objectLock();
        lifecycle();
        website();
        deliveries();
        replication();
        notifications();
    }

    private void buckets() {
        s3.createBucket(b ->
                b.bucket(BUCKET).objectOwnership("ObjectWriter").objectLockEnabledForBucket(true));
        s3.createBucket(b -> b.bucket(BUCKET + "2"));
        s3.headBucket(b -> b.bucket(BUCKET));
        s3.listBuckets(b -> b.prefix(BUCKET).maxBuckets(1));
    }

    private void replication() {
        ValidRequests.registerTarget(gateway.placement().metadata(), BUCKET);
        String common =
                """
                <ID>r</ID><Priority>1</Priority><Status>Enabled</Status>
                <DeleteMarkerReplication><Status>Disabled</Status></DeleteMarkerReplication>
                <ExistingObjectReplication><Status>Enabled</Status></ExistingObjectReplication>
                <SourceSelectionCriteria>
                <SseKmsEncryptedObjects><Status>Enabled</Status></SseKmsEncryptedObjects>
                <ReplicaModifications><Status>Disabled</Status></ReplicaModifications>
                </SourceSelectionCriteria>
                <Destination><Bucket>arn:aws:s3:::target</Bucket><StorageClass>GLACIER</StorageClass>
                <EncryptionConfiguration><ReplicaKmsKeyID>k</ReplicaKmsKeyID></EncryptionConfiguration>
                </Destination>\
                """;
        for (String filter :
                List.of(
                        "<Filter>" + TAG + "</Filter>",
                        "<Filter><And><Prefix>k</Prefix>" + TAG + "</And></Filter>",
                        "<Filter><Prefix>k</Prefix></Filter>",
                        "<Prefix>k</Prefix>")) {
            put(
                    "replication",
                    "ReplicationConfiguration",
                    "<Role>r</Role><Rule>" + filter + common + "</Rule>");
            s3.getBucketReplication(b -> b.bucket(BUCKET));
        }
        s3.putObject(
                b -> b.bucket(BUCKET).key("k").checksumAlgorithm("CRC32"), RequestBody.empty());
        s3.headObject(b -> b.bucket(BUCKET).key("k"));
        s3.getObjectAsBytes(b -> b.bucket(BUCKET).key("k"));
    }

    private void access() {
        put("acl", "AccessControlPolicy", "<AccessControlList>" + GRANTS + "</AccessControlList>");
        s3.getBucketAcl(b -> b.bucket(BUCKET));
        s3.getBucketOwnershipControls(b -> b.bucket(BUCKET));
        String policy =
                """
                {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject",
                 "Resource": "arn:aws:s3:::settings/*"}]}
                """;
        s3.putBucketPolicy(b -> b.bucket(BUCKET).policy(policy));
        s3.getBucketPolicy(b -> b.bucket(BUCKET));
        s3.getBucketPolicyStatus(b -> b.bucket(BUCKET));
        put("publicAccessBlock", "PublicAccessBlockConfiguration", "");
        s3.getPublicAccessBlock(b -> b.bucket(BUCKET));
        s3.getBucketAbac(b -> b.bucket(BUCKET));
    }

    private void simpleSettings() {
        s3.getBucketDefaultStorageClass(b -> b.bucket(BUCKET));
        s3.getBucketVersioning(b -> b.bucket(BUCKET));
        s3.getBucketRequestPayment(b -> b.bucket(BUCKET));
        put("tagging", "Tagging", "<TagSet>" + TAG + "</TagSet>");
        s3.getBucketTagging(b -> b.bucket(BUCKET));
        put(
                "cors",
                "CORSConfiguration",
                """
                <CORSRule><ID>a</ID><AllowedHeader>a</AllowedHeader><AllowedMethod>GET</AllowedMethod>
                <AllowedOrigin>*</AllowedOrigin><ExposeHeader>a</ExposeHeader>
                <MaxAgeSeconds>1</MaxAgeSeconds></CORSRule>
                """);
        s3.getBucketCors(b -> b.bucket(BUCKET));
        put(
                "encryption",
                "ServerSideEncryptionConfiguration",
                """
                <Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>aws:kms</SSEAlgorithm>
                <KMSMasterKeyID>key</KMSMasterKeyID></ApplyServerSideEncryptionByDefault>
                <BucketKeyEnabled>true</BucketKeyEnabled>
                <BlockedEncryptionTypes><EncryptionType>NONE</EncryptionType></BlockedEncryptionTypes>
                </Rule>
                """);
        s3.getBucketEncryption(b -> b.bucket(BUCKET));
    }

    private void objectLock() {
        for (String period : List.of("<Days>1</Days>", "<Years>1</Years>")) {
            for (String retention :
                    List.of(period, "<DefaultEventHold>" + period + "</DefaultEventHold>")) {
                put(
                        "object-lock",
                        "ObjectLockConfiguration",
                        """
                        <ObjectLockEnabled>Enabled</ObjectLockEnabled>
                        <Rule><DefaultRetention><Mode>GOVERNANCE</Mode>%s</DefaultRetention></Rule>
                        """
                                .formatted(retention));
                s3.getObjectLockConfiguration(b -> b.bucket(BUCKET));
            }
        }
    }

    private void lifecycle() {
        String expiration = "<Expiration><Days>90</Days></Expiration>";
        for (String rule :
                List.of(
                        "<Prefix>a</Prefix><Expiration><Date>2999-01-01T00:00:00Z</Date></Expiration>",
                        "<Filter>" + TAG + "</Filter>" + expiration,
                        "<Filter><ObjectSizeGreaterThan>1</ObjectSizeGreaterThan></Filter>"
                                + expiration,
                        "<Filter><ObjectSizeLessThan>9</ObjectSizeLessThan></Filter>" + expiration,
                        "<Filter><And><Prefix>a</Prefix>"
                                + TAG
                                + SIZES
                                + "</And></Filter>"
                                + expiration,
                        """
                        <Filter/><Transition><Days>30</Days>
                        <StorageClass>GLACIER</StorageClass></Transition>
                        <NoncurrentVersionTransition><NoncurrentDays>30</NoncurrentDays>
                        <NewerNoncurrentVersions>1</NewerNoncurrentVersions>
                        <StorageClass>GLACIER</StorageClass></NoncurrentVersionTransition>
                        """,
                        """
                        <Filter/><Transition><Date>2999-01-01T00:00:00Z</Date>
                        <StorageClass>GLACIER</StorageClass></Transition>
                        """,
                        """
                        <Filter><Prefix>a</Prefix></Filter>
                        <Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>
                        <NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>
                        <NewerNoncurrentVersions>1</NewerNoncurrentVersions></NoncurrentVersionExpiration>
                        <AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation>
                        </AbortIncompleteMultipartUpload>
                        """)) {
            put(
                    "lifecycle",
                    "LifecycleConfiguration",
                    "<Rule><Status>Enabled</Status>" + rule + "</Rule>");
            s3.getBucketLifecycleConfiguration(b -> b.bucket(BUCKET));
        }
    }

    private void website() {
        String host = "<HostName>example.com</HostName><Protocol>https</Protocol>";
        put(
                "website",
                "WebsiteConfiguration",
                "<RedirectAllRequestsTo>" + host + "</RedirectAllRequestsTo>");
        s3.getBucketWebsite(b -> b.bucket(BUCKET));
        put(
                "website",
                "WebsiteConfiguration",
                """
                <IndexDocument><Suffix>a</Suffix></IndexDocument>
                <ErrorDocument><Key>a</Key></ErrorDocument><RoutingRules>
                <RoutingRule><Condition><HttpErrorCodeReturnedEquals>404</HttpErrorCodeReturnedEquals>
                <KeyPrefixEquals>a</KeyPrefixEquals></Condition>
                <Redirect>%s<HttpRedirectCode>302</HttpRedirectCode>
                <ReplaceKeyPrefixWith>b</ReplaceKeyPrefixWith></Redirect></RoutingRule>
                <RoutingRule><Redirect><ReplaceKeyWith>b</ReplaceKeyWith></Redirect></RoutingRule>
                </RoutingRules>
                """
                        .formatted(host));
        s3.getBucketWebsite(b -> b.bucket(BUCKET));
    }

    private void deliveries() {
        for (String format :
                List.of(
                        "<SimplePrefix/>",
                        "<PartitionedPrefix><PartitionDateSource>EventTime</PartitionDateSource></PartitionedPrefix>")) {
            put(
                    "logging",
                    "BucketLoggingStatus",
                    """
                    <LoggingEnabled><TargetBucket>settings</TargetBucket><TargetPrefix>a</TargetPrefix>
                    <TargetGrants>%s</TargetGrants>
                    <TargetObjectKeyFormat>%s</TargetObjectKeyFormat></LoggingEnabled>
                    """
                            .formatted(GRANTS, format));
            s3.getBucketLogging(b -> b.bucket(BUCKET));
        }
        put(
                "inventory&id=a",
                "InventoryConfiguration",
                """
                <Id>a</Id><IsEnabled>true</IsEnabled><Filter><Prefix>a</Prefix></Filter>
                <IncludedObjectVersions>All</IncludedObjectVersions>
                <Schedule><Frequency>Daily</Frequency></Schedule>
                <OptionalFields><Field>Size</Field></OptionalFields>
                <Destination><S3BucketDestination><AccountId>root</AccountId>
                <Bucket>arn:aws:s3:::settings</Bucket><Format>CSV</Format><Prefix>a</Prefix>
                <Encryption><SSE-S3/></Encryption></S3BucketDestination></Destination>
                """);
        s3.getBucketInventoryConfiguration(b -> b.bucket(BUCKET).id("a"));
        s3.listBucketInventoryConfigurations(b -> b.bucket(BUCKET));
    }

    /** Stores the rules directly, because the gateway has no notification targets. */
    private void notifications() {
        byte[] document =
                ProbedGateway.valid("PutBucketNotificationConfiguration")
                        .body()
                        .getBytes(StandardCharsets.UTF_8);
        List<NotificationRule> rules =
                new NotificationParser("target"::equals, UUID::randomUUID).parse(document);
        Metadata metadata = gateway.placement().metadata();
        BucketRow row = metadata.bucket(BUCKET).orElseThrow();
        S3ErrorMapper.done(
                metadata.execute(
                        new BucketCommand.ConfigureBucket(
                                new CommandId(UUID.randomUUID()),
                                BUCKET,
                                BucketSetting.NOTIFICATION,
                                NotificationDocument.of(
                                        new BucketNotifications(BUCKET, row.owner(), rules)),
                                row.createdMs(),
                                row.bucket())));
        s3.getBucketNotificationConfiguration(b -> b.bucket(BUCKET));
    }

    private void put(String subresource, String root, String content) {
        String document = "<%s>%s</%s>".formatted(root, content, root);
        RawHttp.Response response =
                new RawHttp(gateway).signed("PUT /" + BUCKET + "?" + subresource, document);
        assertThat(response.status()).as("%s: %s", document, response.body()).isIn(200, 204);
    }
}
