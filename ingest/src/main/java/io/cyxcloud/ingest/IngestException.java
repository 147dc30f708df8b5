package io.cyxcloud.ingest;

/** The data path could not do what was asked, for a reason that the caller can tell a client. */
public final class IngestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Why. */
    public enum Kind {
        /** A write quorum cannot be had. */
        TOO_FEW_NODES,
        /** Node disks or the disk of the event log are full; the message names the remedy. */
        STORAGE_FULL,
        /** The shards of a chunk that answer are not enough to decode it. */
        UNREADABLE,
        /** What was read does not match its authentication tag, and no other copy helps. */
        CORRUPT,
        /** The budget of bytes in flight stayed used up for too long: try again later. */
        OVERLOADED,
        /** A data key cannot be wrapped or unwrapped. */
        KEY,
        /** No key has the name that was asked for. */
        NO_SUCH_KEY,
        /** The key that was asked for may not be used. */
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

    /** A write failed because {@code fullCount} of the nodes that it needs have no space. */
    public static IngestException nodesFull(long fullCount) {
        return new IngestException(
                Kind.STORAGE_FULL,
                "The cluster's disks are full: %d storage nodes have no space.".formatted(fullCount)
                        + " Reads and deletes still work. Delete objects and run 'cyxcloud history"
                        + " trim' to free their space now, or add capacity.");
    }

    public Kind kind() {
        return kind;
    }
}
