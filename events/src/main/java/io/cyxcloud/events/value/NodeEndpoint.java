package io.cyxcloud.events.value;

/** The address of a node's shard protocol server. */
public record NodeEndpoint(String host, int port) {
    /** The suffix of the host names that only the cluster's own resolver knows. */
    public static final String MACHINE_DOMAIN = ".cyxcloud.internal";

    public NodeEndpoint {
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("port " + port + ": expected 1..65535");
        }
    }

    /** Parses {@code host:port}. */
    public static NodeEndpoint parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 1) {
            throw new IllegalArgumentException("'" + text + "': expected host:port");
        }
        try {
            return new NodeEndpoint(
                    text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "': expected host:port", e);
        }
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
