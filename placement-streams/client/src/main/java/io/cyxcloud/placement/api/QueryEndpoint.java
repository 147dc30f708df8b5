package io.cyxcloud.placement.api;

import io.cyxcloud.events.value.DiskEndpoint;

/** The address on which a placement instance serves queries. */
public record QueryEndpoint(String host, int port) {
    public QueryEndpoint {
        if (host.isEmpty() || port < 1 || port > 65_535) {
            throw new IllegalArgumentException(host + ":" + port + ": expected host:1..65535");
        }
    }

    /** Parses {@code host:port}. */
    public static QueryEndpoint parse(String text) {
        DiskEndpoint parsed = DiskEndpoint.parse(text);
        return new QueryEndpoint(parsed.host(), parsed.port());
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
