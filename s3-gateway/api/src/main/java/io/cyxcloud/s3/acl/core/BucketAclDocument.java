package io.cyxcloud.s3.acl.core;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.s3.protocol.core.Owner;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Converts a bucket ACL to and from its stored setting. Owner names are not stored; they are looked
 * up on read.
 */
public final class BucketAclDocument {
    private BucketAclDocument() {}

    /** Encodes an ACL. Returns null for the default owner-only ACL. */
    public static @Nullable Bytes encode(Acl acl) {
        if (acl.equals(Acl.ofOwner(acl.owner()))) {
            return null;
        }
        String document = AclParser.document(acl, id -> new Owner(id, id));
        return Bytes.copyOf(document.getBytes(StandardCharsets.UTF_8));
    }

    public static Acl parse(Bytes document, String owner) {
        return AclParser.parse(document.toArray(), owner);
    }
}
