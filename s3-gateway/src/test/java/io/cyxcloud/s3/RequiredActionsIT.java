package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.protocol.core.Owner;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Tests over HTTP the actions that as-of reads and request headers require, and the ListBuckets
 * limit.
 */
class RequiredActionsIT {
    private static final String BUCKET = "of-alice";
    private static final String BOB = "b".repeat(64);
    private static final Credential ROOT = Credential.root("root", "secret", "root-id", "root");
    private static final List<String> AS_OF_READS =
            List.of(
                    "GET /k?asOf=1",
                    "HEAD /k?asOf=1",
                    "GET /k?asOf=1&tagging",
                    "GET /k?asOf=1&acl",
                    "GET /k?asOf=1&attributes",
                    "GET ?asOf=1",
                    "GET ?asOf=1&list-type=2");

    @TempDir private Path directory;
    private final Map<String, Credential> keys = new ConcurrentHashMap<>();
    private final MemoryMetadata metadata = new MemoryMetadata();
    private final HttpClient anonymous = HttpClient.newHttpClient();
    private S3Gateway gateway;
    private S3Client alice;
    private S3Client bob;

    @BeforeEach
    void start() throws IOException {
        MemoryStreams streams = new MemoryStreams();
        gateway =
                S3Gateway.start(
                        GatewayConfig.of("127.0.0.1", 0, ROOT),
                        new Credentials() {
                            @Override
                            public Optional<Credential> find(String accessKey) {
                                return Optional.ofNullable(keys.get(accessKey));
                            }

                            @Override
                            public Owner owner(String ownerId) {
                                return new Owner(ownerId, ownerId);
                            }
                        },
                        metadata,
                        streams,
                        streams,
                        new InlineBodies(FileKeyProvider.open(directory.resolve("kek"))));
        alice = user("alice", "a".repeat(64));
        bob = user("bob", BOB);
        alice.createBucket(b -> b.bucket(BUCKET).objectOwnership("ObjectWriter"));
        alice.putObject(b -> b.bucket(BUCKET).key("k").tagging("a=b"), RequestBody.fromString("x"));
    }

    @AfterEach
    void stop() {
        alice.close();
        bob.close();
        anonymous.close();
        gateway.close();
    }

    @Test
    void onlyAnAllowThatNamesTheNamespaceGrantsHistory() throws Exception {
        for (String actions :
                List.of(
                        "'Action':['s3:Get*','s3:List*']",
                        "'Action':'s3:*'",
                        "'Action':'*'",
                        "'Action':'*:*'",
                        "'NotAction':'s3:DeleteObject'",
                        "'Action':'cyx:*'")) {
            policy("'Effect':'Allow'," + actions);
            assertAsOfReads(403);
        }
        policy(allow("s3:*", "cyx:GetObjectAsOf", "cyx:ListBucketAsOf"));
        assertAsOfReads(200);
        policy(allow("s3:Get*", "s3:List*", "cyx:Get*"));
        assertThat(status("GET /k?asOf=1")).isEqualTo(200);
        assertThat(status("GET ?asOf=1")).isEqualTo(403);
    }

    @Test
    void pointInTimeLockStateNeedsTheHistoryAction() throws Exception {
        policy(allow("s3:*"));
        assertThat(status("GET /k?asOf=1&retention")).isEqualTo(403);
        assertThat(status("GET /k?asOf=1&legal-hold")).isEqualTo(403);
    }

    @Test
    void aDenyOfAnyRequiredActionWinsAlsoAgainstTheOwner() throws Exception {
        readAsOf(alice);
        for (String denied :
                List.of(
                        "'Action':'s3:GetObject'",
                        "'Action':'s3:GetObjectVersion'",
                        "'Action':'cyx:*'",
                        "'NotAction':'s3:*'")) {
            policy(allow("s3:*", "cyx:*"), "'Effect':'Deny'," + denied);
            assertThat(status("GET /k?asOf=1")).as(denied).isEqualTo(403);
            denied(() -> readAsOf(alice));
        }
    }

