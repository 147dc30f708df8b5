package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.row.ObjectRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides which attributes a restored version has. */
public final class RestoredVersions {
    private RestoredVersions() {}

    /**
     * Returns a version with what {@link AttributePath#RESTORE} keeps. If the key still has the
     * past object, the restore only undoes changes such as those of its tags and annotations. It
     * must not unlock that object or change who can read it, so the current locks and grants stay.
     *
     * @param past the past version, with its new identity
     * @param current the key's current object; null if it has none
     */
    public static ObjectVersion of(ObjectVersion past, @Nullable ObjectRow current) {
        if (current == null || !isSameObject(past, current.version())) {
            return AttributePath.RESTORE.carry(past, past.identity());
        }
        ObjectAttributes now = current.version().attributes();
        return past.withAttributes(
                then -> AttributePath.RESTORE.carry(then, now).withAcl(now.acl()));
    }

    private static boolean isSameObject(ObjectVersion past, ObjectVersion current) {
        return past.etag().equals(current.etag())
                && nonces(past).equals(nonces(current))
                && past.attributes().headers().equals(current.attributes().headers())
                && past.attributes().userMetadata().equals(current.attributes().userMetadata());
    }

    /** These identify an upload, and unlike a version id they survive a restore. */
    private static List<?> nonces(ObjectVersion version) {
        return version.body().dataKeys().stream().map(WrappedKey::noncePrefix).toList();
    }
}
