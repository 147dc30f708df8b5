package io.cyxcloud.shardstore.client;

import io.cyxcloud.shardstore.client.TransportConfig.Locality;
import java.util.concurrent.TimeUnit;

/**
 * Chooses the transport for the next connection to a disk. TLS over TCP needs far less CPU than
 * QUIC, so it is used for short round trips. Between datacenters, a lost packet would stall every
 * request on a TCP connection but only one request over QUIC.
 */
final class TransportChoice {
    /**
     * Round trips are shorter than this within a datacenter and usually longer between datacenters.
     */
    static final long LONG_ROUND_TRIP_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Marks a round-trip time that has not been measured yet. */
    static final long UNMEASURED = -1;

    private TransportChoice() {}

    /**
     * Returns whether to connect over QUIC.
     *
     * @param roundTripNanos round-trip time of the last connection, or {@link #UNMEASURED}
     * @param quicWorks false if the native library is missing, or for a while after only TCP
     *     succeeded
     */
    static boolean useQuic(Transport mode, Locality place, long roundTripNanos, boolean quicWorks) {
        if (!quicWorks) {
            return false;
        }
        return switch (mode) {
            case TCP -> false;
            case QUIC -> true;
            case AUTO ->
                    switch (place) {
                        case LOCAL -> false;
                        case REMOTE ->
                                roundTripNanos == UNMEASURED
                                        || roundTripNanos >= LONG_ROUND_TRIP_NANOS;
                        case UNKNOWN -> roundTripNanos >= LONG_ROUND_TRIP_NANOS;
                    };
        };
    }
}
