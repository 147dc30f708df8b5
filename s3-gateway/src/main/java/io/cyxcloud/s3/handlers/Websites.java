package io.cyxcloud.s3.handlers;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.core.Addressing.Resource;
import io.cyxcloud.s3.core.Authentication;
import io.cyxcloud.s3.core.Headers;
import io.cyxcloud.s3.core.ObjectHeaders;
import io.cyxcloud.s3.core.PayloadMode;
import io.cyxcloud.s3.core.Peer;
import io.cyxcloud.s3.core.Query;
import io.cyxcloud.s3.core.RequestHead;
import io.cyxcloud.s3.core.S3Error;
import io.cyxcloud.s3.core.S3Exception;
import io.cyxcloud.s3.core.UriCodec;
import io.cyxcloud.s3.core.website.Website;
import io.cyxcloud.s3.core.website.Website.Move;
import io.cyxcloud.s3.core.website.WebsiteGrammar;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Serves buckets as static websites. Each page is read with an anonymous GetObject, and errors are returned as HTML. Thread-safe.
 */
final class Websites {
    private static final int BUCKETS_MAX = 10_000;
    private static final int MOVED_PERMANENTLY = 301;
    private static final int FOUND = 302;
    private static final Authentication NOBODY =
            new Authentication.Anonymous(new PayloadMode.Unsigned());

    /**
 * The request headers that are forwarded for policy conditions.
 */
    private static final List<String> ABOUT_VISITOR =
            List.of("host", "origin", "referer", "user-agent");

    /**
 * The range and precondition headers that are forwarded to GetObject.
 */
    private static final List<String> ABOUT_PAGE =
            List.of(
                    "range",
                    "if-range",
                    "if-match",
                    "if-modified-since",
                    "if-none-match",
                    "if-unmodified-since");

    private final Backend backend;
    private final Forward objects;
    private final Remembered<Optional<Website>> known = new Remembered<>(BUCKETS_MAX);

    Websites(Backend backend, Forward objects) {
        this.backend = backend;
        this.objects = objects;
    }

    /**
 * Invalidates a bucket's entry after this gateway changed its website configuration.
 */
    void forget(String bucket) {
        known.forget(bucket);
    }

    /**
 * Serves a website request.
 * @param path the decoded path without its leading slash
 */
    Reply answer(
            RequestHead head,
            String bucket,
            String path,
            RequestBody body,
            Peer peer,
            RequestNotes notes)
            throws IOException {
        Visit visit = new Visit(head, bucket, body, peer, notes);
        try {
            if (!head.method().equals("GET") && !head.method().equals("HEAD")) {
                throw S3Error.METHOD_NOT_ALLOWED.failure();
            }
            return answer(visit, website(bucket), path);
        } catch (IOException | RuntimeException e) {
            S3Exception refused = Failures.answer(e);
            if (refused == null) {
                throw e;
            }
            return visit.page(refused);
        }
    }

    private Reply answer(Visit visit, Website website, String path) throws IOException {
        Move move = visit.move(website, path, 0);
        if (move != null) {
            return moved(move);
        }
        try {
            Reply page = visit.get(website.page(path), ABOUT_PAGE);
            String elsewhere = page.headers().get(ObjectHeaders.REDIRECT);
            return elsewhere == null ? page : moved(new Move(MOVED_PERMANENTLY, elsewhere));
        } catch (S3Exception e) {
            return instead(visit, website, path, e);
        }
    }

    /**
 * Handles a failed page read with a redirect to the directory of that name, a routing rule, or an error page.
 */
    private Reply instead(Visit visit, Website website, String path, S3Exception refused)
            throws IOException {
        int status = refused.error().status();
        boolean missing = status == 403 || status == 404;
        if (missing && !path.isEmpty() && !path.endsWith("/")) {
            String folder = path + "/";
            if (visit.isThere(website.page(folder))) {
                return moved(new Move(FOUND, "/" + UriCodec.encodePath(folder)));
            }
        }
        Move move = visit.move(website, path, status);
        if (move != null) {
            return moved(move);
        }
        return status < 500 ? errorPage(visit, website, refused) : visit.page(refused);
    }

    private static Reply errorPage(Visit visit, Website website, S3Exception refused)
            throws IOException {
        String key = website.errorKey();
        try {
            return key == null
                    ? visit.page(refused)
                    : visit.get(key, List.of()).withStatus(refused.error().status());
        } catch (S3Exception e) {
            return visit.page(refused); // report the original error, not the error document's
        }
    }

    private Website website(String bucket) {
        BucketRow row =
                backend.metadata()
                        .resolve(bucket)
                        .orElseThrow(() -> S3Error.NO_SUCH_BUCKET.failure());
        return known.of(
                        row,
                        () ->
                                backend.metadata()
                                        .setting(bucket, BucketSetting.WEBSITE)
                                        .map(set -> WebsiteGrammar.parse(set.document().toArray())))
                .orElseThrow(() -> S3Error.NO_SUCH_WEBSITE_CONFIGURATION.failure());
    }

    private static Reply moved(Move move) {
        return new Reply.Empty(move.status(), Map.of("Location", move.location()));
    }

    private final class Visit {
        private final RequestHead head;
        private final String bucket;
        private final RequestBody body;
        private final Peer peer;
        private final RequestNotes notes;

        Visit(RequestHead head, String bucket, RequestBody body, Peer peer, RequestNotes notes) {
            this.head = head;
            this.bucket = bucket;
            this.body = body;
            this.peer = peer;
            this.notes = notes;
        }

        @Nullable Move move(Website website, String path, int status) {
            String host = String.valueOf(head.headers().first("host"));
            return website.move(path, status, peer.secure() ? "https" : "http", host);
        }

        Reply get(String key, List<String> more) throws IOException {
            return read(head.method(), key, more);
        }

        boolean isThere(String key) throws IOException {
            try {
                var _ = read("HEAD", key, List.of());
                return true;
            } catch (S3Exception e) {
                return false;
            }
        }

        private Reply read(String method, String key, List<String> more) throws IOException {
            Map<String, String> headers = new TreeMap<>();
            copy(ABOUT_VISITOR, headers);
            copy(more, headers);
            RequestHead object =
                    new RequestHead(
                            method,
                            "/" + UriCodec.encodePath(key),
                            Query.parse(null),
                            Headers.of(headers));
            return objects.answer(object, new Resource(bucket, key), NOBODY, body, peer, notes);
        }

        private void copy(List<String> names, Map<String, String> headers) {
            for (String name : names) {
                String value = head.headers().first(name);
                if (value != null) {
                    headers.put(name, value);
                }
            }
        }

        /**
 * Returns the built-in error page. It contains no client input.
 */
        Reply page(S3Exception refused) {
            S3Error error = refused.error();
            Map<String, String> headers = new TreeMap<>(refused.headers());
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
                            .formatted(title, title, error.message(), notes.requestId());
            return head.method().equals("HEAD") || error.status() == 304
                    ? new Reply.Empty(error.status(), headers)
                    : new Reply.Document(error.status(), headers, text);
        }
    }
}
