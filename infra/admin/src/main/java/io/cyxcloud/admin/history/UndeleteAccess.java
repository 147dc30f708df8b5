package io.cyxcloud.admin.history;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.bucket.S3Permissions;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.row.DeletedBucket;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.restore.Undeletion;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.identity.UserCredentials;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which deletions a caller may see and undo. The as-of actions allow all of them. Without
 * those, it is the ones since the last change of anything that determines the caller's access: it
 * could list and read those objects until they were deleted. That does not follow from a right that
 * depends on the time, so such a right does not count. Blocking and thread-safe.
 *
 * @param users null for root
 * @param isExempt whether this is root in a deleted bucket, whose policy it cannot replace
 */
record UndeleteAccess(
        Caller caller,
        S3Permissions permissions,
        @Nullable UserCredentials users,
        boolean isExempt) {
    static UndeleteAccess of(AdminCluster cluster, Caller caller, S3Permissions permissions)
            throws IOException, InterruptedException {
        return new UndeleteAccess(
                caller, permissions, caller.credential().root() ? null : cluster.users(), false);
    }

    static UndeleteAccess of(AdminCluster cluster, Caller caller, DeletedBucket bucket)
            throws IOException, InterruptedException {
        S3Permissions permissions = S3Permissions.ofDeleted(cluster, caller, bucket);
        return caller.credential().root()
                ? new UndeleteAccess(caller, permissions, null, true)
                : of(cluster, caller, permissions);
    }

    /** Returns the access under the current policies. Throws if the bucket does not exist. */
    UndeleteAccess refreshed() {
        return new UndeleteAccess(caller.refreshed(), permissions.refreshed(), users, false);
    }

    /**
     * Returns the time of the earliest deletion below a prefix that the caller may see, in Unix ms,
     * or throws {@link AdminException} if it may see none.
     */
    long sinceMs(String prefix) {
        return findSinceMs(prefix)
                .orElseThrow(() -> caller.denial("s3:ListBucket on deleted keys", bucketArn()));
    }

    boolean mayUndelete(DeletedBucket bucket) {
        return isExempt
                || (permissions.mayCreate()
                        && permissions.allows(Action.DELETE_BUCKET, null)
                        && findSinceMs("").orElse(Long.MAX_VALUE) <= bucket.deletedMs());
    }

    /** Returns whether an object that an undelete has found may be read. */
    boolean mayRead(Undeletion.Scope scope, String key, ObjectRow row, FoundVersion found) {
        if (permissions.mayReadPast(key, row, found.latestTags())) {
            return true;
        }
        var asOf = RequiredPermission.onObject(Action.GET_OBJECT_AS_OF, key, row.name().text());
        var tags =
                Stream.concat(
                        Stream.of(row.version().attributes().tags()), found.latestTags().stream());
        // A right that was granted while the job runs does not cover its deletions.
        return unchangedSinceMs() <= scope.sinceMs()
                && !permissions.isDenied(tags.map(asOf::withTags).toList())
                && permissions
                        .atAllTimes()
                        .mayRead(
                                scope.versions()
                                        ? List.of(Action.GET_OBJECT, Action.GET_OBJECT_VERSION)
                                        : List.of(Action.GET_OBJECT),
                                key,
                                row,
                                found.latestTags());
    }

    private OptionalLong findSinceMs(String prefix) {
        if (isExempt || permissions.mayListHistory(prefix)) {
            return OptionalLong.of(0);
        }
        var asOf = RequiredPermission.forListing(Action.LIST_BUCKET_AS_OF, prefix);
        return permissions.atAllTimes().mayList(prefix) && !permissions.isDenied(List.of(asOf))
                ? OptionalLong.of(unchangedSinceMs())
                : OptionalLong.empty();
    }

    private long unchangedSinceMs() {
        return users == null
                ? 0
                : 1
                        + Math.max(
                                permissions.bucket().accessChangedMs(),
                                users.policiesSinceMs(caller.credential()));
    }

    private String bucketArn() {
        return PolicyRequest.arn(permissions.bucket().name());
    }
}
