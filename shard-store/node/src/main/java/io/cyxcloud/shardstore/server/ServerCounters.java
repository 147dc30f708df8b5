package io.cyxcloud.shardstore.server;

import io.cyxcloud.shardstore.protocol.PeerRejection;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** The counters behind {@link ServerStats}. Thread-safe. */
final class ServerCounters {
    final LongAdder connectionsOverTcp = new LongAdder();
    final LongAdder connectionsOverQuic = new LongAdder();
    final LongAdder requestsRejected = new LongAdder();
    final LongAdder requestsBusy = new LongAdder();
    final LongAdder requestsStalled = new LongAdder();
    final LongAdder framesMalformed = new LongAdder();
    final LongAdder payloadBytesIn = new LongAdder();
    final LongAdder payloadBytesOut = new LongAdder();
    private final Map<PeerRejection, LongAdder> rejections = new EnumMap<>(PeerRejection.class);

    ServerCounters() {
        for (PeerRejection each : PeerRejection.values()) {
            rejections.put(each, new LongAdder());
        }
    }

    void rejected(PeerRejection reason) {
        LongAdder counter = rejections.get(reason);
        if (counter != null) {
            counter.increment();
        }
    }

    /**
     * Counts a failed handshake. Certificate failures are skipped because the trust manager has
     * already counted them.
     */
    void handshakeFailed(Throwable cause) {
        PeerRejection reason = PeerRejection.of(cause);
        switch (reason) {
            case EXPIRED, REVOKED, UNTRUSTED -> {}
            case NO_CERTIFICATE, NAMELESS, HANDSHAKE -> rejected(reason);
        }
    }

    ServerStats snapshot() {
        Map<PeerRejection, Long> rejected = new EnumMap<>(PeerRejection.class);
        rejections.forEach((reason, counter) -> rejected.put(reason, counter.sum()));
        return new ServerStats(
                connectionsOverTcp.sum(),
                connectionsOverQuic.sum(),
                rejected,
                requestsRejected.sum(),
                requestsBusy.sum(),
                requestsStalled.sum(),
                framesMalformed.sum(),
                payloadBytesIn.sum(),
                payloadBytesOut.sum());
    }
}
