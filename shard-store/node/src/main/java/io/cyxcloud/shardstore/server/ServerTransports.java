package io.cyxcloud.shardstore.server;

import io.cyxcloud.shardstore.protocol.DatagramSizes;

/**
 * The transports that a server listens on. TCP is always enabled. QUIC uses the same port number on
 * UDP if its native library is available.
 *
 * @param quic whether to also listen for QUIC
 * @param datagramBytesMax largest UDP payload to send; a peer may request less
 */
public record ServerTransports(boolean quic, int datagramBytesMax) {
    public ServerTransports {
        DatagramSizes.check(datagramBytesMax);
    }

    /** Enables TCP and QUIC, with the datagram size chosen by the peer. */
    public static ServerTransports both() {
        return new ServerTransports(true, DatagramSizes.LOOPBACK_BYTES);
    }
}
