package io.cyxcloud.s3.auth;

import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.protocol.core.RequestHead;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An action that the sender of a request must be allowed to perform.
 *
 * @param key the object key; null for a bucket action
 * @param version the version id in the request, or null
 * @param usesRequestValues whether the request's headers and parameters describe this action; false
 *     for a copy source
 * @param afterLookup whether {@link AuthorizedBucket#authorizeFound} evaluates the action again
 *     after the object lookup
 * @param prefix the listing prefix, if it does not come from the request; for an object action, see
 *     {@link #onEveryKey}
 * @param tags the object's tags; null before the lookup
 * @param document the values from the request's document; null if they are unknown or there are
 *     none
 */
public record RequiredPermission(
        Action action,
        @Nullable String key,
        @Nullable String version,
        boolean usesRequestValues,
        boolean afterLookup,
        @Nullable String prefix,
        @Nullable Map<String, String> tags,
        @Nullable DocumentValues document) {
    /** Is no version id. If a request sends it, the only effect is that more Denies apply. */
    private static final String EVERY_VERSION = "*";

    public RequiredPermission(
            Action action,
            @Nullable String key,
            @Nullable String version,
            boolean usesRequestValues) {
        this(action, key, version, usesRequestValues, false, null, null, null);
    }

    public RequiredPermission {
        if (action.onObject() != (key != null)) {
            throw new IllegalArgumentException(action + " on " + key);
        }
    }

    /** Returns the permission to list the keys that start with the given key. */
    public static RequiredPermission forListing(String key) {
        return forListing(Action.LIST_BUCKET, key);
    }

    /** Returns a permission on an object other than the request's target. */
    public static RequiredPermission onObject(Action action, String key, @Nullable String version) {
        return new RequiredPermission(action, key, version, false);
    }

    /** Returns a permission on every version that a key has or had, whatever its id. */
    public static RequiredPermission onEveryVersion(Action action, String key) {
        return onObject(action, key, EVERY_VERSION);
    }

    /**
     * Returns permissions on every object that has or may get a key with this prefix, whatever its
     * tags and version id. They are for work that is authorized once and then acts on many objects.
     */
    public static List<RequiredPermission> onEveryKey(String prefix, Action... actions) {
        return Stream.of(actions)
                .map(action ->
                        new RequiredPermission(
                                action, prefix, null, false, false, prefix, null, null))
                .toList();
    }

    /** Returns the permission to list the keys with a prefix, with any of the listing actions. */
    public static RequiredPermission forListing(Action action, String prefix) {
        return new RequiredPermission(action, null, null, false, false, prefix, null, null);
    }

    public boolean isOnEveryKey() {
        return key != null && prefix != null;
    }

    boolean isOnEveryVersion() {
        return isOnEveryKey() || EVERY_VERSION.equals(version);
    }

    /** Returns a copy that is evaluated again after the object lookup. */
    public RequiredPermission deferredUntilLookup() {
        return new RequiredPermission(
                action, key, version, usesRequestValues, true, prefix, tags, document);
    }

    /** Returns a copy for which policies see {@code versionId} as {@code s3:VersionId}. */
    RequiredPermission withVersion(String versionId) {
        return new RequiredPermission(
                action, key, versionId, usesRequestValues, afterLookup, prefix, tags, document);
    }

    /** Returns the permissions that take the place of this one in a snapshot. */
    Stream<RequiredPermission> inSnapshot() {
        Stream<Action> implied =
                switch (action) {
                    case LIST_BUCKET, LIST_BUCKET_VERSIONS ->
                            Stream.of(
                                    Action.LIST_BUCKET,
                                    Action.LIST_BUCKET_VERSIONS,
                                    Action.LIST_BUCKET_AS_OF);
                    default ->
                            action.onObject()
                                    ? Stream.of(
                                            action,
                                            Action.GET_OBJECT,
                                            Action.GET_OBJECT_VERSION,
                                            Action.GET_OBJECT_AS_OF)
                                    : Stream.of(action);
                };
        return implied.map(one ->
                new RequiredPermission(
                        one, key, version, usesRequestValues, afterLookup, prefix, tags, document));
    }

    /** Returns a copy with the object's tags, which are null before the lookup. */
    public RequiredPermission withTags(@Nullable Map<String, String> objectTags) {
        return new RequiredPermission(
                action, key, version, usesRequestValues, afterLookup, prefix, objectTags, document);
    }

    /** Returns a copy with the values from the request's document. */
    public RequiredPermission withDocument(DocumentValues values) {
        return new RequiredPermission(
                action, key, version, usesRequestValues, afterLookup, prefix, tags, values);
    }

    /**
     * Returns a copy that {@link AuthorizedBucket#authorizeDocument} evaluates again, if the
     * request's document has condition keys for this action.
     */
    public RequiredPermission deferredUntilDocument(RequestHead head) {
        return DocumentValues.keys(action, head).isEmpty()
                ? this
                : withDocument(DocumentValues.PENDING);
    }

    boolean awaitsDocument() {
        return document != null && document.pending();
    }
}
