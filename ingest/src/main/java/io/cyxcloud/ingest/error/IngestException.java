package io.cyxcloud.ingest.error;

/** Signals a data path failure whose cause can be reported to a client. */
public final class IngestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The cause of the failure. */
    public enum Kind {
        /** Too few disks are available for a write quorum. */
        TOO_FEW_DISKS,
        /** Shard disks or the disk of the event log are full; the message names the remedy. */
        STORAGE_FULL,
        /** Too few shards of a chunk are reachable to decode it. */
        UNREADABLE,
        /**
         * The data does not match its authentication tag, and reading other shards did not correct
         * it.
         */
        CORRUPT,
        /**
         * The budget of in-flight bytes stayed exhausted for too long. The caller may retry later.
         */
        OVERLOADED,
        /** A data key cannot be wrapped or unwrapped. */
        KEY,
        /** The requested key does not exist. */
        NO_SUCH_KEY,
        /** The requested key is disabled. */
        KEY_DISABLED
    }

    private final Kind kind;

    public IngestException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public IngestException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    /**
     * Returns the exception for a write that failed because {@code fullCount} required disks are
     * full.
     */
    public static IngestException disksFull(long fullCount) {
        return new IngestException(
                Kind.STORAGE_FULL,
                "The cluster's disks are full: %d of them have no space.".formatted(fullCount)
                        + " Reads and deletes still work. Delete objects and run 'cyxcloud"
                        + " trim-history' to free their space now, or add capacity.");
    }

    public Kind kind() {
        return kind;
    }
}
