package io.cyxcloud.s3.cors;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.s3.cache.BucketCache;
import io.cyxcloud.s3.cors.core.CorsRules;
import io.cyxcloud.s3.protocol.core.Addressing.Resource;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.Reply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Handles CORS preflights and adds CORS headers to responses. Preflights are unauthenticated, so
 * each bucket's rules, or their absence, are cached briefly. Thread-safe.
 */
public final class CorsHandler {
    private static final int BUCKETS_MAX = 10_000;

    private static final String ORIGIN = "origin";
    private static final String METHOD = "access-control-request-method";
    private static final String HEADERS = "access-control-request-headers";

    private static final String NO_RULE_MESSAGE =
            "CORSResponse: No CORS rule of the bucket allows this combination of Origin,"
                    + " Access-Control-Request-Method and Access-Control-Request-Headers.";

    private final Backend backend;

    private final BucketCache<Optional<CorsRules>> cache = new BucketCache<>(BUCKETS_MAX);

    public CorsHandler(Backend backend) {
        this.backend = backend;
    }

    /**
     * Handles a preflight request.
     *
     * @throws S3Exception BadRequest, AccessForbidden
     */
    public Reply preflight(RequestHead head, Resource resource) {
        Headers headers = head.headers();
        String origin = headers.first(ORIGIN);
        if (origin == null) {
            throw S3Error.BAD_REQUEST.failure(
                    "Insufficient information. Origin request header needed.");
        }
        String method = headers.first(METHOD);
        if (method == null) {
            throw S3Error.BAD_REQUEST.failure("Invalid Access-Control-Request-Method: null");
        }
        // the same error applies if the bucket does not exist
        CorsRules rules =
                rules(resource.bucket())
                        .orElseThrow(() ->
                                forbidden(S3Error.ACCESS_FORBIDDEN.message(), method, "BUCKET"));
        List<String> requestedHeaders = CorsRules.names(String.join(",", headers.all(HEADERS)));
        CorsRules.Rule rule =
                rules.find(origin, method, requestedHeaders)
                        .orElseThrow(() -> forbidden(NO_RULE_MESSAGE, method, "OBJECT"));
        Map<String, String> responseHeaders = new TreeMap<>(rule.responseHeaders(origin));
        if (!requestedHeaders.isEmpty()) {
            responseHeaders.put(
                    "Access-Control-Allow-Headers", String.join(", ", requestedHeaders));
        }
        return new Reply.Empty(200, responseHeaders);
    }

    private static S3Exception forbidden(String message, String method, String resourceType) {
        return S3Error.ACCESS_FORBIDDEN
                .failure(message)
                .with("Method", method)
                .with("ResourceType", resourceType);
    }

    /**
     * Returns the CORS headers for any response to this request. If the bucket has rules but none
     * matches, Vary keeps caches from giving the response to an origin that a rule allows.
     */
    public Map<String, String> headers(RequestHead head, Resource resource) {
        String origin = head.headers().first(ORIGIN);
        if (origin == null && head.headers().has("authorization")) {
            return Map.of(); // not from a browser, so the lookup can be saved
        }
        // S3 honors this preflight header on ordinary requests too
        String announced = head.headers().first(METHOD);
        String method = announced == null ? head.method() : announced;
        try {
            return rules(resource.bucket())
                    .map(rules -> rules.responseHeaders(origin, method))
                    .orElse(Map.of());
        } catch (MetadataUnavailableException e) {
            return Map.of(); // the request itself may still succeed
        }
    }

    /** Invalidates a bucket's entry after this gateway changed its rules. */
    public void invalidate(String bucket) {
        cache.invalidate(bucket);
    }

    private Optional<CorsRules> rules(@Nullable String bucket) {
        if (bucket == null || !ObjectNames.isBucketName(bucket)) {
            return Optional.empty();
        }
        return cache.get(
                bucket,
                () ->
                        backend.metadata()
                                .staleOk()
                                .setting(bucket, BucketSetting.CORS)
                                .map(row -> CorsRules.parse(row.document().toArray())));
    }
}
