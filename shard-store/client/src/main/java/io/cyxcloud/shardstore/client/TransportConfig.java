package io.cyxcloud.shardstore.client;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.shardstore.protocol.DatagramSizes;
import java.util.function.Function;

/**
 * Controls how a client chooses and uses transports.
 *
 * @param mode the transport selection policy
 * @param locality returns a disk's locality relative to this process; called on event loops and
 *     must not block
 * @param datagramBytes UDP payload size that the network supports, 1,200 to 16,000; loopback uses
 *     the maximum
 * @param quicHandshakeTimeoutMs time after which UDP is treated as blocked and TCP is tried
 * @param quicRetryMs time before QUIC is retried for a disk that was reachable only over TCP
 * @param quicRequestsMax requests after which a QUIC connection is replaced, because the library
 *     retains state for every stream at both ends until the connection closes
 */
public record TransportConfig(
        Transport mode,
        Function<DiskId, Locality> locality,
        int datagramBytes,
        int quicHandshakeTimeoutMs,
        int quicRetryMs,
        int quicRequestsMax) {
    private static final int HANDSHAKE_TIMEOUT_MS = 1_000;
    private static final int RETRY_MS = 60_000;

    /** Limits retained stream state to about 16 MiB. */
    private static final int QUIC_REQUESTS_MAX = 1 << 20;

    /** A disk's location relative to the client. */
    public enum Locality {
        /** In the same datacenter. */
        LOCAL,
        /** In another datacenter. */
        REMOTE,
        /** Not known; the round-trip time decides. */
        UNKNOWN
    }

    public TransportConfig {
        DatagramSizes.check(datagramBytes);
        if (quicHandshakeTimeoutMs < 1 || quicRetryMs < 1) {
            throw new IllegalArgumentException(
                    "QUIC handshake %d ms, retry %d ms: expected at least 1"
                            .formatted(quicHandshakeTimeoutMs, quicRetryMs));
        }
        if (quicRequestsMax < 1) {
            throw new IllegalArgumentException("quicRequestsMax " + quicRequestsMax);
        }
    }

    /** Returns the defaults for a mode when disk locations are unknown. */
    public static TransportConfig of(Transport mode) {
        return of(mode, DatagramSizes.DEFAULT_BYTES, _ -> Locality.UNKNOWN);
    }

    /** Returns a configuration with the default timeouts. */
    public static TransportConfig of(
            Transport mode, int datagramBytes, Function<DiskId, Locality> locality) {
        return new TransportConfig(
                mode, locality, datagramBytes, HANDSHAKE_TIMEOUT_MS, RETRY_MS, QUIC_REQUESTS_MAX);
    }
}
