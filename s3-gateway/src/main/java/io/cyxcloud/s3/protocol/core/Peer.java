package io.cyxcloud.s3.protocol.core;

/**
 * The remote end of a request's connection.
 *
 * @param address the numeric IP address; empty if unknown
 * @param secure whether the connection uses TLS
 */
public record Peer(String address, boolean secure) {
    /**
     * Returns whether the connection is safe from eavesdropping, because it uses TLS or loopback.
     */
    public boolean isPrivate() {
        return secure
                || address.startsWith("127.")
                || address.equals("::1")
                || address.equals("0:0:0:0:0:0:0:1");
    }
}
