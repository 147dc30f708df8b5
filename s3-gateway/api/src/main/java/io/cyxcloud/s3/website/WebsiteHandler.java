package io.cyxcloud.s3.website;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.PayloadMode;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.cache.BucketCache;
import io.cyxcloud.s3.protocol.core.Addressing.Resource;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.InternalDispatch;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.RequestContext;
import io.cyxcloud.s3.request.S3ErrorMapper;
import io.cyxcloud.s3.website.core.Website;
import io.cyxcloud.s3.website.core.Website.ResolvedRedirect;
import io.cyxcloud.s3.website.core.WebsiteParser;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Serves buckets as static websites. Each page is read with an anonymous GetObject, and errors are
 * returned as HTML. Thread-safe.
 */
public final class WebsiteHandler {
    private static final int BUCKETS_MAX = 10_000;
    private static final int MOVED_PERMANENTLY = 301;
    private static final int FOUND = 302;
    private static final Authentication ANONYMOUS =
            new Authentication.Anonymous(new PayloadMode.Unsigned());

    /** The request headers that are forwarded for policy conditions. */
    private static final List<String> POLICY_HEADERS =
            List.of("host", "origin", "referer", "user-agent");

    /** The range and precondition headers that are forwarded to GetObject. */
    private static final List<String> CONDITIONAL_HEADERS =
            List.of(
                    "range",
                    "if-range",
                    "if-match",
                    "if-modified-since",
                    "if-none-match",
                    "if-unmodified-since");

    private final Backend backend;
    private final InternalDispatch objects;
    private final BucketCache<Optional<Website>> cache = new BucketCache<>(BUCKETS_MAX);

    public WebsiteHandler(Backend backend, InternalDispatch objects) {
        this.backend = backend;
        this.objects = objects;
    }

    /** Invalidates a bucket's entry after this gateway changed its website configuration. */
    public void invalidate(String bucket) {
        cache.invalidate(bucket);
    }

    /**
     * Serves a website request.
     *
     * @param path the decoded path without its leading slash
     */
    public Reply serve(
            RequestHead head,
            String bucket,
            String path,
            RequestBody body,
            Peer peer,
            RequestContext context)
            throws IOException {
        WebsiteRequest request = new WebsiteRequest(head, bucket, body, peer, context);
        try {
            if (!head.method().equals("GET") && !head.method().equals("HEAD")) {
                throw S3Error.METHOD_NOT_ALLOWED
                        .failure()
                        .withHeaders(Map.of("Allow", "GET, HEAD"));
            }
            return serve(request, website(bucket), path);
        } catch (IOException | RuntimeException e) {
            S3Exception rejected = S3ErrorMapper.toS3Exception(e);
            if (rejected == null) {
                throw e;
            }
            return request.builtInErrorPage(rejected);
        }
    }

    private Reply serve(WebsiteRequest request, Website website, String path) throws IOException {
        ResolvedRedirect redirect = request.redirectFor(website, path, 0);
        if (redirect != null) {
            return redirectResponse(redirect);
        }
        try {
            Reply page = request.get(website.pageKey(path), CONDITIONAL_HEADERS);
            String redirectLocation = page.headers().get(ObjectAttributes.REDIRECT);
            return redirectLocation == null
                    ? page
                    : redirectResponse(new ResolvedRedirect(MOVED_PERMANENTLY, redirectLocation));
        } catch (S3Exception e) {
            return fallback(request, website, path, e);
        }
    }

    /**
     * Handles a failed page read with a redirect to the directory of that name, a routing rule, or
     * an error page.
     */
    private Reply fallback(
            WebsiteRequest request, Website website, String path, S3Exception rejected)
            throws IOException {
        int status = rejected.error().status();
        boolean missing = status == 403 || status == 404;
        if (missing && !path.isEmpty() && !path.endsWith("/")) {
            String directory = path + "/";
            if (request.exists(website.pageKey(directory))) {
                return redirectResponse(
                        new ResolvedRedirect(FOUND, "/" + UriCodec.encodePath(directory)));
            }
        }
        ResolvedRedirect redirect = request.redirectFor(website, path, status);
        if (redirect != null) {
            return redirectResponse(redirect);
        }
        return status < 500
                ? errorPage(request, website, rejected)
                : request.builtInErrorPage(rejected);
    }

