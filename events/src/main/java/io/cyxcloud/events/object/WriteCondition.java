package io.cyxcloud.events.object;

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
     * @param etag ETag without quotes; {@code *} matches any
     */
    record IfEtag(String etag) implements WriteCondition {}
}
