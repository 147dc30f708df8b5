package io.cyxcloud.s3.core.policy;

import io.cyxcloud.events.object.AccessList;
import io.cyxcloud.events.object.Permission;
import io.cyxcloud.s3.core.acl.Ownership;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the ACLs of a bucket and its objects.
 * @param owner the id of the bucket owner
 * @param list the bucket's ACL
 * @param publicIgnored whether grants to groups are ignored
 */
public record BucketAcls(
        String owner, Ownership ownership, AccessList list, boolean publicIgnored) {
    /**
 * Returns the settings of a bucket with ACLs disabled.
 */
    public static BucketAcls none(String owner) {
        return new BucketAcls(
                owner, Ownership.BUCKET_OWNER_ENFORCED, AccessList.ofOwner(owner), false);
    }

    /**
 * Returns the owner of an object or upload. The ACL is null if none is stored.
 */
    public String ownerOf(@Nullable AccessList ofObject) {
        return ofObject == null || !ownership.listsCount() ? owner : ofObject.owner();
    }

    /**
 * Returns whether the bucket's ACL has a public grant in effect.
 */
    public boolean isPublic() {
        return ownership.listsCount()
                && !publicIgnored
                && list.grants().stream().anyMatch(grant -> grant.isPublic());
    }

    /**
 * Returns whether the bucket's ACL grants the action to the requester.
 */
    boolean give(Requester requester, Action action) {
        Permission wanted =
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
        return wanted != null && ownership.listsCount() && gives(list, requester, wanted);
    }

    /**
 * Returns whether an object's ACL or ownership could allow the action after the lookup.
 */
    boolean mayGiveOnceFound(Action action) {
        return ownership.listsCount() && isListed(action);
    }

    /**
 * Returns whether the action depends on the owner or ACL of the object or upload.
 */
    static boolean isListed(Action action) {
        return action == Action.ABORT_MULTIPART_UPLOAD
                || action == Action.LIST_MULTIPART_UPLOAD_PARTS
                || wantedOfObject(action) != null;
    }

    /**
 * Returns whether an object's ACL grants the action to the requester.
 */
    boolean giveOnceFound(Requester requester, Action action, @Nullable AccessList ofObject) {
        Permission wanted = wantedOfObject(action);
        return wanted != null
                && ofObject != null
                && ownership.listsCount()
                && gives(ofObject, requester, wanted);
    }

    private static @Nullable Permission wantedOfObject(Action action) {
        return switch (action) {
            case GET_OBJECT, GET_OBJECT_VERSION -> Permission.READ;
            case GET_OBJECT_ACL, GET_OBJECT_VERSION_ACL -> Permission.READ_ACP;
            case PUT_OBJECT_ACL, PUT_OBJECT_VERSION_ACL -> Permission.WRITE_ACP;
            default -> null;
        };
    }

    private boolean gives(AccessList given, Requester requester, Permission wanted) {
        return given.grants().stream()
                .anyMatch(grant ->
                        grant.permission().covers(wanted)
                                && (grant.isPublic()
                                        ? !publicIgnored && requester.isIn(grant.grantee())
                                        : grant.grantee().equals(requester.ownerId())));
    }
}
