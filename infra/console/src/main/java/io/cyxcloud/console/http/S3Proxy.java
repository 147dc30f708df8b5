package io.cyxcloud.console.http;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.console.core.ContentPolicy;
import io.cyxcloud.console.core.ProxiedRequest;
import io.cyxcloud.console.core.TransferSlots;
import io.cyxcloud.console.http.Authenticator.SignedIn;
import io.cyxcloud.jobs.s3client.http.ResponseStream;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays a browser's S3 requests to a gateway, signed as the session's user. Bodies are streamed
 * with backpressure. The gateway authorizes every request.
 */
public final class S3Proxy implements ConsoleExtension {
    private static final Logger LOG = LoggerFactory.getLogger(S3Proxy.class);

    /** A transfer buffers at most about 1 MiB. */
    private static final int TRANSFERS_MAX = 96;

    private static final int TRANSFERS_PER_OWNER_MAX = 32;

    private final GatewayAccess access;
    private final TransferSlots slots = new TransferSlots(TRANSFERS_MAX, TRANSFERS_PER_OWNER_MAX);

    public S3Proxy(GatewayAccess access) {
        this.access = access;
    }

    @Override
    public void addRoutes(Vertx vertx, Router router, Authenticator authenticator) {
        GatewayClient gateway =
                new GatewayClient(vertx, access, TRANSFERS_MAX + ZipDownloads.ZIPS_MAX);
        ZipDownloads zips = new ZipDownloads(gateway, authenticator);
        router.get("/s3/zip").handler(zips::start);
        router.route("/s3").handler(call -> relay(call, authenticator.session(call), gateway));
    }

    private void relay(RoutingContext call, SignedIn user, GatewayClient gateway) {
        HttpServerRequest browser = call.request();
        ProxiedRequest request = ProxiedRequest.parse(browser.method().name(), browser.query());
        Map<String, String> headers = forwardedHeaders(browser);
        String owner = user.caller().credential().ownerId();
        if (!slots.tryAcquire(owner)) {
            call.response().putHeader("Retry-After", "1");
            throw AdminException.unavailable("too many transfers are in progress; try again");
        }
        boolean hasBody = !headers.getOrDefault("content-length", "0").equals("0");
        if (hasBody) {
            browser.pause();
        }
        var _ =
                Future.succeededFuture()
                        .compose(_ -> gateway.open(user, request, headers))
                        .compose(upstream -> exchange(call, request, upstream, hasBody))
                        .onComplete(outcome -> {
                            slots.release(owner);
                            if (outcome.failed()) {
                                fail(call, outcome.cause());
                            }
                            // A browser reads an early response only after it has sent its whole
                            // body.
                            if (!browser.isEnded()) {
                                browser.handler(null).resume();
                            }
                        });
    }

    private static Map<String, String> forwardedHeaders(HttpServerRequest browser) {
        if (browser.headers().contains("Transfer-Encoding")) {
            throw new AdminException(411, "the request needs a Content-Length header");
        }
        Map<String, String> headers = new TreeMap<>();
        browser.headers()
                .forEach((sent, value) -> {
                    String name = sent.toLowerCase(Locale.ROOT);
                    if (ProxiedRequest.forwards(name) || name.equals("content-length")) {
                        headers.merge(name, value, (first, next) -> first + "," + next);
                    }
                });
        return headers;
    }

    private static Future<Void> exchange(
            RoutingContext call,
            ProxiedRequest request,
            HttpClientRequest upstream,
            boolean hasBody) {
        upstream.exceptionHandler(_ -> {}); // the response fails too
        if (call.response().closed()) {
            var _ = upstream.reset();
            return Future.failedFuture("the browser has closed its connection");
        }
        AtomicBoolean sent = new AtomicBoolean(!hasBody);
        Runnable abort = aborter(call.vertx(), upstream, sent);
        var _ =
                call.addEndHandler(ended -> {
                    if (ended.failed()) {
                        abort.run();
                    }
                });

        if (hasBody) {
            // The gateway accepts or rejects the request before any of the body is on its way.
            upstream.putHeader("Expect", "100-continue")
                    .continueHandler(_ -> {
                        var _ =
                                call.request()
                                        .pipe()
                                        .endOnFailure(false)
                                        .to(upstream)
                                        .onSuccess(_ -> sent.set(true));
                    });
            var _ = upstream.writeHead();
        } else {
            var _ = upstream.end();
        }
        return upstream.response()
                .compose(response -> respond(call.response(), request, response))
                .andThen(outcome -> {
                    if (outcome.failed() || !sent.get()) {
                        abort.run();
                    }
                });
    }

    /** The connection is this exchange's own only until it has sent and received everything. */
    static Runnable aborter(Vertx vertx, HttpClientRequest upstream, AtomicBoolean sent) {
        Future<Void> end = upstream.response().compose(HttpClientResponse::end);
        return () -> {
            if (sent.get() && upstream.response().succeeded()) {
                ResponseStream.discard(vertx, upstream.response().result(), end::isComplete);
            } else {
                var _ = upstream.connection().close();
            }
        };
    }

    private static Future<Void> respond(
            HttpServerResponse browser, ProxiedRequest request, HttpClientResponse response) {
        Map<String, String> received = new TreeMap<>();
        response.headers()
                .forEach((name, value) -> received.put(name.toLowerCase(Locale.ROOT), value));
        browser.setStatusCode(response.statusCode()).headers().remove("Cache-Control");
        ContentPolicy.headers(request, response.statusCode(), received).forEach(browser::putHeader);
        if (received.containsKey("transfer-encoding")) {
            browser.setChunked(true);
        }
        return response.pipe().endOnFailure(false).to(browser);
    }

    private void fail(RoutingContext call, Throwable failure) {
        if (call.response().closed()) {
            return;
        }
        LOG.warn("an S3 request to {} failed: {}", access.url(), failure.toString());
        if (call.response().headWritten()
                || call.response().headers().contains("x-amz-request-id")) {
            // The browser must not mistake part of a response for all of it.
            var _ = call.request().connection().close();
        } else {
            JsonCalls.fail(
                    call,
                    502,
                    "the console cannot reach the S3 gateway; try again, or ask an administrator to check console.gateway");
        }
    }
}
