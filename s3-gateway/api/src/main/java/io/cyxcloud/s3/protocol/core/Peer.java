package io.cyxcloud.s3.protocol.core;

/**
 * The client of a request: the remote end of its connection, or the client that a trusted proxy
 * reports.
 *
 * @param address the numeric IP address; empty if unknown
 * @param secure whether the client's connection uses TLS
 * @param tlsVersion such as {@code 1.3}; empty without TLS, or if a proxy terminates it
 */
public record Peer(String address, boolean secure, String tlsVersion) {
    /** Creates a peer whose TLS version is unknown. */
    public Peer(String address, boolean secure) {
        this(address, secure, "");
    }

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
