package io.cyxcloud.shardstore.relay;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.security.SecureRandom;

/**
 * A random, single-use token, valid for a few seconds, that matches a node's callback connection to
 * a client. It is sent in clear text. A stolen ticket is useless because the client still verifies
 * the node's certificate.
 */
record RelayTicket(long high, long low) {
    static final int SIZE_BYTES = 16;

    /** The first bytes of a callback connection. TLS never starts with the same first byte. */
    static final int MAGIC = 0x43595852; // "CYXR"

    static final int PREAMBLE_SIZE_BYTES = Integer.BYTES + SIZE_BYTES;

    /** The placeholder in signals that do not refer to a connection. */
    static final RelayTicket NONE = new RelayTicket(0, 0);

    static RelayTicket next(SecureRandom random) {
        return new RelayTicket(random.nextLong(), random.nextLong());
    }

    static RelayTicket read(ByteBuf in) {
        return new RelayTicket(in.readLong(), in.readLong());
    }

    void write(ByteBuf out) {
        out.writeLong(high).writeLong(low);
    }

    /** Returns the bytes that a node sends first on a callback connection. */
    byte[] preamble() {
        return ByteBuffer.allocate(PREAMBLE_SIZE_BYTES)
                .putInt(MAGIC)
                .putLong(high)
                .putLong(low)
                .array();
    }
}