    @Test
    void aclsDoNotGrantHistory() throws Exception {
        alice.putBucketAcl(b -> b.bucket(BUCKET).acl("public-read"));
        alice.putObjectAcl(b -> b.bucket(BUCKET).key("k").acl("public-read"));
        assertThat(status("GET ?list-type=2")).isEqualTo(200);
        assertAsOfReads(403);
    }

    @Test
    void identityAndSessionPoliciesFollowTheSameRule() {
        identity("bob", allow("*"));
        denied(() -> readAsOf(bob));
        IdentityPolicies both = identity("bob", allow("s3:*", "cyx:*"));
        readAsOf(bob);
        keys.computeIfPresent(
                "bob",
                (_, key) -> key.with(both.withSessionPolicy(document("", allow("s3:*")), "id")));
        denied(() -> readAsOf(bob));
    }

    @Test
    void aTimeIsRejectedWhereItHasNoEffect() throws Exception {
        failsWith(
                "NotImplemented",
                () ->
                        alice.copyObject(b ->
                                b.sourceBucket(BUCKET)
                                        .sourceKey("k")
                                        .destinationBucket(BUCKET)
                                        .destinationKey("copy")
                                        .overrideConfiguration(RequiredActionsIT::asOf)));
        failsWith(
                "NotImplemented",
                () ->
                        alice.putObjectAcl(b ->
                                b.bucket(BUCKET)
                                        .key("k")
                                        .acl("public-read")
                                        .overrideConfiguration(RequiredActionsIT::asOf)));
        failsWith(
                "NotImplemented",
                () ->
                        alice.deleteObject(b ->
                                b.bucket(BUCKET)
                                        .key("k")
                                        .overrideConfiguration(RequiredActionsIT::asOf)));
        assertThat(status("GET ?versions&asOf=1")).isEqualTo(501);
        alice.headBucket(b -> b.bucket(BUCKET).overrideConfiguration(RequiredActionsIT::asOf));
    }

    @Test
    void headersInTheQueryNeedTheSameActions() throws Exception {
        policy(allow("s3:Get*", "s3:PutObject"));
        assertThat(status("PUT /n")).isEqualTo(200);
        assertThat(status("PUT /n?x-amz-acl=public-read")).isEqualTo(403);
        assertThat(status("GET /k?x-cyx-as-of=1")).isEqualTo(403);
    }

    @Test
    void aWriteWithAnAclNeedsPutObjectAcl() throws Exception {
        List<Runnable> writes =
                List.of(
                        () ->
                                bob.putObject(
                                        b -> b.bucket(BUCKET).key("n").acl("public-read"),
                                        RequestBody.empty()),
                        () ->
                                bob.putObject(
                                        b ->
                                                b.bucket(BUCKET)
                                                        .key("n")
                                                        .acl("bucket-owner-full-control"),
                                        RequestBody.empty()),
                        () ->
                                bob.putObject(
                                        b -> b.bucket(BUCKET).key("n").grantRead("id=" + BOB),
                                        RequestBody.empty()),
                        () ->
                                bob.createMultipartUpload(
                                        b -> b.bucket(BUCKET).key("n").acl("public-read")),
                        () ->
                                bob.copyObject(b ->
                                        b.sourceBucket(BUCKET)
                                                .sourceKey("k")
                                                .destinationBucket(BUCKET)
                                                .destinationKey("n")
                                                .taggingDirective("REPLACE")
                                                .acl("public-read")));
        policy(allow("s3:GetObject", "s3:PutObject"));
        bob.putObject(b -> b.bucket(BUCKET).key("n"), RequestBody.empty());
        writes.forEach(write -> denied(write::run));
        assertThat(postWithAcl()).isEqualTo(403);

        policy(allow("s3:GetObject", "s3:PutObject", "s3:PutObjectAcl"));
        writes.forEach(Runnable::run);
        assertThat(postWithAcl()).isEqualTo(204);

        alice.putBucketAcl(b -> b.bucket(BUCKET).acl("public-read-write"));
        policy(allow("s3:GetObject"));
        writes.forEach(Runnable::run);
        denied(() -> bob.putObjectAcl(b -> b.bucket(BUCKET).key("k").acl("public-read")));

        policy(allow("s3:GetObject"), deny("s3:PutObjectAcl"));
        writes.forEach(write -> denied(write::run));
        denied(() ->
                alice.putObject(
                        b -> b.bucket(BUCKET).key("n").acl("public-read"), RequestBody.empty()));
    }

