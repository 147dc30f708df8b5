package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Grant;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.s3.acl.core.AclHeaders;
import io.cyxcloud.s3.acl.core.Ownership;
import io.cyxcloud.s3.auth.BucketAccessCache;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.BucketAcls;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.S3Call;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Determines the owner and ACL of objects and multipart uploads. */
public final class ObjectAcls {
    private ObjectAcls() {}

    /**
     * Returns the ACL for a new object from the request headers, or null if it is private to the
     * bucket owner. An anonymous write belongs to the bucket owner and keeps its requested grants.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception AccessControlListNotSupported, AccessDenied
     *     for a blocked public ACL, or any error from {@link AclHeaders#acl}
     */
    static @Nullable Acl ofNew(S3Call call) {
        BucketAcls acls = call.acls();
        String owner = owner(call, acls);
        boolean isPublic = AclHeaders.isPublic(call.headers());
        if (isPublic && call.backend().ignorePublicAcls()) {
            var setAcl = new RequiredPermission(Action.PUT_OBJECT_ACL, call.key(), null, true);
            if (call.authorizer()
                    .isDenied(Objects.requireNonNull(call.target()).row(), List.of(setAcl))) {
                throw S3Error.ACCESS_DENIED.failure();
            }
            return acls.ownership().aclsEnabled() ? toStored(Acl.ofOwner(owner), acls) : null;
        }
        if (!acls.ownership().aclsEnabled()) {
            if (isPublic) {
                throw S3Error.ACCESS_CONTROL_LIST_NOT_SUPPORTED.failure(
                        "The bucket does not allow ACLs. Remove x-amz-acl, or set"
                                + " gateway.ignorePublicAcls on the server to accept such uploads"
                                + " and keep the objects private.");
            }
            AclHeaders.requireNone(call.headers(), owner.equals(acls.owner()));
            return null;
        }
        Acl requested = AclHeaders.acl(call.headers(), owner, acls.owner());
        if (requested == null) {
            return toStored(Acl.ofOwner(owner), acls);
        }
        requireAllowed(call, call.bucketName(), requested.grants());
        return toStored(requested, acls);
    }

    private static String owner(S3Call call, BucketAcls acls) {
        boolean ownedByBucketOwner =
                call.isAnonymous()
                        || (acls.ownership() == Ownership.BUCKET_OWNER_PREFERRED
                                && AclHeaders.grantBucketOwnerFullControl(call.headers()));
        return ownedByBucketOwner ? acls.owner() : call.caller().account();
    }

    /** Returns the stored form of an ACL, which is null if it is private to the bucket owner. */
    public static @Nullable Acl toStored(Acl acl, BucketAcls acls) {
        return acl.equals(Acl.ofOwner(acls.owner())) ? null : acl;
    }

    /**
     * Returns an object's effective ACL, even if none is stored. As in S3, it omits the public
     * grants that the bucket ignores, so a copy cannot revive them.
     */
    public static Acl effectiveAcl(ObjectVersion version, BucketAcls acls) {
        Acl acl = version.attributes().acl();
        if (acl == null || !acls.ownership().aclsEnabled()) {
            return Acl.ofOwner(acls.owner());
        }
        return new Acl(
                acl.owner(),
                acl.grants().stream()
                        .filter(grant -> !grant.isPublic() || !acls.publicIgnored())
                        .toList());
    }

    /**
     * Rejects public grants if the bucket blocks public ACLs.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception AccessDenied
     */
    public static void requireAllowed(S3Call call, String bucket, List<Grant> grants) {
        boolean blocked =
                grants.stream().anyMatch(Grant::isPublic)
                        && BucketAccessCache.isBlocked(
                                call.backend().metadata(), bucket, "BlockPublicAcls");
        if (blocked) {
            throw S3Error.ACCESS_DENIED.failure(
                    "Access Denied because public access control lists are blocked by the"
                            + " BlockPublicAcls block public access setting.");
        }
    }
}
