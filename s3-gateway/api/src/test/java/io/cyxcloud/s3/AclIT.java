package io.cyxcloud.s3;

import static io.cyxcloud.s3.LoopbackGateway.denied;
import static io.cyxcloud.s3.LoopbackGateway.rejected;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectOwnership;
import software.amazon.awssdk.services.s3.model.OwnershipControlsRule;

/** Tests over HTTP how ACLs apply to a second user and to anonymous clients. */
class AclIT {
    private static final String ALICE = "a".repeat(64);
    private static final String BOB = "b".repeat(64);
    private static final String BUCKET = "with-lists";
    private static final String PUBLIC_WRITE_POLICY =
            """
            {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": ["s3:PutObject", "s3:PutObjectAcl"],
              "Resource": "arn:aws:s3:::%s/*"}]}
            """
                    .formatted(BUCKET);

    @TempDir private Path directory;

    private LoopbackGateway gateway;
    private S3Client alice;
    private S3Client bob;

    @BeforeEach
    void start() throws IOException {
        gateway = new LoopbackGateway(directory);
        alice = gateway.addUser("alice", ALICE);
        bob = gateway.addUser("bob", BOB);
        alice.createBucket(b -> b.bucket(BUCKET).objectOwnership(ObjectOwnership.OBJECT_WRITER));
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private static void put(S3Client client, String key, String acl) {
        client.putObject(b -> b.bucket(BUCKET).key(key).acl(acl), RequestBody.fromString("text"));
    }

    private static void read(S3Client client, String key) {
        assertThat(client.getObjectAsBytes(b -> b.bucket(BUCKET).key(key)).asUtf8String())
                .isEqualTo("text");
    }

    private int status(String method, String target, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(gateway.url(target))
                        .method(
                                method,
                                method.equals("PUT")
                                        ? BodyPublishers.ofString("text")
                                        : BodyPublishers.noBody());
        if (headers.length > 0) {
            request.headers(headers);
        }
        return LoopbackGateway.send(request.build()).statusCode();
    }

    @Test
    void objectAclControlsReads() throws IOException, InterruptedException {
        put(alice, "hers", "private");
        put(alice, "everybodys", "public-read");
        put(alice, "users", "authenticated-read");
        denied(() -> read(bob, "hers"));
        read(bob, "everybodys");
        read(bob, "users");
        assertThat(status("GET", "/" + BUCKET + "/everybodys")).isEqualTo(200);
        assertThat(status("HEAD", "/" + BUCKET + "/users")).isEqualTo(403);
        assertThat(status("GET", "/" + BUCKET + "/none")).isEqualTo(403);
        denied(() -> bob.getObjectAcl(b -> b.bucket(BUCKET).key("everybodys")));
        denied(() -> bob.putObjectAcl(b -> b.bucket(BUCKET).key("everybodys").acl("private")));
        denied(() -> bob.listObjectsV2(b -> b.bucket(BUCKET)));
        denied(() -> put(bob, "everybodys", "private"));

        alice.putObjectAcl(b -> b.bucket(BUCKET).key("everybodys").acl("private"));
        denied(() -> read(bob, "everybodys"));
        alice.putObjectAcl(b -> b.bucket(BUCKET).key("hers").grantRead("id=" + BOB));
        read(bob, "hers");
        put(alice, "hers", "private");
        denied(() -> read(bob, "hers"));
    }

    @Test
    void objectAclAppliesToCopySource() {
        alice.putBucketAcl(b -> b.bucket(BUCKET).grantWrite("id=" + BOB));
        put(alice, "hers", "private");
        denied(() -> copy("hers"));
        alice.putObjectAcl(b -> b.bucket(BUCKET).key("hers").acl("public-read"));
        copy("hers");
        read(bob, "copy");
        denied(() -> read(alice, "copy"));
    }

    private void copy(String key) {
        bob.copyObject(b ->
                b.sourceBucket(BUCKET)
                        .sourceKey(key)
                        .destinationBucket(BUCKET)
                        .destinationKey("copy"));
    }

    @Test
    void writerOwnsObjectAndCanGrantItToBucketOwner() {
        alice.putBucketAcl(b -> b.bucket(BUCKET).acl("public-read-write"));
        put(bob, "his", "private");
        put(bob, "shared", "bucket-owner-read");
        read(bob, "his");
        denied(() -> read(alice, "his"));
        read(alice, "shared");
        assertThat(bob.getObjectAcl(b -> b.bucket(BUCKET).key("his")).owner().id()).isEqualTo(BOB);
        assertThat(alice.listObjects(b -> b.bucket(BUCKET)).contents())
                .extracting(object -> object.owner().id())
                .containsExactly(BOB, BOB);

        setOwnership("BucketOwnerPreferred");
        put(bob, "given", "bucket-owner-full-control");
        read(alice, "given");
        denied(() -> read(bob, "given"));
        alice.deleteObject(b -> b.bucket(BUCKET).key("his"));
    }

    @Test
    void initiatorCanAbortOnlyOwnUploads() {
        alice.putBucketAcl(b -> b.bucket(BUCKET).acl("public-read-write"));
        String hers =
                alice.createMultipartUpload(b -> b.bucket(BUCKET).key("u").acl("private"))
                        .uploadId();
        String his =
                bob.createMultipartUpload(b -> b.bucket(BUCKET).key("u").acl("private")).uploadId();
        denied(() -> bob.abortMultipartUpload(b -> b.bucket(BUCKET).key("u").uploadId(hers)));
        denied(() -> bob.listParts(b -> b.bucket(BUCKET).key("u").uploadId(hers)));
        assertThat(bob.listParts(b -> b.bucket(BUCKET).key("u").uploadId(his)).owner().id())
                .isEqualTo(BOB);
        bob.abortMultipartUpload(b -> b.bucket(BUCKET).key("u").uploadId(his));
        alice.abortMultipartUpload(b -> b.bucket(BUCKET).key("u").uploadId(hers));
    }

    @Test
    void bucketOwnerEnforcedDisablesAcls() {
        alice.putBucketAcl(b -> b.bucket(BUCKET).acl("public-read-write"));
        put(bob, "his", "public-read");
        rejected(
                400,
                "InvalidBucketAclWithObjectOwnership",
                () -> setOwnership("BucketOwnerEnforced"));
        alice.putBucketAcl(b -> b.bucket(BUCKET).acl("private"));
        setOwnership("BucketOwnerEnforced");
        read(alice, "his");
        denied(() -> read(bob, "his"));
        rejected(400, "AccessControlListNotSupported", () -> put(alice, "k", "public-read"));
        put(alice, "k", "private");
        alice.putBucketPolicy(b -> b.bucket(BUCKET).policy(PUBLIC_WRITE_POLICY));
        rejected(400, "AccessControlListNotSupported", () -> put(bob, "b", "private"));
        put(bob, "b", "bucket-owner-full-control");
        read(alice, "b");
        alice.deleteBucketPolicy(b -> b.bucket(BUCKET));
        rejected(
                400,
                "AccessControlListNotSupported",
                () -> alice.putObjectAcl(b -> b.bucket(BUCKET).key("his").acl("private")));
        put(alice, "k", "bucket-owner-full-control");
        alice.deleteBucketOwnershipControls(b -> b.bucket(BUCKET));
        rejected(
                404,
                "OwnershipControlsNotFoundError",
                () -> alice.getBucketOwnershipControls(b -> b.bucket(BUCKET)));
        denied(() -> read(bob, "his"));
    }

    private void setOwnership(String ownership) {
        OwnershipControlsRule rule =
                OwnershipControlsRule.builder().objectOwnership(ownership).build();
        alice.putBucketOwnershipControls(
                b -> b.bucket(BUCKET).ownershipControls(o -> o.rules(List.of(rule))));
    }

    @Test
    void publicAclsAreBlockedAndIgnored() {
        put(alice, "open", "public-read");
        read(bob, "open");
        alice.putPublicAccessBlock(b ->
                b.bucket(BUCKET)
                        .publicAccessBlockConfiguration(
                                c -> c.blockPublicAcls(true).ignorePublicAcls(true)));
        denied(() -> read(bob, "open"));
        assertThat(alice.getObjectAcl(b -> b.bucket(BUCKET).key("open")).grants())
                .as("the effective grants")
                .singleElement()
                .matches(grant -> grant.grantee().uri() == null);
        denied(() -> put(alice, "more", "public-read"));
        denied(() -> alice.putBucketAcl(b -> b.bucket(BUCKET).acl("authenticated-read")));
        put(alice, "named", "private");
        alice.putObjectAcl(b -> b.bucket(BUCKET).key("named").grantRead("id=" + BOB));
        read(bob, "named");
    }

    @Test
    void createsBucketWithRequestedAclOrNotAtAll() {
        bob.createBucket(b ->
                b.bucket("open")
                        .acl("public-read")
                        .objectOwnership(ObjectOwnership.BUCKET_OWNER_PREFERRED));
        assertThat(alice.listObjectsV2(b -> b.bucket("open")).contents()).isEmpty();
        assertThat(bob.getBucketPolicyStatus(b -> b.bucket("open")).policyStatus().isPublic())
                .isTrue();
        rejected(409, "BucketAlreadyExists", () -> bob.createBucket(b -> b.bucket("open")));
        rejected(
                400,
                "InvalidBucketAclWithObjectOwnership",
                () -> bob.createBucket(b -> b.bucket("closed").acl("public-read")));
        rejected(404, "NoSuchBucket", () -> bob.listObjectsV2(b -> b.bucket("closed")));
        bob.createBucket(b -> b.bucket("closed"));
        bob.createBucket(b -> b.bucket("closed"));
    }
}
