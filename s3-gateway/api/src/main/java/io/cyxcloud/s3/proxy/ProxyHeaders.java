package io.cyxcloud.s3.proxy;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The headers in which proxies report the client. Only one kind is read, because a proxy that sets
 * one kind passes the other through from the client unchanged.
 */
public enum ProxyHeaders {
    /** {@code X-Forwarded-For} and {@code X-Forwarded-Proto}. */
    X_FORWARDED,
    /** {@code Forwarded} (RFC 7239). */
    FORWARDED;

    /**
     * Parses the value of the setting.
     *
     * @throws IllegalArgumentException unless it is {@code x-forwarded} or {@code forwarded}
     */
    public static ProxyHeaders of(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "x-forwarded" -> X_FORWARDED;
            case "forwarded" -> FORWARDED;
            default ->
                    throw new IllegalArgumentException(
                            "gateway.proxyHeaders " + name + ": expected x-forwarded or forwarded");
        };
    }

    /** Returns the reported hops, nearest to the gateway first. They are parsed on demand. */
    Stream<Hop> hops(Function<String, List<String>> headers) {
        return switch (this) {
            case X_FORWARDED -> xForwarded(headers);
            case FORWARDED ->
                    nearestFirst(headers.apply("forwarded")).stream().map(ProxyHeaders::element);
        };
    }

    /** A proxy that does not append its own protocol passes on that of the proxy before it. */
    private static Stream<Hop> xForwarded(Function<String, List<String>> headers) {
        List<String> nodes = nearestFirst(headers.apply("x-forwarded-for"));
        List<String> protocols = nearestFirst(headers.apply("x-forwarded-proto"));
        int count = nodes.isEmpty() ? Math.min(1, protocols.size()) : nodes.size();
        return Stream.iterate(0, i -> i < count, i -> i + 1)
                .map(i ->
                        Hop.of(
                                nodes.isEmpty() ? "" : nodes.get(i),
                                protocols.isEmpty()
                                        ? ""
                                        : protocols.get(Math.min(i, protocols.size() - 1))));
    }

    private static Hop element(String element) {
        String node = "";
        String protocol = "";
        for (String pair : split(element, ';')) {
            int equals = pair.indexOf('=');
            String name = pair.substring(0, Math.max(0, equals)).strip();
            String value = pair.substring(equals + 1).replace("\"", "");
            if (name.equalsIgnoreCase("for")) {
                node = node.isEmpty() ? value : "unknown";
            } else if (name.equalsIgnoreCase("proto")) {
                protocol = protocol.isEmpty() ? value : "unknown";
            }
        }
        return Hop.of(node, protocol);
    }

    private static List<String> nearestFirst(List<String> lines) {
        return lines.reversed().stream().flatMap(line -> split(line, ',').stream()).toList();
    }

    /**
     * Splits outside quoted strings and returns the last item first. Scanning from the right keeps
     * a client's unbalanced quote from swallowing the items that proxies append.
     */
    private static List<String> split(String text, char separator) {
        List<String> items = new ArrayList<>();
        boolean quoted = false;
        int end = text.length();
        for (int i = end - 1; i >= -1; i--) {
            if (i < 0 || (text.charAt(i) == separator && !quoted)) {
                items.add(text.substring(i + 1, end));
                end = i;
            } else if (text.charAt(i) == '"' && !(quoted && i > 0 && text.charAt(i - 1) == '\\')) {
                quoted = !quoted;
            }
        }
        items.removeIf(String::isBlank);
        return items;
    }
}
