package io.cyxcloud.events.value;

/** The address of a disk's shard protocol server. */
public record DiskEndpoint(String host, int port) {
    /** The suffix of the host names that only the cluster's own resolver knows. */
    public static final String MACHINE_DOMAIN = ".cyxcloud.internal";

    public DiskEndpoint {
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("port " + port + ": expected 1..65535");
        }
    }

    /** Parses {@code host:port}. */
    public static DiskEndpoint parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 1) {
            throw new IllegalArgumentException("'" + text + "': expected host:port");
        }
        try {
            return new DiskEndpoint(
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
