package io.cyxcloud.s3.proxy;

import java.net.InetAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One connection on the path of a request, as the proxy that accepted it reports it.
 *
 * @param address the connection's remote address; null if it is missing, obfuscated or invalid
 * @param secure whether the connection used TLS
 */
record Hop(@Nullable InetAddress address, boolean secure) {
    /** An IPv4 address or a bracketed IPv6 address, with an optional port (RFC 7239, 6). */
    private static final Pattern WITH_PORT =
            Pattern.compile("(?:([0-9]{1,3}(?:\\.[0-9]{1,3}){3})|\\[(.*:.*)])(?::[\\w.-]+)?");

    private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f:.]{2,45}");

    static Hop of(String node, String protocol) {
        return new Hop(parse(node.strip()), protocol.strip().equalsIgnoreCase("https"));
    }

    /** Never resolves a name. An IPv4-mapped IPv6 address becomes the IPv4 address. */
    private static @Nullable InetAddress parse(String node) {
        Matcher matcher = WITH_PORT.matcher(node);
        boolean hasForm = node.length() <= 100 && matcher.matches();
        if (!hasForm && !(node.contains(":") && IPV6.matcher(node).matches())) {
            return null;
        }
        String literal =
                !hasForm ? node : matcher.group(1) != null ? matcher.group(1) : matcher.group(2);
        try {
            return InetAddress.ofLiteral(literal.replaceFirst("%.*", ""));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
