package io.cyxcloud.shardstore.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.Arrays;
import java.util.Optional;

/**
 * A message on the control connection between a node and a relay.
 *
 * <pre>
 * kind (1) | reserved, 0 (3) | ticket (16)
 * </pre>
 */
record RelaySignal(Kind kind, RelayTicket ticket) {
    static final int SIZE_BYTES = 4 + RelayTicket.SIZE_BYTES;

    enum Kind {
        /** A periodic keepalive from the node, echoed by the relay. */
        ALIVE(1),
        /** Sent by the relay when it has registered the node. */
        WELCOME(2),
        /**
         * Sent by the relay when a client is waiting. The node must connect and present the ticket.
         */
        CALL(3);

        private final int code;

        Kind(int code) {
            this.code = code;
        }
    }

    static RelaySignal of(Kind kind) {
        return new RelaySignal(kind, RelayTicket.NONE);
    }

    /** Decodes a signal. Returns empty for a kind from a later version, which must be ignored. */
    static Optional<RelaySignal> read(ByteBuf in) {
        int code = in.readUnsignedByte();
        in.skipBytes(3);
        RelayTicket ticket = RelayTicket.read(in);
        return Arrays.stream(Kind.values())
                .filter(kind -> kind.code == code)
                .findFirst()
                .map(kind -> new RelaySignal(kind, ticket));
    }

    ByteBuf encode(ByteBufAllocator alloc) {
        ByteBuf out = alloc.directBuffer(SIZE_BYTES, SIZE_BYTES).writeByte(kind.code).writeZero(3);
        ticket.write(out);
        return out;
    }
}
