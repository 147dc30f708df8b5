package io.cyxcloud.shardstore.engine.log;

import java.util.Optional;

/** The type of a segment record. */
public enum RecordKind {
    /** A stored shard. */
    SHARD(1),
    /** A shard deletion. */
    TOMBSTONE(2);

    private final byte code;

    RecordKind(int code) {
        this.code = (byte) code;
    }

    /** Returns the on-disk type code. Codes are never reused, and 3 stands for padding. */
    byte code() {
        return code;
    }

    static Optional<RecordKind> ofCode(byte code) {
        return switch (code) {
            case 1 -> Optional.of(SHARD);
            case 2 -> Optional.of(TOMBSTONE);
            default -> Optional.empty();
        };
    }
}
