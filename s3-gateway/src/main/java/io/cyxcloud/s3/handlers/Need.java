package io.cyxcloud.s3.handlers;

import io.cyxcloud.s3.core.policy.Action;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An action that the sender of a request must be allowed to perform.
 * @param key the object key; null for a bucket action
 * @param version the version id in the request, or null
 * @param ofTarget whether the request's headers and parameters describe this action; false for a copy source
 * @param onceFound whether {@link S3Call#requireFound} evaluates the action again after the object lookup
 * @param prefix the listing prefix, if it does not come from the request
 * @param tags the object's tags; null before the lookup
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

    /**
 * Returns the permission to list the keys that start with the given key.
 */
    static Need toList(String key) {
        return new Need(Action.LIST_BUCKET, null, null, false, false, key, null);
    }

    /**
 * Returns a permission on an object other than the request's target.
 */
    static Need onObject(Action action, String key, @Nullable String version) {
        return new Need(action, key, version, false);
    }

    /**
 * Returns a copy that is evaluated again after the object lookup.
 */
    Need judgedOnceFound() {
        return new Need(action, key, version, ofTarget, true, prefix, tags);
    }

    /**
 * Returns a copy for which policies see {@code versionId} as {@code s3:VersionId}.
 */
    Need withVersion(String versionId) {
        return new Need(action, key, versionId, ofTarget, onceFound, prefix, tags);
    }

    /**
 * Returns a copy with the object's tags.
 */
    Need found(Map<String, String> itsTags) {
        return new Need(action, key, version, ofTarget, onceFound, prefix, itsTags);
    }
}
