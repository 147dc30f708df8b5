package io.cyxcloud.console.core;

import io.cyxcloud.s3.protocol.core.UriCodec;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the headers with which stored content reaches a browser, so that it can never run script
 * in the console's origin. It sees the gateway's response, so it also covers {@code response-*}
 * overrides.
 */
public final class ContentPolicy {
    private static final String SANDBOX =
            "sandbox; default-src 'none'; img-src data:; style-src 'unsafe-inline'; frame-ancestors 'self'";

    /** Browsers do not start their PDF viewer in a sandbox. The viewer has its own origin. */
    private static final String PDF_POLICY =
            "default-src 'none'; object-src 'self'; frame-src 'self'; style-src 'unsafe-inline'; frame-ancestors 'self'";

    private static final String PDF = "application/pdf";
    private static final String XML = "application/xml";
    private static final String BINARY = "application/octet-stream";

    private static final Pattern MEDIA =
            Pattern.compile(
                    "image/(png|jpeg|gif|webp|avif|bmp|x-icon|vnd\\.microsoft\\.icon|svg\\+xml)"
                            + "|video/(mp4|webm|ogg|quicktime|x-matroska)"
                            + "|audio/(mpeg|mp4|aac|ogg|opus|wav|x-wav|webm|flac|x-flac|x-m4a)|"
                            + PDF);

    private static final Pattern TEXT =
            Pattern.compile(
                    "text/.+|application/(.+\\+)?(json|xml)|application/(x-)?(ndjson|javascript|yaml|toml|sh|sql)");

    private static final Pattern CHARSET = Pattern.compile("; *charset=\"?([a-z0-9_-]{1,40})");

    private static final Set<String> FORWARDED =
            Set.of(
                    "accept-ranges",
                    "content-length",
                    "content-range",
                    "etag",
                    "last-modified",
                    "retry-after");

    /** The stored headers that a browser would act on. */
    private static final Set<String> STORED =
            Set.of(
                    "cache-control",
                    "content-disposition",
                    "content-encoding",
                    "content-language",
                    "content-type",
                    "expires");

    private ContentPolicy() {}

    /** Returns the headers that every response below {@code /s3} has. */
    public static Map<String, String> confinement() {
        return Map.of(
                "content-security-policy",
                SANDBOX,
                "x-content-type-options",
                "nosniff",
                "x-frame-options",
                "SAMEORIGIN",
                "cross-origin-resource-policy",
                "same-origin",
                "cache-control",
                "no-store");
    }

    /**
     * Returns the headers for the browser. A response to HEAD has no content, so it reports the
     * stored headers unchanged.
     *
     * @param received the gateway's headers, with names in lower case
     */
    public static Map<String, String> headers(
            ProxiedRequest request, int status, Map<String, String> received) {
        boolean head = request.method().equals("HEAD");
        Map<String, String> sent = new TreeMap<>(confinement());
        if (head) {
            sent.remove("cache-control");
            sent.put("vary", "*"); // prevents caching, whatever the stored Cache-Control says
        }
        received.forEach((name, value) -> {
            if (FORWARDED.contains(name)
                    || name.startsWith("x-amz-")
                    || name.startsWith("x-cyx-")
                    || (head && STORED.contains(name))) {
                sent.put(name, value);
            }
        });
        if (head) {
            return sent;
        }
        if (status >= 300) {
            sent.put("content-type", XML);
            return sent;
        }
        String declared = received.getOrDefault("content-type", "").toLowerCase(Locale.ROOT);
        String type = declared.split(";", 2)[0].strip();
        String shown = request.preview() ? previewType(type, declared) : null;
        sent.put(
                "content-type",
                shown != null
                        ? shown
                        : type.equals(XML) || type.equals("application/json") ? type : BINARY);
        sent.put(
                "content-disposition",
                disposition(shown == null ? "attachment" : "inline", request.key()));
        if (PDF.equals(shown)) {
            sent.put("content-security-policy", PDF_POLICY);
        }
        // A download has the stored bytes, which the browser must not decompress.
        if (shown != null && status == 200 && received.containsKey("content-encoding")) {
            sent.put("content-encoding", received.get("content-encoding"));
        }
        return sent;
    }

    private static @Nullable String previewType(String type, String declared) {
        if (MEDIA.matcher(type).matches()) {
            return type;
        }
        Matcher charset = CHARSET.matcher(declared);
        return TEXT.matcher(type).matches()
                ? "text/plain; charset=" + (charset.find() ? charset.group(1) : "utf-8")
                : null;
    }

    /** Returns a Content-Disposition header that names the last segment of a key (RFC 6266). */
    public static String disposition(String kind, String key) {
        String name = key.substring(key.lastIndexOf('/') + 1);
        return name.isEmpty() ? kind : kind + "; filename*=UTF-8''" + UriCodec.encode(name);
    }
}
