package io.cyxcloud.tools.transfer.core;

/**
 * A file or an object in a listing.
 *
 * @param name the slash-separated path relative to the listed location
 * @param modifiedMs the modification time, in Unix ms
 * @param etag empty for a file
 */
public record TransferItem(String name, long sizeBytes, long modifiedMs, String etag) {
    /** S3 rejects a client whose clock is further off, so two stores rarely differ by more. */
    private static final long SKEW_MS_MAX = 15 * 60_000;

    /**
     * Returns whether a copy is up to date, meaning that it has the same size and is not older.
     * Objects have whole seconds, so a file that changed in the second of its upload counts as
     * newer.
     *
     * <p>An object with another ETag must be clearly newer, because its source may have been
     * overwritten as it was written. Other ETags alone prove nothing: some stores make them up.
     */
    boolean isUpToDateCopy(TransferItem copy) {
        boolean isSuspect = !etag.isEmpty() && !copy.etag.isEmpty() && !etag.equals(copy.etag);
        return copy.sizeBytes == sizeBytes
                && copy.modifiedMs >= modifiedMs + (isSuspect ? SKEW_MS_MAX : 0);
    }
}
