package io.cyxcloud.runtime.config.sections;

import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import java.net.URI;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Interprets the settings that lead from the console to the S3 endpoint. */
public final class ConsoleSection {
    private ConsoleSection() {}

    /** Returns the URL at which the console reaches a gateway. It has no path. */
    public static URI gateway(CyxConfig config) {
        if (!config.console().gateway().isEmpty()) {
            return origin("console.gateway", config.console().gateway());
        }
        return localGateway(config, config.gateway().port());
    }

    /** Returns the URL of the gateway on this machine. */
    public static URI localGateway(CyxConfig config, int port) {
        CyxConfig.Gateway gateway = config.gateway();
        String host =
                switch (gateway.host()) {
                    case "0.0.0.0" -> "127.0.0.1";
                    case "::" -> "[::1]";
                    default ->
                            gateway.host().matches("[^\\[]*:.*")
                                    ? "[" + gateway.host() + "]"
                                    : gateway.host();
                };
        String scheme = gateway.tlsCertificate().isEmpty() ? "http" : "https";
        return origin("gateway.host", scheme + "://" + host + ":" + port);
    }

    /**
     * Returns the S3 endpoint for a user's links. It has no path.
     *
     * @param authority the Host header of the user's request to the console, if any
     */
    public static URI publicEndpoint(CyxConfig config, @Nullable String authority) {
        String given = config.console().publicEndpoint();
        if (!given.matches("|[1-9][0-9]{0,4}")) {
            return origin("console.publicEndpoint", given);
        }
        URI gateway = gateway(config);
        String host =
                authority == null ? gateway.getHost() : authority.replaceFirst(":[0-9]*$", "");
        int port = given.isEmpty() ? gateway.getPort() : Integer.parseInt(given);
        return origin(
                "console.publicEndpoint",
                gateway.getScheme() + "://" + host + (port < 0 ? "" : ":" + port));
    }

    /**
     * Parses a URL without a path, and normalizes it as clients do for the Host header, which
     * signatures cover. Throws {@link OperatorException}, with the key as its name.
     */
    public static URI origin(String key, String text) {
        String url = text.toLowerCase(Locale.ROOT).replaceFirst("/$", "");
        if (!url.matches("https?://([a-z0-9]([a-z0-9.-]*[a-z0-9])?|\\[[0-9a-f:.]+])(:[0-9]{1,5})?")
                || URI.create(url).getHost() == null) {
            throw new OperatorException(
                    "%s: expected a URL without a path, such as https://s3.example.com, but got '%s'"
                            .formatted(key, text));
        }
        return URI.create(url.replaceFirst(url.startsWith("https") ? ":443$" : ":80$", ""));
    }
}
