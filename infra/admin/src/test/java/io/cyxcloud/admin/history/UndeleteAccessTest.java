package io.cyxcloud.admin.history;

import static io.cyxcloud.admin.Accounts.allow;
import static io.cyxcloud.admin.Accounts.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.Accounts;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.bucket.BucketRoutes;
import io.cyxcloud.admin.bucket.S3Permissions;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.DeletedBucket;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.restore.Undeletion;
import io.cyxcloud.s3.policy.core.Action;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests who may undelete. Without users, no caller's access has ever changed. */
class UndeleteAccessTest {
    private static final Caller WRITER = member("read-write:photos");
    private static final String ON_PHOTOS =
            "'Resource':['arn:aws:s3:::photos','arn:aws:s3:::photos/*']";

    private final Accounts accounts = new Accounts();

    private UndeleteAccess access(Caller caller, BucketRow bucket) {
        return new UndeleteAccess(caller, accounts.permissions(caller, bucket), null, false);
    }

    private boolean mayUndelete(Caller caller, DeletedBucket bucket) {
        return new UndeleteAccess(caller, accounts.permissions(caller, bucket), null, false)
                .mayUndelete(bucket);
    }

    private boolean mayRead(UndeleteAccess access, String kind) {
        BucketRow bucket = access.permissions().bucket();
        ObjectRow row = accounts.put(bucket, "k", Map.of("kind", kind));
        FoundVersion found = accounts.metadata.find(bucket.bucket(), "k", null);
        return access.mayRead(Undeletion.Scope.since(0, false), "k", row, found);
    }

    private static String toAll(String effect, String action, String more) {
        return "{'Effect':'%s','Principal':'*','Action':'%s',%s%s}"
                .formatted(effect, action, ON_PHOTOS, more);
    }

    @Test
    void aBucketPolicysDenyOfTheAsOfActionsBindsAWriter() {
        String secret = ",'Condition':{'StringEquals':{'s3:ExistingObjectTag/kind':'secret'}}";
        String prefix = ",'Condition':{'StringLike':{'s3:prefix':'hr/*'}}";
        UndeleteAccess access =
                access(
                        WRITER,
                        accounts.create(
                                "photos",
                                Accounts.ROOT,
                                toAll("Deny", "cyx:GetObjectAsOf", secret),
                                toAll("Deny", "cyx:ListBucketAsOf", prefix)));

        assertThat(access.sinceMs("open/")).isZero();
        assertThatThrownBy(() -> access.sinceMs("hr/")).hasMessageContaining("not allowed");
        assertThat(mayRead(access, "open")).isTrue();
        assertThat(mayRead(access, "secret")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'aws:CurrentTime':'2020-01-01T00:00:00Z'", "'aws:EpochTime':'1000'"})
    void aRightThatBeganAtSomeTimeDoesNotReachDeletions(String time) {
        String since = ",'Condition':{'DateGreaterThan':{%s}}".formatted(time);
        String until = since.replace("Greater", "Less");
        BucketRow bucket = accounts.create("photos", Accounts.ROOT);
        for (Caller caller :
                List.of(
                        member(
                                "{'Effect':'Allow','Action':'s3:*',%s%s}"
                                        .formatted(ON_PHOTOS, since)),
                        member(
                                allow("s3:*"),
                                "{'Effect':'Deny','Action':'s3:*',%s%s}"
                                        .formatted(ON_PHOTOS, until)))) {
            UndeleteAccess access = access(caller, bucket);
            assertThat(access.permissions().mayList("")).isTrue();
            assertThatThrownBy(() -> access.sinceMs("")).hasMessageContaining("not allowed");
            assertThat(mayRead(access, "open")).isFalse();
        }
    }

    @Test
    void aBucketComesBackOnlyForWhoeverCouldCreateIt() {
        DeletedBucket open =
                accounts.delete(
                        accounts.create("photos", Accounts.ROOT, toAll("Allow", "s3:*", "")));
        assertThat(mayUndelete(Accounts.tenant(), open)).isFalse();
        assertThat(mayUndelete(member(), open)).isFalse();
        assertThat(mayUndelete(member("administrator:photos"), open)).isTrue();

        DeletedBucket tenants = accounts.delete(accounts.create("photos", Accounts.TENANT));
        assertThat(mayUndelete(member("administrator:photos"), tenants)).isFalse();
        assertThat(mayUndelete(member(allow("s3:*")), tenants)).isFalse();
        assertThat(mayUndelete(member("administrator"), tenants)).isTrue();
        assertThat(mayUndelete(Accounts.tenant(), tenants)).isTrue();
    }

    @Test
    void onlyRootExceedsTheBucketLimitOfItsAccount() {
        Caller root = Caller.operator();
        assertThat(BucketRoutes.bucketLimit(root, Accounts.ROOT, Quota.NONE, 9)).isZero();
        assertThat(BucketRoutes.bucketLimit(WRITER, Accounts.ROOT, Quota.NONE, 9)).isEqualTo(9);
        assertThat(BucketRoutes.bucketLimit(root, Accounts.TENANT, new Quota(0, 0, 2), 9))
                .isEqualTo(2);
    }

    @Test
    void rootsExemptionDoesNotCoverTheKeysThatAPolicyDenies() {
        Caller root = Caller.operator();
        BucketRow bucket = accounts.create("photos", Accounts.ROOT, toAll("Deny", "s3:*", ""));
        var access = new UndeleteAccess(root, accounts.permissions(root, bucket), null, true);

        assertThat(access.sinceMs("")).isZero();
        assertThat(mayRead(access, "open")).isFalse();
    }

    @Test
    void aTenantThatTakesTheNameIsNotTakenForTheDeletedBucket() {
        BucketRow first = accounts.create("photos", Accounts.ROOT);
        S3Permissions running = accounts.permissions(Accounts.tenant(), first);
        DeletedBucket roots = accounts.delete(first);
        BucketRow second = accounts.create("photos", Accounts.TENANT);
        assertThatThrownBy(running::refreshed).hasMessageContaining("was deleted");

        DeletedBucket tenants = accounts.delete(second);
        UndeleteRoutes.requireOneAccount(List.of(roots));
        assertThatThrownBy(() -> UndeleteRoutes.requireOneAccount(List.of(tenants, roots)))
                .hasMessageContaining(first.bucket() + " (root's account)");
    }

    @Test
    void aWriterOfOneBucketNeitherCreatesAnotherNorPublishesIt() {
        S3Permissions own = accounts.permissions(WRITER, accounts.create("photos", Accounts.ROOT));
        S3Permissions other = accounts.permissions(WRITER, accounts.create("other", Accounts.ROOT));

        assertThat(other.mayCreate()).isFalse();
        assertThat(WRITER.isAllowed("admin:ForkBucket", "arn:aws:s3:::photos")).isFalse();
        assertThat(own.allows(Action.PUT_OBJECT_ACL, "k")).isFalse();
        assertThat(
                        List.of(
                                Action.PUT_BUCKET_POLICY,
                                Action.PUT_BUCKET_ACL,
                                Action.PUT_BUCKET_OWNERSHIP_CONTROLS,
                                Action.DELETE_BUCKET))
                .noneMatch(action -> own.allows(action, null));
    }
}
