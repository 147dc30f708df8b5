package io.cyxcloud.s3.policy.core;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Permission;
import io.cyxcloud.s3.acl.core.Ownership;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the ACLs of a bucket and its objects.
 *
 * @param owner the id of the bucket owner
 * @param acl the bucket's ACL
 * @param publicIgnored whether grants to groups are ignored
 */
public record BucketAcls(String owner, Ownership ownership, Acl acl, boolean publicIgnored) {
    /** Returns the settings of a bucket with ACLs disabled. */
    public static BucketAcls none(String owner) {
        return new BucketAcls(owner, Ownership.BUCKET_OWNER_ENFORCED, Acl.ofOwner(owner), false);
    }

    /** Returns the owner of an object or upload. The ACL is null if none is stored. */
    public String ownerOf(@Nullable Acl objectAcl) {
        return objectAcl == null || !ownership.aclsEnabled() ? owner : objectAcl.owner();
    }

    /** Returns whether the bucket's ACL has a public grant in effect. */
    public boolean isPublic() {
        return ownership.aclsEnabled()
                && !publicIgnored
                && acl.grants().stream().anyMatch(grant -> grant.isPublic());
    }

    /**
     * Returns whether the bucket's ACL grants the action to the requester.
     *
     * @param actsForAccount whether a grant to the requester's account counts
     */
    boolean grants(Requester requester, boolean actsForAccount, Action action) {
        Permission required =
                switch (action) {
                    case LIST_BUCKET, LIST_BUCKET_VERSIONS, LIST_BUCKET_MULTIPART_UPLOADS ->
                            Permission.READ;
                    // WRITE covers the ACL of a new object. Changing an existing object's ACL is
                    // evaluated again once the object is found, without the bucket's ACL.
                    case PUT_OBJECT, PUT_OBJECT_ACL, DELETE_OBJECT -> Permission.WRITE;
                    case GET_BUCKET_ACL -> Permission.READ_ACP;
                    case PUT_BUCKET_ACL -> Permission.WRITE_ACP;
                    default -> null;
                };
        return required != null
                && ownership.aclsEnabled()
                && grantsPermission(acl, requester, actsForAccount, required);
    }

    /** Returns whether an object's ACL or ownership could allow the action after the lookup. */
    boolean mayGrantAfterLookup(Action action) {
        return ownership.aclsEnabled() && dependsOnObjectAcl(action);
    }

    /** Returns whether the action depends on the owner or ACL of the object or upload. */
    static boolean dependsOnObjectAcl(Action action) {
        return action == Action.ABORT_MULTIPART_UPLOAD
                || action == Action.LIST_MULTIPART_UPLOAD_PARTS
                || requiredObjectPermission(action) != null;
    }

    /** Like {@link #grants}, for an object's ACL. */
    boolean grantsAfterLookup(
            Requester requester, boolean actsForAccount, Action action, @Nullable Acl objectAcl) {
        Permission required = requiredObjectPermission(action);
        return required != null
                && objectAcl != null
                && ownership.aclsEnabled()
                && grantsPermission(objectAcl, requester, actsForAccount, required);
    }

    private static @Nullable Permission requiredObjectPermission(Action action) {
        return switch (action) {
            case GET_OBJECT, GET_OBJECT_VERSION -> Permission.READ;
            case GET_OBJECT_ACL, GET_OBJECT_VERSION_ACL -> Permission.READ_ACP;
            case PUT_OBJECT_ACL, PUT_OBJECT_VERSION_ACL -> Permission.WRITE_ACP;
            default -> null;
        };
    }

    private boolean grantsPermission(
            Acl given, Requester requester, boolean actsForAccount, Permission required) {
        return given.grants().stream()
                .anyMatch(grant ->
                        grant.permission().covers(required)
                                && (grant.isPublic()
                                        ? !publicIgnored && requester.isIn(grant.grantee())
                                        : actsForAccount
                                                && grant.grantee().equals(requester.account())));
    }
}
