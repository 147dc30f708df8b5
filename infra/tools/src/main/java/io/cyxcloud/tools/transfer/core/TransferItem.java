package io.cyxcloud.tools.transfer.core;

/**
 * A file or an object in a listing.
 *
 * @param name the slash-separated path relative to the listed location
 * @param modifiedMs the modification time, in Unix ms
 * @param etag empty for a file
 */
public record TransferItem(String name, long sizeBytes, long modifiedMs, String etag) {
    /** Ends the name of a file that could not be decoded. No real file name contains it. */
    public static final String UNDECODABLE = "\0";

    /** S3 rejects a client whose clock is further off, so two stores rarely differ by more. */
    private static final long SKEW_MS_MAX = 15 * 60_000;

    /** Returns the name for a message. */
    public String label() {
        return name.replace(UNDECODABLE, "");
    }

    /**
     * Returns whether a copy is up to date. It must have the same size, and:
     *
     * <ul>
     *   <li>A file must have its object's time, which a download gives it.
     *   <li>An object must have its file's time, or be newer by the client's clock. Objects have
     *       whole seconds, so a file that changed just before its upload is copied again.
     *   <li>An object with another ETag than its source must be clearly newer, because the source
     *       may have been overwritten as it was written. Other ETags alone prove nothing: some
     *       stores make them up.
     * </ul>
     *
     * @param clockLeadMs the most by which the clock of the copy's store is ahead of the client's
     */
    boolean isUpToDateCopy(TransferItem copy, long clockLeadMs) {
        if (copy.sizeBytes != sizeBytes) {
            return false;
        }
        if (copy.etag.isEmpty()) {
            return copy.modifiedMs == modifiedMs;
        }
        if (etag.isEmpty()) {
            return copy.modifiedMs == modifiedMs || copy.modifiedMs - clockLeadMs >= modifiedMs;
        }
        return copy.modifiedMs - (etag.equals(copy.etag) ? 0 : SKEW_MS_MAX) >= modifiedMs;
    }
}
