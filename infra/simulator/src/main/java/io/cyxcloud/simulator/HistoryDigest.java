package io.cyxcloud.simulator;

import io.cyxcloud.events.checksum.MessageDigests;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;

/** A digest of all simulated events, in order. Not thread-safe. */
final class HistoryDigest {
    enum Kind {
        NODE_EVENT(1),
        CHUNK_EVENT(2),
        COMMAND(3),
        OUTCOME(4),
        STORED(5),
        FAULT(6),
        LEASE_ENDED(7);

        private final int number;

        Kind(int number) {
            this.number = number;
        }
    }

    private final MessageDigest digest = MessageDigests.sha256();
    private final ByteBuffer line = ByteBuffer.allocate(5 * Long.BYTES);
    private long count;

    void add(Kind kind, long atMs, long a, long b, long c) {
        count++;
        line.clear();
        line.putLong(kind.number).putLong(atMs).putLong(a).putLong(b).putLong(c);
        digest.update(line.array());
    }

    long count() {
        return count;
    }

    /** Finishes the digest and returns it in hex. */
    String digest() {
        return HexFormat.of().formatHex(digest.digest());
    }
}
