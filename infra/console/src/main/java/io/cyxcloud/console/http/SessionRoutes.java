package io.cyxcloud.console.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.AdminService;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.console.core.Sessions;
import io.cyxcloud.events.json.Json;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;

/** Signs users in and out with a key pair, and describes the session to the pages. */
final class SessionRoutes {
    record KeyPair(String accessKey, String secret) {}

    /** The pages hide the controls of endpoints that are not in {@code allowed}. */
    record Description(
            String name,
            String arn,
            boolean root,
            boolean temporary,
            boolean readsHistory,
            long expiresMs,
            String csrfToken,
            List<String> allowed) {}

    private SessionRoutes() {}

    static void add(
            Router router,
            Authenticator authenticator,
            AdminService admin,
            List<String> signInMethods) {
        ObjectNode methods = Json.MAPPER.createObjectNode();
        signInMethods.forEach(method -> methods.put(method, true));
        router.get("/sign-in").handler(call -> JsonCalls.respond(call, 200, methods.toString()));
        router.post("/sign-in")
                .handler(JsonCalls.bodyReader())
                .handler(call -> {
                    JsonCalls.requireJson(call);
                    KeyPair pair = Documents.fromBody(KeyPair.class, JsonCalls.body(call));
                    authenticator.begin(
                            call, pair.accessKey(), pair.secret(), null, Long.MAX_VALUE);
                    var _ = call.response().setStatusCode(204).end();
                });
        router.post("/sign-out")
                .handler(call -> {
                    var _ = authenticator.session(call);
                    authenticator.end(call);
                    var _ = call.response().setStatusCode(204).end();
                });
        router.get("/session")
                .handler(call ->
                        JsonCalls.respond(
                                call,
                                200,
                                Documents.toJson(describe(call, authenticator, admin)).toString()));
    }

    private static Description describe(
            RoutingContext call, Authenticator authenticator, AdminService admin) {
        Caller caller = authenticator.session(call).caller();
        Sessions.Login login = authenticator.login(call);
        return new Description(
                caller.name(),
                caller.credential().arn(),
                caller.credential().root(),
                login.sessionToken() != null,
                caller.mayBeAllowed("cyx:ListBucketAsOf"),
                login.expiresMs(),
                login.csrfToken(),
                admin.endpoints().stream()
                        .filter(endpoint -> AdminService.offers(caller, endpoint))
                        .map(Endpoint::id)
                        .toList());
    }
}
