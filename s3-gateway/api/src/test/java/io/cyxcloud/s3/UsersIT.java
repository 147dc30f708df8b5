package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyCreated;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyDeleted;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyStatusChanged;
import io.cyxcloud.events.identity.IdentityEvent.EntityChanged;
import io.cyxcloud.events.identity.IdentityEvent.EntityDeleted;
import io.cyxcloud.events.identity.IdentityEvent.UserCreated;
import io.cyxcloud.events.identity.InlinePolicy;
import io.cyxcloud.events.identity.KeyLimits;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.auth.core.AccessKeys;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.identity.UserCredentials;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.retry.RetryMode;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.Bucket;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.Owner;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Tests two users and root over HTTP. The test creates the identity events itself. */
class UsersIT {
    private static final Credential ROOT = Credential.root("ROOTKEY", "secret", "root-id", "root");
    private static final CommandId COMMAND = new CommandId(UUID.randomUUID());
    private static final ObjectIdentifier K = ObjectIdentifier.builder().key("k").build();

    @TempDir private Path directory;
    private final AccessKeys keys = new AccessKeys();
    private final InMemoryPlacement placement = new InMemoryPlacement();
    private UserCredentials credentials;
    private S3Gateway gateway;
    private S3Client root;
    private S3Client alice;
    private S3Client bob;

    @BeforeEach
    void start() throws IOException {
        FileKeyProvider master = FileKeyProvider.open(directory.resolve("kek"));
        SecretCipher secrets = new SecretCipher(master);
        credentials = new UserCredentials(ROOT, secrets);
        MemoryStreams streams = new MemoryStreams();
        gateway =
                TestGateways.start(
                        GatewayConfig.of("127.0.0.1", 0, ROOT),
                        credentials,
                        placement.metadata(),
                        streams,
                        streams,
                        new InlineBodies(master),
                        _ -> {});
        for (String name : new String[] {"alice", "bob"}) {
            keys.apply(
                    new UserCreated(
                            COMMAND, name, name.toUpperCase(Locale.ROOT), name + "-id", true, 1));
            keys.apply(
                    new AccessKeyCreated(
                            COMMAND,
                            name,
                            name + "-id",
                            name + "-key",
                            secrets.encrypt(name + "-key", name + "-secret"),
                            AccessKeyStatus.ACTIVE,
                            KeyLimits.NONE,
                            2));
        }
        root = client(ROOT.accessKey(), ROOT.secretKey());
        alice = client("alice-key", "alice-secret");
        bob = client("bob-key", "bob-secret");
    }

    @AfterEach
    void stop() {
        root.close();
        alice.close();
        bob.close();
        gateway.close();
    }

    private S3Client client(String accessKey, String secret) {
        return S3Client.builder()
                .endpointOverride(URI.create("http://127.0.0.1:" + gateway.port()))
                .region(Region.US_EAST_1)
                .forcePathStyle(true)
                .overrideConfiguration(o ->
                        o.retryStrategy(RetryMode.STANDARD).retryStrategy(r -> r.maxAttempts(1)))
                .credentialsProvider(
                        StaticCredentialsProvider.create(
                                AwsBasicCredentials.create(accessKey, secret)))
                .build();
    }

