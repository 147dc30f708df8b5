package io.cyxcloud.shardstore.server;

import io.cyxcloud.shardstore.protocol.PeerRejection;
import java.util.Map;

/**
 * A server's counters since startup.
 *
 * @param connectionsOverTcp accepted TCP connections
 * @param connectionsOverQuic accepted QUIC connections
 * @param peersRejected failed handshakes by reason
 * @param requestsRejected requests denied because of the peer's role
 * @param requestsBusy requests rejected by admission control
 * @param requestsStalled requests and connections aborted because the peer was too slow
 * @param framesMalformed invalid frames
 * @param payloadBytesIn shard bytes received
 * @param payloadBytesOut shard bytes queued for sending
 */
public record ServerStats(
        long connectionsOverTcp,
        long connectionsOverQuic,
        Map<PeerRejection, Long> peersRejected,
        long requestsRejected,
        long requestsBusy,
        long requestsStalled,
        long framesMalformed,
        long payloadBytesIn,
        long payloadBytesOut) {
    public ServerStats {
        peersRejected = Map.copyOf(peersRejected);
    }

    /** Returns the number of peers rejected for the given reason. */
    public long rejected(PeerRejection reason) {
        return peersRejected.getOrDefault(reason, 0L);
    }
}
