package io.cyxcloud.shardstore.protocol;

/** The reason that a shard request failed. ERROR frames carry its {@link #code()}. */
public enum ShardFailure {
    /** The disk does not hold the shard. */
    NOT_FOUND(1),
    /** Data does not match its hash or checksum, on disk or on arrival. */
    CORRUPT(2),
    /** A disk or client limit was reached. Retry after the suggested delay or on another disk. */
    BUSY(3),
    /** The disk has no space for the shard. */
    DISK_FULL(4),
    /** The connection failed, the node is shutting down, or its disk has failed. */
    UNAVAILABLE(5),
    /** No response arrived in time. The request may still take effect on the disk. */
    TIMEOUT(6),
    /** The peer violated the protocol. */
    PROTOCOL(7),
    /** The request is not permitted or is invalid, such as a range outside the shard. */
    REJECTED(8);

    private final int code;

    ShardFailure(int code) {
        this.code = code;
    }

    /** Returns the wire code, 1 to 8. Codes are never reused. */
    public int code() {
        return code;
    }

    /** Returns the failure for a code. Unknown codes map to {@link #PROTOCOL}. */
    public static ShardFailure ofCode(int code) {
        return switch (code) {
            case 1 -> NOT_FOUND;
            case 2 -> CORRUPT;
            case 3 -> BUSY;
            case 4 -> DISK_FULL;
            case 5 -> UNAVAILABLE;
            case 6 -> TIMEOUT;
            case 8 -> REJECTED;
            default -> PROTOCOL;
        };
    }
}