    private static void assertFails(int status, String code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> {
                            assertThat(e.statusCode()).isEqualTo(status);
                            assertThat(e.awsErrorDetails().errorCode()).isEqualTo(code);
                        });
    }

    @Test
    void respondsUnavailableUntilKeysAreLoaded() {
        assertFails(503, "ServiceUnavailable", () -> alice.listBuckets());
        assertThat(root.listBuckets().buckets()).isEmpty();
        credentials.setUsers(keys);
        assertThat(alice.listBuckets().buckets()).isEmpty();
        try (S3Client unknownUser = client("nobody-key", "x")) {
            assertFails(403, "InvalidAccessKeyId", () -> unknownUser.listBuckets());
        }
        try (S3Client wrong = client("alice-key", "bob-secret")) {
            assertFails(403, "SignatureDoesNotMatch", () -> wrong.listBuckets());
        }
        credentials.setUsers(null);
        assertFails(503, "ServiceUnavailable", () -> alice.listBuckets());
    }

    @Test
    void aKeyThatIsDisabledOrDeletedIsRejected() {
        credentials.setUsers(keys);
        assertThat(alice.listBuckets().buckets()).isEmpty();
        keys.apply(
                new AccessKeyStatusChanged(
                        COMMAND, "alice", "alice-key", AccessKeyStatus.INACTIVE, 3));
        assertFails(403, "InvalidAccessKeyId", () -> alice.listBuckets());
        keys.apply(
                new AccessKeyStatusChanged(
                        COMMAND, "alice", "alice-key", AccessKeyStatus.ACTIVE, 4));
        assertThat(alice.listBuckets().buckets()).isEmpty();
        keys.apply(new AccessKeyDeleted(COMMAND, "alice", "alice-key", 5));
        assertFails(403, "InvalidAccessKeyId", () -> alice.listBuckets());
        assertThat(bob.listBuckets().buckets()).isEmpty();
    }

    @Test
    void usersAccessOwnBucketsAndRootAccessesAll() {
        credentials.setUsers(keys);
        alice.createBucket(b -> b.bucket("of-alice"));
        alice.putObject(b -> b.bucket("of-alice").key("k"), RequestBody.fromString("hers"));
        bob.createBucket(b -> b.bucket("of-bob"));
        root.createBucket(b -> b.bucket("of-root"));
        assertThat(alice.listBuckets().buckets()).extracting(Bucket::name).containsOnly("of-alice");
        assertThat(bob.listBuckets().buckets()).extracting(Bucket::name).containsOnly("of-bob");
        assertThat(root.listBuckets().buckets())
                .extracting(Bucket::name)
                .containsExactly("of-alice", "of-bob", "of-root");

        assertFails(
                403,
                "AccessDenied",
                () -> bob.getObjectAsBytes(b -> b.bucket("of-alice").key("k")));
        assertFails(403, "AccessDenied", () -> bob.listObjectsV2(b -> b.bucket("of-alice")));
        assertFails(
                403,
                "AccessDenied",
                () -> bob.putObject(b -> b.bucket("of-alice").key("x"), RequestBody.empty()));
        assertFails(
                403, "AccessDenied", () -> bob.deleteObject(b -> b.bucket("of-alice").key("k")));
        assertFails(403, "AccessDenied", () -> bob.deleteBucket(b -> b.bucket("of-alice")));
        assertFails(403, "AccessDenied", () -> bob.getBucketAcl(b -> b.bucket("of-alice")));
        assertFails(
                403,
                "AccessDenied",
                () ->
                        bob.copyObject(b ->
                                b.sourceBucket("of-alice")
                                        .sourceKey("k")
                                        .destinationBucket("of-bob")
                                        .destinationKey("k")));
        assertFails(403, "AccessDenied", () -> alice.listObjectsV2(b -> b.bucket("of-root")));
        assertFails(409, "BucketAlreadyExists", () -> bob.createBucket(b -> b.bucket("of-alice")));
        assertFails(409, "BucketAlreadyExists", () -> root.createBucket(b -> b.bucket("of-alice")));

        assertThat(root.getObjectAsBytes(b -> b.bucket("of-alice").key("k")).asUtf8String())
                .isEqualTo("hers");
    }

    @Test
    void userPolicyGrantsOtherBucketsAndDeniesOwn() {
        credentials.setUsers(keys);
        alice.createBucket(b -> b.bucket("of-alice"));
        alice.putObject(b -> b.bucket("of-alice").key("k"), RequestBody.fromString("hers"));
        bob.createBucket(b -> b.bucket("of-bob"));
        setBobsPolicy(
                """
                {"Statement": [
                  {"Effect": "Allow", "Action": ["s3:GetObject", "s3:DeleteObject"],
                   "Resource": "arn:aws:s3:::of-alice/*"},
                  {"Effect": "Deny", "Action": ["s3:PutObject", "s3:CreateBucket"],
                   "Resource": "*"}]}
                """);
        assertThat(bob.getObjectAsBytes(b -> b.bucket("of-alice").key("k")).asUtf8String())
                .isEqualTo("hers");
        assertFails(403, "AccessDenied", () -> bob.listObjectsV2(b -> b.bucket("of-alice")));
        assertFails(
                403,
                "AccessDenied",
                () -> bob.putObject(b -> b.bucket("of-bob").key("x"), RequestBody.empty()));
        assertFails(403, "AccessDenied", () -> bob.createBucket(b -> b.bucket("more-of-bob")));
        assertThat(bob.listBuckets().buckets())
                .extracting(Bucket::name)
                .containsExactly("of-alice", "of-bob");
        assertThat(bob.listObjectsV2(b -> b.bucket("of-bob")).contents()).isEmpty();
        assertThat(
                        bob.deleteObjects(b ->
                                        b.bucket("of-alice").delete(d -> d.objects(List.of(K))))
                                .errors())
                .isEmpty();
        setBobsPolicy("{\"Statement\":{\"Effect\":\"Deny\",\"Action\":\"*\",\"Resource\":\"*\"}}");
        assertFails(403, "AccessDenied", () -> bob.listBuckets());
        keys.apply(new EntityDeleted(COMMAND, Entity.user("bob"), 5));
        bob.createBucket(b -> b.bucket("more-of-bob"));
    }

    private void setBobsPolicy(String document) {
        keys.apply(
                new EntityChanged(
                        COMMAND,
                        EntityRow.of(Entity.user("bob"), "bob-id", "", "", 3)
                                .withInline(List.of(new InlinePolicy("p", document))),
                        3));
    }

    /** The name now belongs to another owner, while the gateway still caches the old one. */
    @Test
    void reusedBucketNameBelongsToNewOwner() {
        credentials.setUsers(keys);
        alice.createBucket(b -> b.bucket("moved"));
        assertThat(alice.listObjectsV2(b -> b.bucket("moved")).contents()).isEmpty();
        Metadata otherGateway = placement.metadata();
        otherGateway.deleteBucket("moved", RequestOrigin.UNKNOWN);
        otherGateway.execute(
                new CreateBucket(
                        COMMAND, "moved", new BucketId(UUID.randomUUID()), "bob-id", "", 4));
        bob.putObject(b -> b.bucket("moved").key("k"), RequestBody.fromString("his"));
        assertThat(bob.getObjectAsBytes(b -> b.bucket("moved").key("k")).asUtf8String())
                .isEqualTo("his");
        assertFails(
                403, "AccessDenied", () -> alice.getObjectAsBytes(b -> b.bucket("moved").key("k")));
    }

    @Test
    void copyChecksExpectedSourceBucketOwner() {
        credentials.setUsers(keys);
        alice.createBucket(b -> b.bucket("of-alice"));
        alice.putObject(b -> b.bucket("of-alice").key("k"), RequestBody.fromString("hers"));
        bob.createBucket(b -> b.bucket("of-bob"));
        root.copyObject(b ->
                b.sourceBucket("of-alice")
                        .sourceKey("k")
                        .expectedSourceBucketOwner("alice-id")
                        .destinationBucket("of-bob")
                        .destinationKey("k")
                        .expectedBucketOwner("bob-id"));
        assertFails(
                403,
                "AccessDenied",
                () ->
                        root.copyObject(b ->
                                b.sourceBucket("of-alice")
                                        .sourceKey("k")
                                        .expectedSourceBucketOwner("bob-id")
                                        .destinationBucket("of-bob")
                                        .destinationKey("k")));
    }

    @Test
    void reportsBucketOwnerRegardlessOfRequester() {
        credentials.setUsers(keys);
        alice.createBucket(b -> b.bucket("of-alice"));
        alice.putObject(b -> b.bucket("of-alice").key("k"), RequestBody.fromString("hers"));
        Owner owner = Owner.builder().id("alice-id").displayName("ALICE").build();
        assertThat(alice.listBuckets().owner()).isEqualTo(owner);
        for (S3Client requester : new S3Client[] {alice, root}) {
            assertThat(
                            requester
                                    .listObjectsV2(b -> b.bucket("of-alice").fetchOwner(true))
                                    .contents())
                    .singleElement()
                    .satisfies(object -> assertThat(object.owner()).isEqualTo(owner));
            assertThat(requester.listObjects(b -> b.bucket("of-alice")).contents())
                    .singleElement()
                    .satisfies(object -> assertThat(object.owner()).isEqualTo(owner));
            assertThat(requester.getBucketAcl(b -> b.bucket("of-alice")).owner()).isEqualTo(owner);
        }
        assertThat(root.listBuckets().owner().id()).isEqualTo("root-id");
    }
}
