package io.cyxcloud.s3.handlers;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.s3.core.Owner;
import io.cyxcloud.s3.core.acl.AclParser;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Converts a bucket ACL to and from its stored setting. Owner names are not stored; they are looked up on read.
 */
final class BucketAclDocument {
    private BucketAclDocument() {}

    /**
 * Encodes an ACL. Returns null for the default owner-only ACL.
 */
    static @Nullable Bytes encode(Acl acl) {
        if (acl.equals(Acl.ofOwner(acl.owner()))) {
            return null;
        }
        String document = AclParser.document(acl, id -> new Owner(id, id));
        return Bytes.copyOf(document.getBytes(StandardCharsets.UTF_8));
    }

    static Acl parse(Bytes document, String owner) {
        return AclParser.parse(document.toArray(), owner);
    }
}
