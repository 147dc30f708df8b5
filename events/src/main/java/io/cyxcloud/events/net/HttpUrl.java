package io.cyxcloud.events.net;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;

/** Parses the URLs that operators give. {@link URI} alone accepts any port, or no host. Pure. */
public final class HttpUrl {
    private static final int PORT_MAX = 65_535;

    private HttpUrl() {}

    /** Returns an http or https URL with a host and a valid port, and empty for other text. */
    public static Optional<URI> parse(String text) {
        try {
            return Optional.of(new URI(text))
                    .filter(url ->
                            "http".equals(url.getScheme()) || "https".equals(url.getScheme()))
                    .filter(url -> url.getHost() != null && url.getPort() <= PORT_MAX);
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    /**
     * Like {@link #parse}, for a URL without a user, path, query or fragment. It may end in a
     * slash.
     */
    public static Optional<URI> parseOrigin(String text) {
        return parse(text).filter(_ -> text.matches("https?://[^@/?#]+/?"));
    }
}
