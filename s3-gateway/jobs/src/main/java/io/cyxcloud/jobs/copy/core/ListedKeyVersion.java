package io.cyxcloud.jobs.copy.core;

import io.cyxcloud.s3.protocol.core.IsoTime;
import org.jspecify.annotations.Nullable;

/**
 * A version or delete marker in a listing.
 *
 * @param id null if the bucket was listed without versions
 * @param etag without quotes; empty for a delete marker. It need not be an MD5
 * @param modifiedMs Unix ms
 */
public record ListedKeyVersion(
        String key,
        @Nullable String id,
        boolean marker,
        boolean latest,
        String etag,
        long sizeBytes,
        long modifiedMs) {
    /** What a copy has in common with its source. Some listings have only whole seconds. */
    public record Identity(boolean marker, String etag, long sizeBytes, long modifiedSeconds) {}

    public Identity identity() {
        return new Identity(marker, etag, sizeBytes, modifiedMs / 1_000);
    }

    public boolean isSameAs(ListedKeyVersion other) {
        return identity().equals(other.identity());
    }

    /** Returns a name for reports. */
    public String label() {
        return (marker ? "the delete marker of " : "the version of ") + IsoTime.format(modifiedMs);
    }
}
