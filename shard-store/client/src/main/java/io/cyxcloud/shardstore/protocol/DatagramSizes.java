package io.cyxcloud.shardstore.protocol;

import java.net.InetAddress;

/**
 * QUIC datagram sizes in bytes of UDP payload. The client declares the size that its path supports,
 * and both ends use it. Larger datagrams cost less CPU, but oversized ones are never delivered.
 */
public final class DatagramSizes {
    /** Fits the smallest common paths, including tunnels and IPv6. */
    public static final int DEFAULT_BYTES = 1_350;

    /** The size on loopback, whose MTU is 64 KiB. Four datagrams fit in one system call. */
    public static final int LOOPBACK_BYTES = 16_000;

    /** The minimum that QUIC requires (RFC 9000, section 14). */
    private static final int BYTES_MIN = 1_200;

    private static final int BYTES_MAX = 16_000;

    /** Maximum bytes per system call with segmentation offload, limited by UDP itself. */
    private static final int SEGMENTED_BYTES_MAX = 65_000;

    /** Maximum segments per system call. The kernel's UDP_MAX_SEGMENTS is 64. */
    private static final int SEGMENTS_MAX = 45;

    private DatagramSizes() {}

    /** Returns the size if it is 1,200 to 16,000, and throws IllegalArgumentException otherwise. */
    public static int check(int datagramBytes) {
        if (datagramBytes < BYTES_MIN || datagramBytes > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "datagrams of %d bytes: expected %d to %d"
                            .formatted(datagramBytes, BYTES_MIN, BYTES_MAX));
        }
        return datagramBytes;
    }

    /** Returns the loopback size for a loopback address and {@code configured} otherwise. */
    public static int forAddress(InetAddress address, int configured) {
        return address.isLoopbackAddress() ? LOOPBACK_BYTES : configured;
    }

    /** Returns the number of datagrams that one system call may send. */
    public static int segments(int datagramBytes) {
        return Math.clamp(SEGMENTED_BYTES_MAX / datagramBytes, 1, SEGMENTS_MAX);
    }
}
