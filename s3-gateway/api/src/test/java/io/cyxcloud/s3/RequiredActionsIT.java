package io.cyxcloud.s3;

import static io.cyxcloud.s3.LoopbackGateway.denied;
import static io.cyxcloud.s3.LoopbackGateway.rejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Tests over HTTP the actions that as-of reads and request headers require, and the ListBuckets
 * limit.
 */
class RequiredActionsIT {
    private static final String BUCKET = "of-alice";
    private static final String BOB = "b".repeat(64);
    private static final List<String> AS_OF_READS =
            List.of(
                    "GET /k?asOf=NOW",
                    "HEAD /k?asOf=NOW",
                    "GET /k?asOf=NOW&tagging",
                    "GET /k?asOf=NOW&acl",
                    "GET /k?asOf=NOW&attributes",
                    "GET ?asOf=NOW",
                    "GET ?asOf=NOW&list-type=2");

    @TempDir private Path directory;

    private LoopbackGateway gateway;
    private S3Client alice;
    private S3Client bob;

    @BeforeEach
    void start() throws IOException {
        gateway = new LoopbackGateway(directory);
        alice = gateway.addUser("alice", "a".repeat(64));
        bob = gateway.addUser("bob", BOB);
        alice.createBucket(b -> b.bucket(BUCKET).objectOwnership("ObjectWriter"));
        alice.putObject(b -> b.bucket(BUCKET).key("k").tagging("a=b"), RequestBody.fromString("x"));
    }

    @AfterEach
    void stop() {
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
        assertThat(status("GET /k?asOf=NOW")).isEqualTo(200);
        assertThat(status("GET ?asOf=NOW")).isEqualTo(403);
    }

    @Test
    void pointInTimeLockStateNeedsTheHistoryAction() throws Exception {
        policy(allow("s3:*"));
        assertThat(status("GET /k?asOf=NOW&retention")).isEqualTo(403);
        assertThat(status("GET /k?asOf=NOW&legal-hold")).isEqualTo(403);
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
            assertThat(status("GET /k?asOf=NOW")).as(denied).isEqualTo(403);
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
        gateway.setAccount("bob", "a".repeat(64));
        identity("bob", allow("*"));
        denied(() -> readAsOf(bob));
        IdentityPolicies both = identity("bob", allow("s3:*", "cyx:*"));
        readAsOf(bob);
        gateway.setPolicies("bob", both.withSessionPolicy(document("", allow("s3:*"))));
        denied(() -> readAsOf(bob));
    }

    @Test
    void aTimeIsRejectedWhereItHasNoEffect() throws Exception {
        rejected(
                501,
                "NotImplemented",
                () ->
                        alice.copyObject(b ->
                                b.sourceBucket(BUCKET)
                                        .sourceKey("k")
                                        .destinationBucket(BUCKET)
                                        .destinationKey("copy")
                                        .overrideConfiguration(RequiredActionsIT::asOf)));
        rejected(
                501,
                "NotImplemented",
                () ->
                        alice.putObjectAcl(b ->
                                b.bucket(BUCKET)
                                        .key("k")
                                        .acl("public-read")
                                        .overrideConfiguration(RequiredActionsIT::asOf)));
        rejected(
                501,
                "NotImplemented",
                () ->
                        alice.deleteObject(b ->
                                b.bucket(BUCKET)
                                        .key("k")
                                        .overrideConfiguration(RequiredActionsIT::asOf)));
        assertThat(status("GET ?versions&asOf=NOW")).isEqualTo(501);
        alice.headBucket(b -> b.bucket(BUCKET).overrideConfiguration(RequiredActionsIT::asOf));
    }

    @Test
    void headersInTheQueryNeedTheSameActions() throws Exception {
        policy(allow("s3:Get*", "s3:PutObject"));
        assertThat(status("PUT /n")).isEqualTo(200);
        assertThat(status("PUT /n?x-amz-acl=public-read")).isEqualTo(403);
        assertThat(status("GET /k?x-cyx-as-of=NOW")).isEqualTo(403);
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
        gateway.enableObjectLock(BUCKET);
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
            var create = new CreateBucket(new CommandId(id), "b" + i, new BucketId(id), BOB, "", 0);
            gateway.placement()
                    .append(Topics.BUCKET_COMMANDS, 0, RecordKeys.ofText(create.name()), create)
                    .join();
        }
        rejected(400, "InvalidRequest", bob::listBuckets);
        assertThat(bob.listBuckets(b -> b.maxBuckets(2)).continuationToken()).isNotNull();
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
                        .withSessionPolicy(document("", statement))
                        .restrictions()
                        .getFirst();
        IdentityPolicies policies = new IdentityPolicies(parsed, List.of());
        gateway.setPolicies(user, policies);
        return policies;
    }

    private static void asOf(AwsRequestOverrideConfiguration.Builder request) {
        request.putHeader("x-cyx-as-of", now());
    }

    private static String now() {
        return Long.toString(System.currentTimeMillis());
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

    /**
     * Sends "METHOD target" without a signature; the target follows the bucket's name. NOW stands
     * for the current time.
     */
    private int status(String line) throws Exception {
        int blank = line.indexOf(' ');
        HttpRequest.Builder request =
                request(line.substring(blank + 1).replace("NOW", now()))
                        .method(line.substring(0, blank), BodyPublishers.noBody());
        if (line.endsWith("attributes")) {
            request.header("x-amz-object-attributes", "ETag");
        }
        return LoopbackGateway.send(request.build()).statusCode();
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
        return LoopbackGateway.send(request).statusCode();
    }

    private HttpRequest.Builder request(String target) {
        return HttpRequest.newBuilder(gateway.url("/" + BUCKET + target));
    }
}
