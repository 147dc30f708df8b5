package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.InlinePolicy;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.s3.policy.core.AccountId;
import io.cyxcloud.s3.policy.core.IdentityPolicyStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.Bucket;

/** ListBuckets shows the buckets that the caller may use, and no others. */
class ListBucketsIT {
    private static final String BEN = "b".repeat(64);
    private static final String TO_BEN =
            "'Principal':{'AWS':'" + AccountId.iamArn(BEN, "user/ben") + "'}";
    private static final String TO_ALL = "'Principal':'*'";
    private static final String ALLOW = "'Effect':'Allow',";
    private static final String DENY = "'Effect':'Deny',";

    private LoopbackGateway gateway;
    private S3Client ann;
    private S3Client ben;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        gateway = new LoopbackGateway(directory);
        ann = gateway.addUser("ann", "a".repeat(64));
        ben = gateway.addUser("ben", BEN);
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private static String document(String... statements) {
        return ("{'Version':'2012-10-17','Statement':[{" + String.join("},{", statements) + "}]}")
                .replace('\'', '"');
    }

    /** Creates a bucket of Ann's. In its policy, ARN stands for the bucket's. */
    private void bucket(String name, String... statements) {
        ann.createBucket(b -> b.bucket(name).objectOwnership("ObjectWriter"));
        if (statements.length > 0) {
            String policy = document(statements).replace("ARN", "arn:aws:s3:::" + name);
            ann.putBucketPolicy(b -> b.bucket(name).policy(policy));
        }
    }

    private void bensPolicy(String... statements) {
        EntityRow row =
                EntityRow.of(Entity.user("ben"), BEN, "", "", 0)
                        .withInline(List.of(new InlinePolicy("p", document(statements))));
        IdentityPolicyStore store = new IdentityPolicyStore();
        store.apply(new IdentityEvent.EntityChanged(new CommandId(new UUID(0, 1)), row, 0));
        gateway.setPolicies("ben", store.ofUser("ben"));
    }

    /** Returns the complete list, after checking that pages of two give the same. */
    private static List<String> listed(S3Client s3) {
        List<String> all = s3.listBuckets().buckets().stream().map(Bucket::name).toList();
        assertThat(s3.listBucketsPaginator(b -> b.maxBuckets(2)).buckets())
                .extracting(Bucket::name)
                .containsExactlyElementsOf(all);
        return all;
    }

    @Test
    void bucketPoliciesListOnlyWhatTheyReallyGrant() {
        String all = ",'Action':'s3:*','Resource':['ARN','ARN/*']";
        bucket("yes-all", ALLOW + TO_BEN + all);
        bucket("yes-canonical", ALLOW + "'Principal':{'CanonicalUser':'" + BEN + "'}" + all);
        bucket(
                "yes-drop-box",
                ALLOW
                        + TO_BEN
                        + ",'Action':'s3:PutObject','Resource':'ARN/in/${aws:username}/*.csv'");
        bucket(
                "yes-prefix",
                ALLOW
                        + TO_BEN
                        + ",'Action':'s3:ListBucket','Resource':'ARN','Condition':{'StringLike':{'s3:prefix':'ben/*'}}");
        bucket(
                "yes-condition",
                ALLOW
                        + TO_ALL
                        + all
                        + ",'Condition':{'StringEquals':{'aws:userid':'"
                        + BEN
                        + "'}}");
        bucket(
                "yes-partly-denied",
                ALLOW + TO_BEN + all,
                DENY + TO_BEN + ",'Action':'s3:*','Resource':['ARN','ARN/secret/*']");
        bucket("no-policy");
        bucket("no-public", ALLOW + TO_ALL + all);
        bucket("no-denied", ALLOW + TO_BEN + all, DENY + TO_ALL + all);
        bucket("no-location", ALLOW + TO_BEN + ",'Action':'s3:GetBucketLocation','Resource':'ARN'");
        bucket(
                "no-other-user",
                ALLOW + TO_ALL + all + ",'Condition':{'StringEquals':{'aws:userid':'x'}}");
        bucket(
                "no-other-network",
                ALLOW + TO_BEN + all + ",'Condition':{'IpAddress':{'aws:SourceIp':'10.0.0.0/8'}}");
        assertThat(listed(ben)).hasSize(6).allMatch(name -> name.startsWith("yes-")).isSorted();
        assertThat(listed(gateway.client())).hasSize(12);

        ann.deleteBucketPolicy(b -> b.bucket("yes-all"));
        ann.deleteBucket(b -> b.bucket("yes-prefix"));
        bucket("yes-prefix");
        assertThat(listed(ben)).hasSize(4).doesNotContain("yes-all", "yes-prefix");
    }

    @Test
    void aclsListABucketWhileTheyGrantAccess() {
        ann.createBucket(
                b -> b.bucket("created").objectOwnership("ObjectWriter").grantWrite("id=" + BEN));
        bucket("granted");
        bucket("public");
        ann.putBucketAcl(b -> b.bucket("granted").grantRead("id=" + BEN));
        ann.putBucketAcl(b -> b.bucket("public").acl("public-read"));
        ben.createBucket(b -> b.bucket("his-own"));
        assertThat(listed(ben)).containsExactly("created", "granted", "his-own");

        ann.putBucketAcl(b -> b.bucket("granted").acl("private"));
        assertThat(listed(ben)).containsExactly("created", "his-own");
    }

    @Test
    void identityPoliciesListWhatNoPolicyDenies() {
        List.of("data", "data-2", "other", "team-a", "team-b", "team-secret").forEach(this::bucket);
        String toId = "'Principal':{'CanonicalUser':'" + BEN + "'}";
        bucket("team-closed", DENY + toId + ",'Action':'s3:*','Resource':['ARN','ARN/*']");
        bensPolicy(
                ALLOW + "'Action':['s3:ListAllMyBuckets','s3:GetBucketLocation'],'Resource':'*'",
                ALLOW + "'Action':'s3:GetObject','Resource':'arn:aws:s3:::data/2026/*'",
                ALLOW + "'Action':'s3:*','Resource':['arn:aws:s3:::team-*','arn:aws:s3:::team-a']",
                DENY + "'Action':'*','Resource':'arn:aws:s3:::team-secret*'");
        assertThat(listed(ben)).as("in another account").containsExactly("data", "team-a");
        gateway.setAccount("ben", "a".repeat(64));
        assertThat(listed(ben)).containsExactly("data", "team-a", "team-b");
        assertThat(ben.listBuckets(b -> b.prefix("team-b")).buckets())
                .extracting(Bucket::name)
                .containsExactly("team-b");
        assertThat(ben.listBuckets(b -> b.prefix("t").maxBuckets(2)).continuationToken()).isNull();

        bensPolicy(ALLOW + "'Action':'s3:List*','NotResource':'arn:aws:s3:::data*'");
        assertThat(listed(ben)).containsExactly("other", "team-a", "team-b", "team-secret");

        bensPolicy(
                ALLOW
                        + "'Action':'s3:*','Resource':'*','Condition':{'StringEquals':{'s3:ResourceAccount':'"
                        + AccountId.of(BEN)
                        + "'}}");
        assertThat(listed(ben)).isEmpty();
    }

    @Test
    void manySharedBucketsAreListedInOrder() {
        List<String> names = IntStream.range(100, 170).mapToObj(i -> "shared-" + i).toList();
        names.forEach(name ->
                bucket(name, ALLOW + TO_BEN + ",'Action':'s3:ListBucket','Resource':'ARN'"));
        assertThat(listed(ben)).isEqualTo(names);
    }
}
