package io.cyxcloud.events.object;

import io.cyxcloud.events.value.VersionName;
import org.jspecify.annotations.Nullable;

/** A precondition on the current version that a write must satisfy. */
public sealed interface WriteCondition {
    /** An unconditional write. */
    record Always() implements WriteCondition {}

    /**
     * {@code If-None-Match}: the key has no current version, or none with the given ETag.
     *
     * @param etag ETag that the current version must not have, without quotes; null to require that
     *     there is no current version
     */
    record IfAbsent(@Nullable String etag) implements WriteCondition {
        /** {@code If-None-Match: *}. */
        public IfAbsent() {
            this(null);
        }
    }

    /**
     * {@code If-Match}: the current version has the given ETag.
     *
     * @param etag ETag or revision tag without quotes; {@code *} matches any
     */
    record IfEtag(String etag) implements WriteCondition {}

    /**
     * An import from another store, which keeps the command's time and gets no default retention.
     * It must directly follow a given version, so it is neither applied twice nor on top of a
     * concurrent write.
     *
     * @param after the key's newest version or delete marker; null if it must have none. For an
     *     undeleted version, the only current object that it may go above
     * @param afterEtag that version's ETag, because a null version is replaced under its name;
     *     empty for a delete marker
     * @param etag the ETag of the new version, without quotes; null for the computed one
     * @param replica for a replica, which takes the position of its original instead of following a
     *     version, and gets the default retention
     */
    record Imported(
            @Nullable VersionName after,
            String afterEtag,
            @Nullable String etag,
            @Nullable ReplicaOrigin replica)
            implements WriteCondition {
        /** Why an import that {@link #mayBePurged} is rejected. */
        public static final String PURGED =
                "x-cyx-import-time: the key was purged in the target bucket after this version was written";

        /**
         * A purge keeps no trace of its versions, so any that is older may be one of them.
         *
         * @param purgedMs the time of the key's latest purge in Unix ms, or 0 if there was none
         */
        public static boolean mayBePurged(long modifiedMs, long purgedMs) {
            return purgedMs > 0 && modifiedMs <= purgedMs;
        }

        /** Sets {@code replica} to null. */
        public Imported(@Nullable VersionName after, String afterEtag, @Nullable String etag) {
            this(after, afterEtag, etag, null);
        }
    }
}
