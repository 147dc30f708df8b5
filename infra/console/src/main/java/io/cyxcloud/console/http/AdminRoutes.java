package io.cyxcloud.console.http;

import io.cyxcloud.admin.AdminService;
import io.cyxcloud.admin.OpenApi;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.EventStream;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Serves the admin API over HTTP. Handlers run on a bounded number of virtual threads; all else is
 * confined to the event loop.
 */
final class AdminRoutes {
    private final Vertx vertx;
    private final Authenticator authenticator;
    private final AdminService admin;
    private final InFlight inFlight = new InFlight();

    /** Counts requests by owner. */
    private static final class InFlight {
        private final Map<String, Integer> counts = new HashMap<>();
        private int total;

        boolean tryAdd(String owner) {
            if (total >= ConsoleLimits.REQUESTS_IN_FLIGHT_MAX
                    || counts.getOrDefault(owner, 0) >= ConsoleLimits.REQUESTS_PER_OWNER_MAX) {
                return false;
            }
            counts.merge(owner, 1, Integer::sum);
            total++;
            return true;
        }

        void remove(String owner) {
            counts.computeIfPresent(owner, (_, count) -> count == 1 ? null : count - 1);
            total--;
        }
    }

    AdminRoutes(Vertx vertx, Authenticator authenticator, AdminService admin) {
        this.vertx = vertx;
        this.authenticator = authenticator;
        this.admin = admin;
    }

    void addTo(Router router) {
        for (Endpoint<?, ?> endpoint : admin.endpoints()) {
            router.route(
                            HttpMethod.valueOf(endpoint.method().name()),
                            Endpoint.PREFIX + endpoint.path())
                    .handler(JsonCalls.bodyReader())
                    .handler(call -> serve(call, endpoint));
        }
        router.get(Endpoint.DISCOVERY_PATH)
                .handler(call -> {
                    var _ = call.response().setStatusCode(204).end();
                });
        router.get("/openapi.json")
                .handler(call ->
                        JsonCalls.respond(call, 200, OpenApi.of(admin.endpoints()).toString()));
    }

    private <Q extends Record, R> void serve(RoutingContext call, Endpoint<Q, R> endpoint) {
        byte[] body = JsonCalls.body(call);
        Caller caller = authenticator.caller(call, body);
        if (endpoint.method() == Endpoint.Method.POST) {
            JsonCalls.requireJson(call);
        }
        offload(
                call,
                caller,
                () -> {
                    R response =
                            admin.call(
                                    caller,
                                    endpoint,
                                    () -> parse(endpoint, caller.head().query(), body));
                    if (response instanceof EventStream stream) {
                        return () -> stream(call, caller, endpoint, stream);
                    }
                    String json = Json.MAPPER.writeValueAsString(response);
                    return () -> JsonCalls.respond(call, 200, json);
                });
    }

    private static <Q extends Record> Q parse(Endpoint<Q, ?> endpoint, Query query, byte[] body) {
        boolean reads = endpoint.method() == Endpoint.Method.GET;
        if (reads ? body.length > 0 : !query.parameters().isEmpty()) {
            throw AdminException.invalid(
                    reads
                            ? "a GET request takes a query, not a body"
                            : "a POST request takes a JSON body, not a query");
        }
        return reads
                ? Documents.fromQuery(endpoint.request(), query)
                : Documents.fromBody(endpoint.request(), body);
    }

    private void stream(
            RoutingContext call, Caller caller, Endpoint<?, ?> endpoint, EventStream stream) {
        HttpServerResponse response = call.response();
        // Set the headers first, because an event may arrive before the subscription call returns.
        response.setChunked(true).putHeader("Content-Type", "text/event-stream");
        Promise<Void> ended = Promise.promise();
        call.addEndHandler(_ -> ended.tryComplete());
        EventWriter writer =
                new EventWriter(
                        vertx.getOrCreateContext(),
                        response,
                        ConsoleLimits.EVENTS_PENDING_MAX,
                        _ -> ended.tryComplete());
        offload(
                call,
                caller,
                () -> {
                    Runnable unsubscribe = stream.subscribe(writer);
                    return () -> {
                        long timer =
                                vertx.setPeriodic(
                                        0,
                                        ConsoleLimits.STREAM_KEEPALIVE_MS,
                                        _ -> {
                                            if (isStillAllowed(call, caller, endpoint)) {
                                                writer.keepAlive();
                                            } else {
                                                writer.onEnd();
                                            }
                                        });
                        var _ =
                                ended.future()
                                        .onComplete(_ -> {
                                            vertx.cancelTimer(timer);
                                            var _ =
                                                    Thread.ofVirtual()
                                                            .name("admin-events")
                                                            .start(unsubscribe);
                                        });
                        if (response.closed()) {
                            ended.tryComplete();
                        }
                    };
                });
    }

    /** A stream ends with its session, key or permission. */
    private boolean isStillAllowed(RoutingContext call, Caller caller, Endpoint<?, ?> endpoint) {
        try {
            return AdminService.permits(
                    caller.origin() == Caller.Origin.SESSION
                            ? authenticator.session(call).caller()
                            : caller.refreshed(),
                    endpoint);
        } catch (AdminException | S3Exception e) {
            return false;
        }
    }

    /** Runs blocking work on a virtual thread, and then its result on the event loop. */
    private void offload(RoutingContext call, Caller caller, Callable<Runnable> work) {
        String owner = caller.credential().ownerId();
        if (!inFlight.tryAdd(owner)) {
            JsonCalls.fail(call, 503, "too many concurrent requests; try again");
            return;
        }
        Context context = vertx.getOrCreateContext();
        FutureTask<Runnable> task = new FutureTask<>(work);
        Thread.ofVirtual()
                .name("admin-request")
                .start(() -> {
                    task.run();
                    context.runOnContext(_ -> {
                        inFlight.remove(owner);
                        if (task.state() == Future.State.SUCCESS) {
                            task.resultNow().run();
                        } else {
                            JsonCalls.fail(call, task.exceptionNow());
                        }
                    });
                });
    }
}
