package io.cyxcloud.s3;

import static io.cyxcloud.s3.LoopbackGateway.denied;
import static java.time.temporal.ChronoUnit.DAYS;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.s3.policy.core.AccountId;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.ObjectLockRetention;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.Tag;

/** Tests over HTTP the values that requests give to condition keys and policy variables. */
class ConditionKeysIT {
    private static final String BUCKET = "of-alice";
    private static final String ALICE = "a".repeat(64);
    private static final RequestBody BODY = RequestBody.fromString("x");

    @TempDir private Path directory;

    private LoopbackGateway gateway;
    private S3Client alice;
    private S3Client bob;

    @BeforeEach
    void start() throws IOException {
        gateway = new LoopbackGateway(directory);
        alice = gateway.addUser("alice", ALICE);
        bob = gateway.addUser("bob", "b".repeat(64));
        alice.createBucket(b -> b.bucket(BUCKET).objectLockEnabledForBucket(true));
        alice.putObject(b -> b.bucket(BUCKET).key("k").tagging("owner=bob"), BODY);
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    @Test
    void eachUserGetsAHomeDirectory() throws Exception {
        policy(
                "'Effect':'Allow','Action':'s3:*Object',"
                        + "'Resource':'arn:aws:s3:::of-alice/home/${aws:username}/*'",
                allow("s3:ListBucket", "'StringLike':{'s3:prefix':'home/${aws:username}/*'}"));
        put(b -> b.key("home/bob/k"));
        denied(() -> put(b -> b.key("home/alice/k")));
        assertThat(bob.listObjectsV2(b -> b.bucket(BUCKET).prefix("home/bob/")).keyCount()).isOne();
        denied(() -> bob.listObjectsV2(b -> b.bucket(BUCKET).prefix("home/")));
        assertThat(anonymousGet("?prefix=home//")).isEqualTo(403);
    }

    @Test
    void aVariableCanNameATagOfTheObject() {
        policy(
                allow(
                        "s3:GetObject",
                        "'StringEquals':{'aws:username':'${s3:ExistingObjectTag/owner}'}"));
        bob.headObject(b -> b.bucket(BUCKET).key("k"));
        alice.putObject(b -> b.bucket(BUCKET).key("k").tagging("owner=eve"), BODY);
        denied(() -> bob.getObjectAsBytes(b -> b.bucket(BUCKET).key("k")));
    }

    @Test
    void aPolicyCanRequireConditionalWrites() {
        policy(
                allow("s3:PutObject", "'Null':{'s3:if-none-match':'false'}"),
                allow("s3:PutObject", "'Bool':{'s3:ObjectCreationOperation':'false'}"));
        denied(() -> put(b -> b.key("new")));
        put(b -> b.key("new").ifNoneMatch("*"));
        var completion = upload(_ -> {});
        denied(() -> bob.completeMultipartUpload(completion.build()));
        bob.completeMultipartUpload(completion.ifNoneMatch("*").build());
    }

    @Test
    void anEtagDoesNotSatisfyAPolicyAgainstOverwrites() {
        String read = allow("s3:GetObject", "");
        policy(read, allow("s3:PutObject", "'Null':{'s3:if-none-match':'false'}"));
        denied(() -> put(b -> b.ifNoneMatch("\"other\"")));
        policy(allow("s3:*", ""), deny("s3:PutObject", "'Null':{'s3:if-none-match':'true'}"));
        denied(() -> put(b -> b.ifNoneMatch("\"other\"")));
        put(b -> b.key("new").ifNoneMatch("*"));
        policy(allow("s3:*", ""));
        put(b -> b.ifNoneMatch("\"other\""));
    }

    @Test
    void aPolicyCanRequireConditionalDeletes() {
        policy(allow("s3:*", ""), deny("s3:DeleteObject", "'Null':{'s3:if-match':'true'}"));
        denied(() -> bob.deleteObject(b -> b.bucket(BUCKET).key("k")));
        String etag = bob.putObject(b -> b.bucket(BUCKET).key("j"), BODY).eTag();
        ObjectIdentifier plain = ObjectIdentifier.builder().key("k").build();
        ObjectIdentifier conditional = ObjectIdentifier.builder().key("j").eTag(etag).build();
        var batch =
                bob.deleteObjects(b -> b.bucket(BUCKET).delete(d -> d.objects(plain, conditional)));
        assertThat(batch.errors())
                .extracting(e -> e.key() + e.code())
                .containsExactly("kAccessDenied");
        bob.deleteObject(b -> b.bucket(BUCKET).key("k").ifMatch(etag));
    }

    @Test
    void retentionIsLimitedInHeadersAndDocuments() {
        policy(
                allow("s3:*", ""),
                deny(
                        "s3:PutObjectRetention",
                        "'NumericGreaterThan':{'s3:object-lock-remaining-retention-days':10}"),
                deny(
                        "s3:PutObjectRetention",
                        "'StringEquals':{'s3:object-lock-mode':'COMPLIANCE'}"),
                deny(
                        "s3:PutObjectLegalHold",
                        "'StringEquals':{'s3:object-lock-legal-hold':'OFF'}"));
        Instant limit = Instant.now().plus(10, DAYS);
        Instant beyond = limit.plus(1, DAYS);
        put(b -> b.objectLockMode("GOVERNANCE").objectLockRetainUntilDate(limit));
        denied(() -> put(b -> b.objectLockMode("GOVERNANCE").objectLockRetainUntilDate(beyond)));
        denied(() -> put(b -> hold(b).objectLockEventHoldDurationDays(11)));
        put(_ -> {});
        denied(() -> retain(r -> r.mode("GOVERNANCE").retainUntilDate(beyond)));
        denied(() -> retain(r -> r.mode("COMPLIANCE").retainUntilDate(limit)));
        retain(r -> r.mode("GOVERNANCE").retainUntilDate(limit));
        legalHold("ON");
        denied(() -> legalHold("OFF"));
    }

    @Test
    void eventHoldsHaveTheirOwnKeys() {
        policy(
                allow("s3:PutObject", ""),
                allow(
                        "s3:PutObjectRetention",
                        "'StringEquals':{'s3:object-lock-event-hold':'ON'},"
                                + "'NumericEquals':{'s3:object-lock-event-hold-duration-days':730}"));
        denied(() -> put(b -> hold(b).objectLockEventHoldDurationYears(1)));
        put(b -> hold(b).objectLockEventHoldDurationYears(2));
        retain(r -> r.mode("GOVERNANCE").eventHold("ON").eventHoldDuration(d -> d.days(730)));
        denied(() -> retain(r -> r.mode("GOVERNANCE").eventHold("OFF")));
    }

    @Test
    void partsInheritTheLockOfTheirUpload() {
        policy(allow("s3:*", ""), deny("s3:PutObject", "'Null':{'s3:object-lock-mode':'true'}"));
        denied(() -> upload(_ -> {}));
        Instant until = Instant.now().plus(1, DAYS);
        bob.completeMultipartUpload(
                upload(b -> b.objectLockMode("GOVERNANCE").objectLockRetainUntilDate(until))
                        .build());
    }

    @Test
    void tagKeysAreCheckedInHeadersAndDocuments() {
        policy(
                allow("s3:PutObject", ""),
                allow(
                        "s3:PutObjectTagging",
                        "'ForAllValues:StringEquals':{'s3:RequestObjectTagKeys':['owner','b']},"
                                + "'StringEquals':{'s3:RequestObjectTag/owner':'${aws:username}'}"));
        put(b -> b.tagging("owner=bob&b=1"));
        denied(() -> put(b -> b.tagging("owner=bob&c=1")));
        setTags(tag("owner", "bob"), tag("b", "1"));
        denied(() -> setTags(tag("owner", "bob"), tag("c", "1")));
        denied(() -> setTags(tag("owner", "eve")));
    }

    @Test
    void oneConditionSeesBothTheDocumentAndTheObject() {
        policy(
                allow("s3:*", ""),
                deny(
                        "s3:PutObjectTagging",
                        "'StringNotEquals':{'s3:RequestObjectTag/owner':'${s3:ExistingObjectTag/owner}'}"));
        setTags(tag("owner", "bob"), tag("b", "1"));
        denied(() -> setTags(tag("owner", "eve")));
    }

    @Test
    void inventoryFieldsAreChecked() {
        policy(
                deny(
                        "s3:PutInventoryConfiguration",
                        "'ForAnyValue:StringEquals':{'s3:InventoryAccessibleOptionalFields':'ObjectOwner'}"));
        inventory("Size", "ETag");
        denied(() -> inventory("Size", "ObjectOwner"));
    }

    @Test
    void createBucketIsCheckedWithAndWithoutADocument() {
        identity("'StringNotEquals':{'s3:LocationConstraint':'us-east-1'}");
        denied(() -> bob.createBucket(b -> b.bucket("no-location")));
        bob.createBucket(b ->
                b.bucket("located")
                        .createBucketConfiguration(c -> c.locationConstraint("us-east-1")));
        identity("'StringNotEquals':{'aws:RequestTag/team':'x'}");
        denied(() -> bob.createBucket(b -> b.bucket("untagged")));
        bob.createBucket(
                b -> b.bucket("tagged").createBucketConfiguration(c -> c.tags(tag("team", "x"))));
    }

    @Test
    void requestsDescribeTheirSenderAndSignature() throws Exception {
        for (String condition :
                List.of(
                        "'NumericLessThan':{'s3:signatureAge':900000}",
                        "'StringEquals':{'s3:authType':'REST-HEADER'}",
                        "'StringEquals':{'aws:PrincipalType':'User'}",
                        "'Bool':{'aws:PrincipalIsAWSService':false}",
                        "'Null':{'s3:x-amz-content-sha256':false}")) {
            policy(allow("s3:GetObject", condition));
            bob.headObject(b -> b.bucket(BUCKET).key("k"));
            assertThat(anonymousGet("/k")).as(condition).isEqualTo(403);
        }
        for (String condition :
                List.of(
                        "'StringEquals':{'aws:PrincipalType':'Anonymous','aws:userid':'anonymous'}",
                        "'StringEquals':{'aws:RequestedRegion':'us-east-1'}",
                        "'StringEquals':{'s3:ResourceAccount':'" + AccountId.of(ALICE) + "'}",
                        "'Null':{'s3:TlsVersion':true,'aws:TokenIssueTime':true}")) {
            policy(allow("s3:GetObject", condition));
            assertThat(anonymousGet("/k")).as(condition).isEqualTo(200);
        }
    }

    private static String allow(String action, String condition) {
        return statement("Allow", action, condition);
    }

    private static String deny(String action, String condition) {
        return statement("Deny", action, condition);
    }

    private static String statement(String effect, String action, String condition) {
        return "'Effect':'%s','Action':'%s','Resource':'arn:aws:s3:::*'".formatted(effect, action)
                + (condition.isEmpty() ? "" : ",'Condition':{" + condition + "}");
    }

    private static String document(String principal, String... statements) {
        List<String> all = Stream.of(statements).map(one -> "{" + principal + one + "}").toList();
        return ("{'Version':'2012-10-17','Statement':[" + String.join(",", all) + "]}")
                .replace('\'', '"');
    }

    private void policy(String... statements) {
        alice.putBucketPolicy(
                b -> b.bucket(BUCKET).policy(document("'Principal':'*',", statements)));
    }

    /** Denies CreateBucket to bob under a condition. */
    private void identity(String condition) {
        String document = document("", deny("s3:CreateBucket", condition));
        var parsed = IdentityPolicies.NONE.withSessionPolicy(document).restrictions().getFirst();
        gateway.setPolicies("bob", new IdentityPolicies(parsed, List.of()));
    }

    private void put(Consumer<PutObjectRequest.Builder> members) {
        bob.putObject(b -> members.accept(b.bucket(BUCKET).key("k")), BODY);
    }

    private static PutObjectRequest.Builder hold(PutObjectRequest.Builder request) {
        return request.objectLockMode("GOVERNANCE").objectLockEventHold("ON");
    }

    private void retain(Consumer<ObjectLockRetention.Builder> retention) {
        bob.putObjectRetention(b -> b.bucket(BUCKET).key("k").retention(retention));
    }

    private void legalHold(String status) {
        bob.putObjectLegalHold(b -> b.bucket(BUCKET).key("k").legalHold(h -> h.status(status)));
    }

    private static Tag tag(String key, String value) {
        return Tag.builder().key(key).value(value).build();
    }

    private void setTags(Tag... tags) {
        bob.putObjectTagging(b -> b.bucket(BUCKET).key("k").tagging(t -> t.tagSet(tags)));
    }

    private void inventory(String... fields) {
        alice.putBucketInventoryConfiguration(b ->
                b.bucket(BUCKET)
                        .id("i")
                        .inventoryConfiguration(c ->
                                c.id("i")
                                        .isEnabled(true)
                                        .includedObjectVersions("All")
                                        .schedule(s -> s.frequency("Daily"))
                                        .optionalFieldsWithStrings(fields)
                                        .destination(d ->
                                                d.s3BucketDestination(t ->
                                                        t.bucket("arn:aws:s3:::" + BUCKET)
                                                                .format("CSV")))));
    }

    /** Starts an upload with one part, and returns the request that completes it. */
    private CompleteMultipartUploadRequest.Builder upload(
            Consumer<CreateMultipartUploadRequest.Builder> members) {
        String id =
                bob.createMultipartUpload(b -> members.accept(b.bucket(BUCKET).key("u")))
                        .uploadId();
        String etag =
                bob.uploadPart(b -> b.bucket(BUCKET).key("u").uploadId(id).partNumber(1), BODY)
                        .eTag();
        return CompleteMultipartUploadRequest.builder()
                .bucket(BUCKET)
                .key("u")
                .uploadId(id)
                .multipartUpload(
                        m -> m.parts(CompletedPart.builder().partNumber(1).eTag(etag).build()));
    }

    private int anonymousGet(String target) throws Exception {
        return LoopbackGateway.send(
                        HttpRequest.newBuilder(gateway.url("/" + BUCKET + target)).build())
                .statusCode();
    }
}
