package io.cyxcloud.s3.website.core;

import io.cyxcloud.s3.protocol.core.UriCodec;
import org.jspecify.annotations.Nullable;

/**
 * The target of a website redirect. Key replacements are not encoded, so they may contain a
 * fragment.
 *
 * @param protocol null to keep the request's protocol
 * @param host null to keep the request's host
 * @param keyPrefix replaces the prefix that the rule matched; null to keep it
 * @param key replaces the entire key; null to keep it
 */
public record Redirect(
        int status,
        @Nullable String protocol,
        @Nullable String host,
        @Nullable String keyPrefix,
        @Nullable String key) {
    /**
     * Returns the redirect URL.
     *
     * @param requestedKey the requested key
     * @param prefix the key prefix that the rule matched
     */
    String location(
            String requestedKey, String prefix, String requestProtocol, String requestHost) {
        String base =
                (protocol == null ? requestProtocol : protocol)
                        + "://"
                        + (host == null ? requestHost : host)
                        + "/";
        if (key != null) {
            return base + key;
        }
        return keyPrefix == null
                ? base + UriCodec.encodePath(requestedKey)
                : base + keyPrefix + UriCodec.encodePath(requestedKey.substring(prefix.length()));
    }
}
