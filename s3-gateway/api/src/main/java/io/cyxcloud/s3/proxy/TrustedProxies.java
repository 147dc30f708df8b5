package io.cyxcloud.s3.proxy;

import io.cyxcloud.s3.policy.core.AddressRange;
import io.cyxcloud.s3.protocol.core.Peer;
import java.net.InetAddress;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The reverse proxies that may report a request's client. Each proxy appends the peer that it saw,
 * so the client is the last reported address that is not itself a trusted proxy. Everything before
 * it could be forged and is ignored. Immutable.
 */
public record TrustedProxies(List<AddressRange> ranges, ProxyHeaders headers) {
    public static final TrustedProxies NONE =
            new TrustedProxies(List.of(), ProxyHeaders.X_FORWARDED);

    public TrustedProxies {
        ranges = List.copyOf(ranges);
    }

    /**
     * Parses the settings.
     *
     * @param ranges addresses or CIDR ranges
     * @throws IllegalArgumentException if a value is invalid
     */
    public static TrustedProxies parse(List<String> ranges, String headers) {
        return new TrustedProxies(
                ranges.stream().map(TrustedProxies::range).toList(), ProxyHeaders.of(headers));
    }

    private static AddressRange range(String text) {
        AddressRange range = AddressRange.parse(text.strip());
        if (range == null) {
            throw new IllegalArgumentException(
                    "gateway.trustedProxies %s: expected an IP address or a range such as 10.0.0.0/8"
                            .formatted(text));
        }
        return range;
    }

    /**
     * Returns the client of a request. That is the connection's peer, unless the peer is a trusted
     * proxy that reports another. The TLS version of a reported client is unknown.
     *
     * @param requestHeaders returns all values of a header in order, given its lower-case name
     */
    public Peer client(Peer connection, Function<String, List<String>> requestHeaders) {
        if (ranges.isEmpty() || !trusts(Hop.of(connection.address(), "").address())) {
            return connection;
        }
        Iterator<Hop> hops = headers.hops(requestHeaders).iterator();
        if (!hops.hasNext()) {
            return connection;
        }
        Hop hop = hops.next();
        while (trusts(hop.address()) && hops.hasNext()) {
            hop = hops.next();
        }
        InetAddress address = hop.address();
        return new Peer(address == null ? "" : address.getHostAddress(), hop.secure());
    }

    private boolean trusts(@Nullable InetAddress address) {
        return address != null
                && ranges.stream().anyMatch(range -> range.contains(address.getAddress()));
    }
}
