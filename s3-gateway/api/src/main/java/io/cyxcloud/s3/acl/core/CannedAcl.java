package io.cyxcloud.s3.acl.core;

import io.cyxcloud.events.object.Grant;
import io.cyxcloud.events.object.Permission;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** S3's canned ACLs, by their names in x-amz-acl. */
final class CannedAcl {
    static final String PRIVATE = "private";
    static final String BUCKET_OWNER_FULL_CONTROL = "bucket-owner-full-control";
    static final Set<String> PUBLIC =
            Set.of("public-read", "public-read-write", "authenticated-read");

    private CannedAcl() {}

    /**
     * Returns the grants of a canned ACL.
     *
     * @param owner the resource's owner
     * @param bucketOwner the bucket's owner; equals {@code owner} for a bucket ACL
     * @throws io.cyxcloud.s3.protocol.core.S3Exception InvalidArgument, NotImplemented
     */
    static List<Grant> grants(String name, String owner, String bucketOwner) {
        List<Grant> grants = new ArrayList<>();
        grants.add(new Grant(owner, Permission.FULL_CONTROL));
        switch (name) {
            case PRIVATE -> {}
            case "public-read" -> grants.add(new Grant(Grant.ALL_USERS, Permission.READ));
            case "public-read-write" -> {
                grants.add(new Grant(Grant.ALL_USERS, Permission.READ));
                grants.add(new Grant(Grant.ALL_USERS, Permission.WRITE));
            }
            case "authenticated-read" ->
                    grants.add(new Grant(Grant.AUTHENTICATED_USERS, Permission.READ));
            case "bucket-owner-read" -> addOther(grants, owner, bucketOwner, Permission.READ);
            case BUCKET_OWNER_FULL_CONTROL ->
                    addOther(grants, owner, bucketOwner, Permission.FULL_CONTROL);
            case "log-delivery-write" -> {
                grants.add(new Grant(Grant.LOG_DELIVERY, Permission.WRITE));
                grants.add(new Grant(Grant.LOG_DELIVERY, Permission.READ_ACP));
            }
            case "aws-exec-read" ->
                    throw S3Error.NOT_IMPLEMENTED.failure().with("Header", "x-amz-acl");
            default ->
                    throw S3Error.INVALID_ARGUMENT
                            .failure()
                            .with("ArgumentName", "x-amz-acl")
                            .with("ArgumentValue", name);
        }
        return grants;
    }

    private static void addOther(
            List<Grant> grants, String owner, String bucketOwner, Permission permission) {
        if (!owner.equals(bucketOwner)) {
            grants.add(new Grant(bucketOwner, permission));
        }
    }
}
