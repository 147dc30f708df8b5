package io.cyxcloud.events.object;

import java.util.List;

/**
 * The ACL of an object version or a multipart upload.
 *
 * @param owner owner id of the writer, or of the account that was given ownership
 * @param grants the grants, including the owner's own; at most 100
 */
public record Acl(String owner, List<Grant> grants) {
    /** S3's limit. */
    public static final int GRANTS_MAX = 100;

    public Acl {
        grants = List.copyOf(grants);
        if (owner.isEmpty() || grants.size() > GRANTS_MAX) {
            throw new IllegalArgumentException(
                    "owner '%s', %d grants: expected an owner and up to %d grants"
                            .formatted(owner, grants.size(), GRANTS_MAX));
        }
    }

    /** Returns a private ACL, which grants full control to the owner only. */
    public static Acl ofOwner(String owner) {
        return new Acl(owner, List.of(new Grant(owner, Permission.FULL_CONTROL)));
    }
}
