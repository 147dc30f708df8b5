package io.cyxcloud.s3.core.website;

import io.cyxcloud.s3.core.UriCodec;
import org.jspecify.annotations.Nullable;

/**
 * The target of a website redirect. Key replacements are not encoded, so they may contain a fragment.
 * @param protocol null to keep the request's protocol
 * @param host null to keep the request's host
 * @param start replaces the prefix that the rule matched; null to keep it
 * @param key replaces the entire key; null to keep it
 */
public record Redirect(
        int status,
        @Nullable String protocol,
        @Nullable String host,
        @Nullable String start,
        @Nullable String key) {
    /**
 * Returns the redirect URL.
 * @param asked the requested key
 * @param prefix the key prefix that the rule matched
 */
    String location(String asked, String prefix, String askedProtocol, String askedHost) {
        String base =
                (protocol == null ? askedProtocol : protocol)
                        + "://"
                        + (host == null ? askedHost : host)
                        + "/";
        if (key != null) {
            return base + key;
        }
        return start == null
                ? base + UriCodec.encodePath(asked)
                : base + start + UriCodec.encodePath(asked.substring(prefix.length()));
    }
}
