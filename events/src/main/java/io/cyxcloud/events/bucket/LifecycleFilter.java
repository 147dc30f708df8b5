package io.cyxcloud.events.bucket;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Selects the objects that a lifecycle rule applies to. All specified conditions must match.
 *
 * @param prefix required key prefix; null if unspecified
 * @param tags tags that the object must have; it may have others
 * @param sizeAboveBytes exclusive lower bound on the object size; null if unspecified
 * @param sizeBelowBytes exclusive upper bound on the object size; null if unspecified
 */
public record LifecycleFilter(
        @Nullable String prefix,
        Map<String, String> tags,
        @Nullable Long sizeAboveBytes,
        @Nullable Long sizeBelowBytes) {
    public LifecycleFilter {
        tags = Map.copyOf(tags);
    }

    /** Returns a filter for keys with the given prefix, or for all keys if it is null. */
    public static LifecycleFilter ofPrefix(@Nullable String prefix) {
        return new LifecycleFilter(prefix, Map.of(), null, null);
    }

    public boolean matches(String key) {
        return prefix == null || key.startsWith(prefix);
    }

    /** Returns whether an object matches. A delete marker has no tags and size 0. */
    public boolean matches(String key, Map<String, String> objectTags, long sizeBytes) {
        return matches(key)
                && objectTags.entrySet().containsAll(tags.entrySet())
                && (sizeAboveBytes == null || sizeBytes > sizeAboveBytes)
                && (sizeBelowBytes == null || sizeBytes < sizeBelowBytes);
    }
}
