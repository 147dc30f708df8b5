package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.tagging.core.Tagging;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The tags, object lock settings and ACL that a write's headers set on the new version.
 *
 * @param retention null for the bucket's default
 * @param acl null if private to the bucket owner
 */
public record WriteExtras(
        Map<String, String> tags,
        @Nullable Retention retention,
        boolean legalHold,
        @Nullable Acl acl) {
    public static WriteExtras of(S3Call call) {
        return new WriteExtras(
                Tagging.ofHeader(call.headers()),
                LockParser.retention(call.headers(), call.backend().nowMs().getAsLong()),
                LockParser.legalHold(call.headers()),
                ObjectAcls.ofNew(call));
    }

    /** Returns a copy with the tags of a copy source. */
    WriteExtras withTags(Map<String, String> sourceTags) {
        return new WriteExtras(sourceTags, retention, legalHold, acl);
    }

    ObjectVersion addTo(ObjectVersion version) {
        return version.withTags(tags)
                .withRetention(retention)
                .withLegalHold(legalHold)
                .withAcl(acl);
    }
}