    private static Reply errorPage(WebsiteRequest request, Website website, S3Exception rejected)
            throws IOException {
        request.context.setDenial(rejected.denial());
        String key = website.errorKey();
        try {
            return key == null
                    ? request.builtInErrorPage(rejected)
                    : request.get(key, List.of()).withStatus(rejected.error().status());
        } catch (S3Exception e) {
            // report the original error, not the error document's
            return request.builtInErrorPage(rejected);
        }
    }

    private Website website(String bucket) {
        BucketRow row =
                backend.metadata()
                        .resolve(bucket)
                        .orElseThrow(() -> S3Error.NO_SUCH_BUCKET.failure());
        return cache.get(
                        row,
                        () ->
                                backend.metadata()
                                        .setting(bucket, BucketSetting.WEBSITE)
                                        .map(set -> WebsiteParser.parse(set.document().toArray())))
                .orElseThrow(() -> S3Error.NO_SUCH_WEBSITE_CONFIGURATION.failure());
    }

    private static Reply redirectResponse(ResolvedRedirect redirect) {
        return new Reply.Empty(redirect.status(), Map.of("Location", redirect.location()));
    }

    private final class WebsiteRequest {
        private final RequestHead head;
        private final String bucket;
        private final RequestBody body;
        private final Peer peer;
        private final RequestContext context;

        WebsiteRequest(
                RequestHead head,
                String bucket,
                RequestBody body,
                Peer peer,
                RequestContext context) {
            this.head = head;
            this.bucket = bucket;
            this.body = body;
            this.peer = peer;
            this.context = context;
        }

        @Nullable ResolvedRedirect redirectFor(Website website, String path, int status) {
            String host = String.valueOf(head.headers().first("host"));
            return website.resolveRedirect(path, status, peer.secure() ? "https" : "http", host);
        }

        Reply get(String key, List<String> extraHeaders) throws IOException {
            return read(head.method(), key, extraHeaders);
        }

        boolean exists(String key) throws IOException {
            try {
                var _ = read("HEAD", key, List.of());
                return true;
            } catch (S3Exception e) {
                return false;
            }
        }

        private Reply read(String method, String key, List<String> extraHeaders)
                throws IOException {
            Map<String, String> headers = new TreeMap<>();
            copy(POLICY_HEADERS, headers);
            copy(extraHeaders, headers);
            RequestHead object =
                    new RequestHead(
                            method,
                            "/" + UriCodec.encodePath(key),
                            Query.parse(null),
                            Headers.of(headers));
            return objects.dispatch(
                    object, new Resource(bucket, key), ANONYMOUS, body, peer, context);
        }

        private void copy(List<String> names, Map<String, String> headers) {
            for (String name : names) {
                if (head.headers().has(name)) {
                    headers.put(name, String.join(",", head.headers().all(name)));
                }
            }
        }

        /** Returns the built-in error page. It contains no client input. */
        Reply builtInErrorPage(S3Exception rejected) {
            S3Error error = rejected.error();
            Map<String, String> headers = new TreeMap<>(rejected.headers());
            headers.put("Content-Type", "text/html; charset=utf-8");
            if (error.status() == 503) {
                headers.put("Retry-After", "1");
            }
            String title = error.status() + " " + error.code();
            String text =
                    """
                    <!DOCTYPE html>
                    <html><head><title>%s</title></head>
                    <body><h1>%s</h1><p>%s</p><p>Request %s</p></body></html>
                    """
                            .formatted(title, title, error.message(), context.requestId());
            return head.method().equals("HEAD") || error.status() == 304
                    ? new Reply.Empty(error.status(), headers)
                    : new Reply.Document(error.status(), headers, text);
        }
    }
}
