package io.cyxcloud.s3.website.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A bucket's static website configuration.
 *
 * @param index the index document's name within a directory; empty if all requests are redirected
 * @param errorKey the key of the error document, or null
 * @param rules the routing rules; the first match wins
 */
public record Website(String index, @Nullable String errorKey, List<Rule> rules) {
    /**
     * A routing rule.
     *
     * @param prefix the key prefix to match
     * @param status the error status to match; 0 for no status condition
     */
    public record Rule(String prefix, int status, Redirect redirect) {}

    /** The HTTP status and Location of a redirect response. */
    public record ResolvedRedirect(int status, String location) {}

    public Website {
        rules = List.copyOf(rules);
    }

    /** Returns the object key for a URL path, which is given without its leading slash. */
    public String pageKey(String path) {
        return path.isEmpty() || path.endsWith("/") ? path + index : path;
    }

    /**
     * Returns the redirect for a request, or null if no rule matches.
     *
     * @param status the status that the response would otherwise have; 0 if not yet known
     * @param protocol the request's protocol
     * @param host the request's host
     */
    public @Nullable ResolvedRedirect resolveRedirect(
            String path, int status, String protocol, String host) {
        for (Rule rule : rules) {
            if (rule.status == status && path.startsWith(rule.prefix)) {
                Redirect redirect = rule.redirect;
                return new ResolvedRedirect(
                        redirect.status(), redirect.location(path, rule.prefix, protocol, host));
            }
        }
        return null;
    }
}
