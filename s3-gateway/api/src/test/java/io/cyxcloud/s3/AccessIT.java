package io.cyxcloud.s3;

import static io.cyxcloud.s3.LoopbackGateway.denied;
import static io.cyxcloud.s3.LoopbackGateway.rejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.Metadata;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.DeletedObject;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.TaggingDirective;
import software.amazon.awssdk.services.s3.model.UploadPartResponse;

/** Tests over HTTP how bucket policies apply to a second user and to anonymous clients. */
class AccessIT {
    private static final String ALICE = "a".repeat(64);
    private static final String BOB = "b".repeat(64);
    private static final String BUCKET = "of-alice";

    @TempDir private Path directory;

    private LoopbackGateway gateway;
    private Metadata otherGateway;
    private S3Client root;
    private S3Client alice;
    private S3Client bob;

    @BeforeEach
    void start() throws IOException {
        gateway = new LoopbackGateway(directory);
        otherGateway = gateway.placement().metadata();
        root = gateway.client();
        alice = gateway.addUser("alice", ALICE);
        bob = gateway.addUser("bob", BOB);
        alice.createBucket(b -> b.bucket(BUCKET));
        put("public/k");
        put("secret/k");
        bob.createBucket(b -> b.bucket("of-bob"));
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private void put(String key) {
        alice.putObject(b -> b.bucket(BUCKET).key(key), RequestBody.fromString("hers"));
    }

    private void policy(String... statements) {
        alice.putBucketPolicy(b -> b.bucket(BUCKET).policy(document(statements)));
    }

    private static String document(String... statements) {
        return ("{'Version':'2012-10-17','Statement':[" + String.join(",", statements) + "]}")
                .replace('\'', '"');
    }

    /** Builds a statement. Resources are space-separated and omit the ARN prefix. */
    private static String statement(
            String effect, String principal, String action, String resources) {
        return "{'Effect':'%s','Principal':%s,'Action':[%s],'Resource':[%s]}"
                .formatted(
                        effect,
                        principal,
                        quotedList("s3:", action),
                        quotedList("arn:aws:s3:::", resources));
    }

    private static String quotedList(String before, String words) {
        return "'" + before + String.join("','" + before, words.split(" ", -1)) + "'";
    }

    private static String toBob(String action, String resources) {
        return statement("Allow", "{'AWS':'arn:aws:iam::" + BOB + ":user/bob'}", action, resources);
    }

    private static String toAll(String action, String resources) {
        return statement("Allow", "'*'", action, resources);
    }

    /** The condition is evaluated when the upload is created, not again for each part. */
    @Test
    void policyCanRequireSseCForMultipartUploads() {
        policy(
                statement("Deny", "'*'", "PutObject", BUCKET + "/*")
                        .replace(
                                "{'Effect'",
                                "{'Condition':{'Null':{"
                                        + "'s3:x-amz-server-side-encryption-customer-algorithm':"
                                        + "'true'}},'Effect'"));
        denied(() -> put("plain"));
        denied(() -> alice.createMultipartUpload(b -> b.bucket(BUCKET).key("parts")));
        String key = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
        String md5 = "tP/LI3N87DFaSk0aoqYgzg==";
        String upload =
                alice.createMultipartUpload(b ->
                                b.bucket(BUCKET)
                                        .key("parts")
                                        .sseCustomerAlgorithm("AES256")
                                        .sseCustomerKey(key)
                                        .sseCustomerKeyMD5(md5))
                        .uploadId();
        rejected(400, "InvalidRequest", () -> part(upload, null, null, null));
        assertThat(part(upload, "AES256", key, md5).sseCustomerKeyMD5()).isEqualTo(md5);
    }

    private UploadPartResponse part(
            String upload, @Nullable String cipher, @Nullable String key, @Nullable String md5) {
        return alice.uploadPart(
                b ->
                        b.bucket(BUCKET)
                                .key("parts")
                                .uploadId(upload)
                                .partNumber(1)
                                .sseCustomerAlgorithm(cipher)
                                .sseCustomerKey(key)
                                .sseCustomerKeyMD5(md5),
                RequestBody.fromString("x"));
    }

    private HttpResponse<String> send(String method, String target, String... headers) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(gateway.url(target))
                        .timeout(Duration.ofSeconds(10))
                        .method(
                                method,
                                method.equals("PUT") || method.equals("POST")
                                        ? BodyPublishers.ofString("body")
                                        : BodyPublishers.noBody());
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            return LoopbackGateway.send(request.build());
        } catch (IOException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private int status(String method, String target, String... headers) {
        return send(method, target, headers).statusCode();
    }

    @Test
    void deniesAnonymousRequestsWithoutPolicy() {
        String object = "/" + BUCKET + "/public/k";
        for (String method : new String[] {"GET", "HEAD", "PUT", "DELETE"}) {
            assertThat(status(method, object)).as(method).isEqualTo(403);
            assertThat(status(method, "/" + BUCKET)).as(method).isEqualTo(403);
        }
        assertThat(status("GET", "/")).isEqualTo(403);
        assertThat(status("PUT", "/another")).isEqualTo(403);
        assertThat(status("POST", "/" + BUCKET + "?delete")).isEqualTo(403);
        assertThat(status("POST", object + "?uploads")).isEqualTo(403);
        assertThat(status("PUT", "/" + BUCKET + "?policy")).isEqualTo(403);
        assertThat(status("GET", "/" + BUCKET + "?policyStatus")).isEqualTo(403);
        assertThat(status("PUT", "/" + BUCKET + "/k", "x-amz-copy-source", object)).isEqualTo(403);
        assertThat(status("GET", object, "x-cyx-stale-ok", "true")).isEqualTo(403);
        denied(() -> bob.getObject(b -> b.bucket(BUCKET).key("public/k")));
        assertThat(alice.getObjectAsBytes(b -> b.bucket(BUCKET).key("public/k")).asUtf8String())
                .isEqualTo("hers");
    }

    @Test
    void anonymousAccessIsLimitedToThePolicy() {
        policy(toAll("GetObject", BUCKET + "/public/*"));
        String object = "/" + BUCKET + "/public/k";
        assertThat(send("GET", object).body()).isEqualTo("hers");
        assertThat(status("HEAD", object)).isEqualTo(200);
        assertThat(send("GET", object, "x-cyx-stale-ok", "true").statusCode()).isEqualTo(200);
        assertThat(bob.getObjectAsBytes(b -> b.bucket(BUCKET).key("public/k")).asUtf8String())
                .isEqualTo("hers");

        assertThat(status("GET", "/" + BUCKET + "/secret/k")).isEqualTo(403);
        assertThat(status("PUT", object)).isEqualTo(403);
        assertThat(status("DELETE", object)).isEqualTo(403);
        assertThat(status("GET", "/" + BUCKET)).isEqualTo(403);
        assertThat(status("GET", object + "?acl")).isEqualTo(403);
        assertThat(status("GET", object + "?tagging")).isEqualTo(403);
        assertThat(status("GET", object + "?versionId=null")).isEqualTo(403);
        assertThat(status("GET", object + "?asOf=2026-01-01T00:00:00Z")).isEqualTo(403);
        assertThat(status("GET", object + "?response-content-type=a")).isEqualTo(400);
        // A request that claims an identity must authenticate.
        assertThat(status("GET", object + "?X-Amz-Signature=00")).isEqualTo(403);
        assertThat(status("GET", object + "?AWSAccessKeyId=alice-key")).isEqualTo(403);
        assertThat(status("GET", object, "Authorization", "Basic YTpi")).isEqualTo(400);
        // A missing key is not revealed without list permission.
        assertThat(status("GET", "/" + BUCKET + "/public/none")).isEqualTo(403);
        denied(() -> bob.getObject(b -> b.bucket(BUCKET).key("public/none")));
        rejected(404, "NoSuchKey", () -> alice.getObject(b -> b.bucket(BUCKET).key("public/none")));
        policy(toAll("GetObject ListBucket", BUCKET + "/public/* " + BUCKET));
        assertThat(status("GET", "/" + BUCKET + "/public/none")).isEqualTo(404);
        assertThat(send("GET", "/" + BUCKET + "?list-type=2").body()).contains("public/k");
    }

    @Test
    void allowsAnonymousWritesWherePolicyPermits() {
        policy(toAll("PutObject", BUCKET + "/drop/*"));
        String object = "/" + BUCKET + "/drop/k";
        assertThat(status("PUT", object)).isEqualTo(200);
        assertThat(status("PUT", object, "x-amz-tagging", "a=b")).isEqualTo(403);
        assertThat(status("PUT", object, "If-Match", "\"x\"")).isEqualTo(403);
        assertThat(
                        status(
                                "PUT",
                                object,
                                "x-amz-content-sha256",
                                "STREAMING-AWS4-HMAC-SHA256-PAYLOAD",
                                "x-amz-decoded-content-length",
                                "4"))
                .isEqualTo(403);
        assertThat(status("GET", object)).isEqualTo(403);
        assertThat(alice.getObjectAsBytes(b -> b.bucket(BUCKET).key("drop/k")).asUtf8String())
                .isEqualTo("body");
    }

    /** Write permission must not let a user read through a copy. */
    @Test
    void copyNeedsPermissionOnSourceAndDestination() {
        policy(toBob("PutObject", BUCKET + "/*"), toBob("GetObject", BUCKET + "/public/*"));
        denied(() -> copy("secret/k", "of-bob", "stolen"));
        denied(() -> copy("secret/k", BUCKET, "public/stolen"));
        denied(() -> copy("public/none", "of-bob", "stolen"));
        String upload = bob.createMultipartUpload(b -> b.bucket("of-bob").key("parts")).uploadId();
        denied(() -> copyPart("secret/k", upload));
        copyPart("public/k", upload);
        copy("public/k", "of-bob", "given");
        assertThat(bob.getObjectAsBytes(b -> b.bucket("of-bob").key("given")).asUtf8String())
                .isEqualTo("hers");

        // Reading and writing tags need their own actions.
        bob.putObject(b -> b.bucket("of-bob").key("tagged").tagging("a=b"), RequestBody.empty());
        denied(() -> copyTagged(TaggingDirective.COPY));
        copyTagged(TaggingDirective.REPLACE);
        policy(toBob("PutObject PutObjectTagging", BUCKET + "/*"));
        copyTagged(TaggingDirective.COPY);
    }

    private void copy(String key, String toBucket, String toKey) {
        bob.copyObject(b ->
                b.sourceBucket(BUCKET)
                        .sourceKey(key)
                        .destinationBucket(toBucket)
                        .destinationKey(toKey));
    }

    private void copyPart(String key, String upload) {
        bob.uploadPartCopy(b ->
                b.sourceBucket(BUCKET)
                        .sourceKey(key)
                        .destinationBucket("of-bob")
                        .destinationKey("parts")
                        .uploadId(upload)
                        .partNumber(1));
    }

    @Test
    void evaluatesExistingObjectTags() {
        String onlyTagged = "'Condition':{'StringEquals':{'s3:ExistingObjectTag/a':'b'}}}";
        policy(
                toAll("GetObject GetObjectTagging PutObjectTagging PutObject", BUCKET + "/*")
                        .replaceFirst("}$", "," + onlyTagged));
        String object = "/" + BUCKET + "/tagged";
        alice.putObject(b -> b.bucket(BUCKET).key("tagged").tagging("a=b"), RequestBody.empty());
        alice.putObject(b -> b.bucket(BUCKET).key("other").tagging("a=c"), RequestBody.empty());
        for (String subresource : new String[] {"", "?tagging"}) {
            assertThat(status("GET", object + subresource)).isEqualTo(200);
            assertThat(status("GET", "/" + BUCKET + "/other" + subresource)).isEqualTo(403);
        }
        assertThat(status("DELETE", object + "?tagging")).isEqualTo(403);
        assertThat(status("PUT", object)).isEqualTo(403);
        denied(() ->
                bob.putObjectTagging(
                        b -> b.bucket(BUCKET).key("other").tagging(t -> t.tagSet(List.of()))));
    }

    /** A header that the operation ignores does not satisfy a condition. */
    @Test
    void ignoredTagHeaderSatisfiesNoCondition() {
        policy(
                toAll("PutObject PutObjectTagging", BUCKET + "/*")
                        .replaceFirst(
                                "}$",
                                ",'Condition':{'StringEquals':{'s3:RequestObjectTag/a':'b'}}}"));
        String object = "/" + BUCKET + "/k";
        assertThat(status("PUT", object)).isEqualTo(403);
        assertThat(status("PUT", object, "x-amz-tagging", "a=c")).isEqualTo(403);
        assertThat(status("PUT", object, "x-amz-tagging", "a=b")).isEqualTo(200);
        assertThat(status("PUT", object + "?tagging", "x-amz-tagging", "a=b")).isEqualTo(501);
        bob.putObject(b -> b.bucket("of-bob").key("tagged"), RequestBody.empty());
        denied(() ->
                bob.copyObject(b ->
                        b.sourceBucket("of-bob")
                                .sourceKey("tagged")
                                .destinationBucket(BUCKET)
                                .destinationKey("k")
                                .tagging("a=b")));
        String upload = alice.createMultipartUpload(b -> b.bucket(BUCKET).key("k")).uploadId();
        assertThat(
                        status(
                                "PUT",
                                object + "?partNumber=1&uploadId=" + upload,
                                "x-amz-tagging",
                                "a=b"))
                .isEqualTo(403);
    }

    private void copyTagged(TaggingDirective directive) {
        bob.copyObject(b ->
                b.sourceBucket("of-bob")
                        .sourceKey("tagged")
                        .destinationBucket(BUCKET)
                        .destinationKey("tagged")
                        .taggingDirective(directive));
    }

    @Test
    void authorizesEachKeyOfDeleteObjects() {
        put("tmp/a");
        policy(toBob("DeleteObject", BUCKET + "/tmp/*"));
        DeleteObjectsResponse done =
                bob.deleteObjects(b ->
                        b.bucket(BUCKET)
                                .delete(d ->
                                        d.objects(
                                                ObjectIdentifier.builder().key("tmp/a").build(),
                                                ObjectIdentifier.builder()
                                                        .key("tmp/b")
                                                        .versionId("null")
                                                        .build(),
                                                ObjectIdentifier.builder()
                                                        .key("secret/k")
                                                        .build())));
        assertThat(done.deleted()).extracting(DeletedObject::key).containsExactly("tmp/a");
        assertThat(done.errors())
                .extracting(e -> e.key() + " " + e.code())
                .containsExactly("tmp/b AccessDenied", "secret/k AccessDenied");
        DeleteObjectsResponse bypassing =
                bob.deleteObjects(b ->
                        b.bucket(BUCKET)
                                .bypassGovernanceRetention(true)
                                .delete(d ->
                                        d.objects(
                                                ObjectIdentifier.builder().key("tmp/c").build())));
        assertThat(bypassing.errors()).extracting(e -> e.code()).containsExactly("AccessDenied");
        assertThat(alice.headObject(b -> b.bucket(BUCKET).key("secret/k")).contentLength())
                .isEqualTo(4);
    }

    @Test
    void multipartUploadNeedsWritePermissionOnItsKey() {
        policy(toBob("PutObject", BUCKET + "/drop/*"));
        String hers = alice.createMultipartUpload(b -> b.bucket(BUCKET).key("secret/u")).uploadId();
        denied(() ->
                bob.uploadPart(
                        b -> b.bucket(BUCKET).key("secret/u").uploadId(hers).partNumber(1),
                        RequestBody.fromString("his")));
        rejected(
                404,
                "NoSuchUpload",
                () ->
                        bob.uploadPart(
                                b -> b.bucket(BUCKET).key("drop/u").uploadId(hers).partNumber(1),
                                RequestBody.fromString("his")));
        denied(() ->
                bob.completeMultipartUpload(b ->
                        b.bucket(BUCKET)
                                .key("secret/u")
                                .uploadId(hers)
                                .multipartUpload(u ->
                                        u.parts(
                                                CompletedPart.builder()
                                                        .partNumber(1)
                                                        .eTag("x")
                                                        .build()))));
        denied(() ->
                bob.abortMultipartUpload(b -> b.bucket(BUCKET).key("secret/u").uploadId(hers)));
        denied(() -> bob.listParts(b -> b.bucket(BUCKET).key("secret/u").uploadId(hers)));
        denied(() -> bob.listMultipartUploads(b -> b.bucket(BUCKET)));
        denied(() -> bob.createMultipartUpload(b -> b.bucket(BUCKET).key("secret/u")));
        assertThat(bob.createMultipartUpload(b -> b.bucket(BUCKET).key("drop/u")).uploadId())
                .isNotEmpty();
    }

    @Test
    void policyAppliesToOwnerButCannotLockThemOut() {
        policy(statement("Deny", "'*'", "*", BUCKET + " " + BUCKET + "/*"));
        denied(() -> alice.getObject(b -> b.bucket(BUCKET).key("public/k")));
        denied(() -> alice.listObjectsV2(b -> b.bucket(BUCKET)));
        denied(() -> alice.deleteBucket(b -> b.bucket(BUCKET)));
        denied(() -> root.getObject(b -> b.bucket(BUCKET).key("public/k")));
        alice.getBucketPolicy(b -> b.bucket(BUCKET));
        alice.deleteBucketPolicy(b -> b.bucket(BUCKET));
        assertThat(alice.listObjectsV2(b -> b.bucket(BUCKET)).contents()).hasSize(2);
    }

    @Test
    void storesPolicyVerbatimAndOnlyOwnerManagesIt() {
        rejected(404, "NoSuchBucketPolicy", () -> alice.getBucketPolicy(b -> b.bucket(BUCKET)));
        assertThat(isPublic()).isFalse();
        rejected(
                400,
                "MalformedPolicy",
                () -> alice.putBucketPolicy(b -> b.bucket(BUCKET).policy("{}")));
        String all = toBob("*", BUCKET + " " + BUCKET + "/*");
        policy(all);
        assertThat(alice.getBucketPolicy(b -> b.bucket(BUCKET)).policy()).isEqualTo(document(all));
        assertThat(isPublic()).isFalse();
        assertThat(bob.listObjectsV2(b -> b.bucket(BUCKET)).contents()).hasSize(2);
        denied(() -> bob.getBucketPolicy(b -> b.bucket(BUCKET)));
        denied(() -> bob.deleteBucketPolicy(b -> b.bucket(BUCKET)));
        denied(() -> bob.putBucketPolicy(b -> b.bucket(BUCKET).policy(document(all))));
        assertThat(bob.listBuckets().buckets())
                .extracting(b -> b.name())
                .containsOnly(BUCKET, "of-bob");
    }

    private boolean isPublic() {
        return alice.getBucketPolicyStatus(b -> b.bucket(BUCKET)).policyStatus().isPublic();
    }

    @Test
    void publicPoliciesCanBeBlocked() {
        String read = toAll("GetObject", BUCKET + "/*");
        policy(read, toBob("ListBucket", BUCKET));
        assertThat(isPublic()).isTrue();
        assertThat(status("GET", "/" + BUCKET + "/public/k")).isEqualTo(200);
        alice.putPublicAccessBlock(b ->
                b.bucket(BUCKET)
                        .publicAccessBlockConfiguration(
                                c -> c.restrictPublicBuckets(true).blockPublicPolicy(true)));
        assertThat(status("GET", "/" + BUCKET + "/public/k")).isEqualTo(403);
        denied(() -> bob.listObjectsV2(b -> b.bucket(BUCKET)));
        assertThat(alice.listObjectsV2(b -> b.bucket(BUCKET)).contents()).hasSize(2);
        denied(() -> policy(read));
        policy(toBob("ListBucket", BUCKET));
        assertThat(bob.listObjectsV2(b -> b.bucket(BUCKET)).contents()).hasSize(2);
        alice.deletePublicAccessBlock(b -> b.bucket(BUCKET));
        policy(read);
        assertThat(status("GET", "/" + BUCKET + "/public/k")).isEqualTo(200);
    }

    /** This gateway is not notified of the change. {@code BucketCacheTest} bounds the delay. */
    @Test
    void seesRemotePolicyChange() {
        policy(toAll("GetObject", BUCKET + "/*"));
        assertThat(status("GET", "/" + BUCKET + "/public/k")).isEqualTo(200);
        otherGateway.execute(
                new ConfigureBucket(
                        new CommandId(UUID.randomUUID()),
                        BUCKET,
                        BucketSetting.POLICY,
                        null,
                        9,
                        otherGateway.bucket(BUCKET).orElseThrow().bucket()));
        Awaitility.await().until(() -> status("GET", "/" + BUCKET + "/public/k") == 403);
    }

    /** A policy belongs to the bucket id, not to the bucket name. */
    @Test
    void recreatedBucketDoesNotInheritPolicy() {
        alice.createBucket(b -> b.bucket("moved"));
        alice.putBucketPolicy(
                b -> b.bucket("moved").policy(document(toAll("ListBucket", "moved"))));
        assertThat(status("GET", "/moved")).isEqualTo(200);
        otherGateway.deleteBucket("moved", RequestOrigin.UNKNOWN);
        otherGateway.execute(
                new CreateBucket(
                        new CommandId(UUID.randomUUID()),
                        "moved",
                        new BucketId(UUID.randomUUID()),
                        BOB,
                        "",
                        4));
        bob.putObject(b -> b.bucket("moved").key("k"), RequestBody.fromString("his"));
        assertThat(status("GET", "/moved")).isEqualTo(403);
    }
}