    @Test
    void createBucketNeedsTheActionsOfItsHeaders() {
        identity("bob", deny("s3:PutBucketAcl"));
        denied(() ->
                bob.createBucket(
                        b -> b.bucket("new").objectOwnership("ObjectWriter").acl("public-read")));
        denied(() ->
                bob.createBucket(b ->
                        b.bucket("new").objectOwnership("ObjectWriter").grantRead("id=" + BOB)));
        bob.createBucket(b -> b.bucket("private").acl("private"));
        for (String action :
                List.of("s3:PutBucketObjectLockConfiguration", "s3:PutBucketVersioning")) {
            identity("bob", deny(action));
            denied(() -> bob.createBucket(b -> b.bucket("new").objectLockEnabledForBucket(true)));
        }
        identity("bob", deny("s3:PutBucketOwnershipControls"));
        denied(() -> bob.createBucket(b -> b.bucket("new").objectOwnership("ObjectWriter")));
        identity(
                "bob",
                deny("s3:CreateBucket") + ",'Condition':{'StringLike':{'s3:x-amz-acl':'public*'}}");
        denied(() ->
                bob.createBucket(
                        b -> b.bucket("new").objectOwnership("ObjectWriter").acl("public-read")));
        bob.createBucket(b -> b.bucket("new"));
    }

    @Test
    void headersAboutTagsAndLocksNeedTheirReadActions() {
        Instant until = Instant.parse("2100-01-01T00:00:00Z");
        alice.putObject(
                b ->
                        b.bucket(BUCKET)
                                .key("k")
                                .tagging("a=b")
                                .objectLockMode("GOVERNANCE")
                                .objectLockRetainUntilDate(until)
                                .objectLockLegalHoldStatus("ON"),
                RequestBody.empty());
        String[] names = {
            "x-amz-tagging-count",
            "x-amz-object-lock-mode",
            "x-amz-object-lock-retain-until-date",
            "x-amz-object-lock-legal-hold"
        };
        policy(allow("s3:GetObject"));
        assertThat(bob.headObject(b -> b.bucket(BUCKET).key("k")).sdkHttpResponse().headers())
                .doesNotContainKeys(names);
        policy(
                allow(
                        "s3:GetObject",
                        "s3:GetObjectTagging",
                        "s3:GetObjectRetention",
                        "s3:GetObjectLegalHold"));
        assertThat(bob.headObject(b -> b.bucket(BUCKET).key("k")).sdkHttpResponse().headers())
                .containsKeys(names);
    }

    @Test
    void copyingTagsIsAuthorizedWithTheSourcesTags() {
        policy(
                allow("s3:*"),
                deny("s3:GetObjectTagging")
                        + ",'Condition':{'StringEquals':{'s3:ExistingObjectTag/a':'b'}}");
        denied(() ->
                bob.copyObject(b ->
                        b.sourceBucket(BUCKET)
                                .sourceKey("k")
                                .destinationBucket(BUCKET)
                                .destinationKey("n")));
    }

