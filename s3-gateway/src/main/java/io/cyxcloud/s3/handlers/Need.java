package io.cyxcloud.s3.handlers;

import io.cyxcloud.s3.core.policy.Action;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An action that a request needs to be allowed.
 *
 * @param key the object; null for the bucket itself
 * @param version of the object as the request names it; null when it names none
 * @param ofTarget whether the request's headers and parameters are about this action; those of a
 *     copy are not about its source
 * @param onceFound whether {@link S3Call#requireFound} judges it again when the object is found
 * @param prefix of the keys that a listing would show, where that is not the request's to say
 * @param tags of the object that was found; null before that
 */
record Need(
        Action action,
        @Nullable String key,
        @Nullable String version,
        boolean ofTarget,
        boolean onceFound,
        @Nullable String prefix,
        @Nullable Map<String, String> tags) {
    Need(Action action, @Nullable String key, @Nullable String version, boolean ofTarget) {
        this(action, key, version, ofTarget, false, null, null);
    }

    Need {
        if (action.onObject() != (key != null)) {
            throw new IllegalArgumentException(action + " on " + key);
        }
    }

    /** To list a bucket's keys that begin with this one. */
    static Need toList(String key) {
        return new Need(Action.LIST_BUCKET, null, null, false, false, key, null);
    }

    /** An action on an object that is not the one the request is addressed to. */
    static Need onObject(Action action, String key, @Nullable String version) {
        return new Need(action, key, version, false);
    }

    /** The same, judged again when the object is found. */
    Need judgedOnceFound() {
        return new Need(action, key, version, ofTarget, true, prefix, tags);
    }

    /** A copy for which policies see {@code versionId} as {@code s3:VersionId}. */
    Need withVersion(String versionId) {
        return new Need(action, key, versionId, ofTarget, onceFound, prefix, tags);
    }

    /** The same of an object that has these tags. */
    Need found(Map<String, String> itsTags) {
        return new Need(action, key, version, ofTarget, onceFound, prefix, itsTags);
    }
}