    @Test
    void anUnpagedBucketListFailsRatherThanTruncates() {
        for (int i = 0; i <= 200_000; i++) {
            UUID id = new UUID(0, i);
            metadata.execute(
                    new CreateBucket(new CommandId(id), "b" + i, new BucketId(id), BOB, "", 0));
        }
        failsWith("InvalidRequest", bob::listBuckets);
        assertThat(bob.listBuckets(b -> b.maxBuckets(2)).continuationToken()).isNotNull();
    }

    private S3Client user(String name, String ownerId) {
        keys.put(name, Credential.user(name, "secret", ownerId, name, name));
        return S3Client.builder()
                .endpointOverride(URI.create("http://127.0.0.1:" + gateway.port()))
                .region(Region.US_EAST_1)
                .forcePathStyle(true)
                .credentialsProvider(
                        StaticCredentialsProvider.create(
                                AwsBasicCredentials.create(name, "secret")))
                .build();
    }

    private static String allow(String... actions) {
        return "'Effect':'Allow','Action':['" + String.join("','", actions) + "']";
    }

    private static String deny(String action) {
        return "'Effect':'Deny','Action':'" + action + "'";
    }

    private static String document(String principal, String... statements) {
        List<String> all =
                Stream.of(statements)
                        .map(one -> "{" + principal + one + ",'Resource':'arn:aws:s3:::*'}")
                        .toList();
        return ("{'Statement':[" + String.join(",", all) + "]}").replace('\'', '"');
    }

    private void policy(String... statements) {
        alice.putBucketPolicy(
                b -> b.bucket(BUCKET).policy(document("'Principal':'*',", statements)));
    }

    private IdentityPolicies identity(String user, String statement) {
        var parsed =
                IdentityPolicies.NONE
                        .withSessionPolicy(document("", statement), "id")
                        .sessionPolicy();
        IdentityPolicies policies = new IdentityPolicies(Objects.requireNonNull(parsed), null);
        keys.computeIfPresent(user, (_, key) -> key.with(policies));
        return policies;
    }

    private static void asOf(AwsRequestOverrideConfiguration.Builder request) {
        request.putHeader("x-cyx-as-of", "1");
    }

    private static void readAsOf(S3Client client) {
        client.getObjectAsBytes(
                b -> b.bucket(BUCKET).key("k").overrideConfiguration(RequiredActionsIT::asOf));
    }

    private void assertAsOfReads(int status) throws Exception {
        for (String read : AS_OF_READS) {
            assertThat(status(read)).as(read).isEqualTo(status);
        }
    }

    /** Sends "METHOD target" without a signature; the target follows the bucket's name. */
    private int status(String line) throws Exception {
        int blank = line.indexOf(' ');
        HttpRequest.Builder request =
                request(line.substring(blank + 1))
                        .method(line.substring(0, blank), BodyPublishers.noBody());
        if (line.endsWith("attributes")) {
            request.header("x-amz-object-attributes", "ETag");
        }
        return anonymous.send(request.build(), BodyHandlers.discarding()).statusCode();
    }

    private int postWithAcl() throws Exception {
        String field = "--x\r\nContent-Disposition: form-data; name=\"";
        String form =
                field
                        + "key\"\r\n\r\nn\r\n"
                        + field
                        + "acl\"\r\n\r\npublic-read\r\n"
                        + field
                        + "file\"\r\n\r\ntext\r\n--x--\r\n";
        HttpRequest request =
                request("")
                        .header("Content-Type", "multipart/form-data; boundary=x")
                        .POST(BodyPublishers.ofString(form))
                        .build();
        return anonymous.send(request, BodyHandlers.discarding()).statusCode();
    }

    private HttpRequest.Builder request(String target) {
        return HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + gateway.port() + "/" + BUCKET + target));
    }

    private static void denied(ThrowingCallable call) {
        failsWith("AccessDenied", call);
    }

    private static void failsWith(String code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> assertThat(e.awsErrorDetails().errorCode()).isEqualTo(code));
    }
}
