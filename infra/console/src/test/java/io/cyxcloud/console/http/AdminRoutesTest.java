package io.cyxcloud.console.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.AdminService;
import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.admin.history.HistoryApi;
import io.cyxcloud.admin.share.ShareApi;
import io.cyxcloud.console.http.TestConsole.Browser;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.s3.policy.core.AdminActions;
import io.vertx.core.Vertx;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Holds every route of the admin API against its authorization and its OpenAPI document. */
class AdminRoutesTest {
    private final AdminCluster cluster = AdminCluster.local(new ConfigLoader().load());
    private final List<Route<?, ?>> routes = AdminService.routes(cluster);
    private final List<String> served = new CopyOnWriteArrayList<>();

    /** Keeps a route's endpoint, and replaces the parts that need a cluster. */
    private <Q extends Record, R> Route<Q, R> recording(Route<Q, R> route) {
        return Route.of(
                route.endpoint(),
                (_, _) -> {
                    served.add(route.endpoint().id());
                    throw AdminException.conflict("served");
                });
    }

    private TestConsole console() throws InterruptedException {
        return new TestConsole(routes.stream().<Route<?, ?>>map(this::recording).toList());
    }

    @Test
    void everyRouteDeniesAnonymousAndUnauthorizedCallers() throws Exception {
        try (TestConsole console = console()) {
            console.keys.add("s3-only", FakeKeys.statement("Allow", "s3:*", "*"));
            Browser s3Only = console.browser("s3-only");
            console.keys.add(
                    "wildcard",
                    FakeKeys.statement("Allow", "*", "*"),
                    FakeKeys.statement("Deny", "iam:*", "*"));
            Browser wildcard = console.browser("wildcard");
            console.keys.add("denied");
            Browser denied = console.browser("denied");
            for (Endpoint<?, ?> endpoint : console.admin.endpoints()) {
                console.keys.add(
                        "denied",
                        FakeKeys.statement("Allow", endpoint.action(), "*"),
                        FakeKeys.statement("Deny", endpoint.action(), "*"));
                assertThat(call(console, endpoint, Browser.ANONYMOUS))
                        .as(endpoint.id())
                        .isEqualTo(401);
                assertThat(call(console, endpoint, denied)).as(endpoint.id()).isEqualTo(403);
                if (endpoint.access() != Endpoint.Access.OWN) {
                    assertThat(call(console, endpoint, wildcard)).as(endpoint.id()).isEqualTo(403);
                    assertThat(call(console, endpoint, s3Only)).as(endpoint.id()).isEqualTo(403);
                }
            }
        }
        assertThat(served).isEmpty();
    }

    @Test
    void everyRouteAdmitsACallerWithOnlyItsAction() throws Exception {
        try (TestConsole console = console()) {
            console.keys.add("allowed");
            Browser allowed = console.browser("allowed");
            for (Endpoint<?, ?> endpoint : console.admin.endpoints()) {
                String allow = FakeKeys.statement("Allow", endpoint.action(), "*");
                console.keys.add("allowed", allow);
                if (AdminActions.ON_ALL_ACCOUNTS.contains(endpoint.action())) {
                    assertThat(call(console, endpoint, allowed)).as(endpoint.id()).isEqualTo(403);
                    if (endpoint.method() == Endpoint.Method.POST) {
                        assertThat(console.audited.removeLast()).contains(endpoint.id());
                    }
                    String all = AdminActions.ACCESS_ALL_ACCOUNTS;
                    console.keys.add("allowed", allow, FakeKeys.statement("Allow", all, "*"));
                }
                // A request may reject the sample values.
                assertThat(call(console, endpoint, allowed)).as(endpoint.id()).isIn(400, 409);
            }
            assertThat(console.audited)
                    .filteredOn(line -> line.startsWith("allowed "))
                    .as("one audit event per change")
                    .hasSameSizeAs(
                            console.admin.endpoints().stream()
                                    .filter(endpoint ->
                                            endpoint.method() == Endpoint.Method.POST
                                                    && served.contains(endpoint.id()))
                                    .toList());
        }
        assertThat(served).hasSizeGreaterThan(routes.size() / 2);
    }

    @Test
    void aDenyOnOneBucketAppliesToSelfServiceRoutes() throws Exception {
        try (TestConsole console = new TestConsole(routes)) {
            console.keys.add(
                    "user",
                    FakeKeys.statement("Allow", "admin:*", "*"),
                    FakeKeys.statement("Deny", "admin:*", "arn:aws:s3:::100*"));
            Browser user = console.browser("user");
            for (Endpoint<?, ?> endpoint :
                    List.of(
                            HistoryApi.DIFF,
                            HistoryApi.KEY,
                            HistoryApi.ACTIVITY,
                            HistoryApi.RESTORE,
                            ShareApi.CREATE)) {
                assertThat(call(console, endpoint, user)).as(endpoint.id()).isEqualTo(403);
            }
        }
    }

    @Test
    void aUserWithoutPoliciesCannotFloodTheAuditLog() throws Exception {
        try (TestConsole console = console()) {
            console.keys.add("user");
            Browser user = console.browser("user");
            List<Integer> statuses = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                statuses.add(
                        console.post(
                                        Endpoint.PREFIX + "/jobs/cancel",
                                        user,
                                        "{\"id\":\"%s\"}".formatted("x".repeat(60_000)))
                                .statusCode());
            }
            assertThat(statuses).startsWith(409).contains(429);
            assertThat(console.audited)
                    .filteredOn(line -> line.startsWith("user "))
                    .hasSameSizeAs(served);
        }
    }

    @Test
    void openApiDocumentHasExactlyTheRoutersRoutes() throws Exception {
        Vertx vertx = Vertx.vertx();
        try (TestConsole console = console()) {
            List<String> documented = new ArrayList<>();
            JsonNode document =
                    Json.MAPPER.readTree(console.get("/openapi.json", Browser.ANONYMOUS).body());
            document.required("paths")
                    .forEachEntry((path, item) ->
                            item.forEachEntry((method, _) ->
                                    documented.add(
                                            method.toUpperCase(Locale.ROOT)
                                                    + " "
                                                    + Endpoint.PREFIX
                                                    + path)));
            List<String> routed =
                    new ConsoleRequests(vertx, console.authenticator(), console.admin, List.of())
                            .router().getRoutes().stream()
                                    .filter(route ->
                                            String.valueOf(route.getPath()).startsWith("/api"))
                                    .flatMap(route ->
                                            route.methods().stream()
                                                    .map(method -> method + " " + route.getPath()))
                                    .toList();
            assertThat(documented)
                    .containsExactlyInAnyOrderElementsOf(routed)
                    .hasSameSizeAs(routes);
            assertThat(document.findValuesAsText("$ref"))
                    .allSatisfy(reference ->
                            assertThat(document.at(reference.substring(1)).isObject()).isTrue());
        } finally {
            vertx.close().await();
        }
    }

    /** Sends a request with a sample value in each required field, and returns the status. */
    private static int call(TestConsole console, Endpoint<?, ?> endpoint, Browser browser)
            throws Exception {
        ObjectNode sample = Json.MAPPER.createObjectNode();
        for (RecordComponent field : endpoint.request().getRecordComponents()) {
            if (Documents.isRequired(field)) {
                sample.put(
                        field.getName(),
                        field.getType().isEnum()
                                ? field.getType().getEnumConstants()[0].toString()
                                : "100");
            }
        }
        String path = Endpoint.PREFIX + endpoint.path();
        if (endpoint.method() == Endpoint.Method.POST) {
            return console.post(path, browser, sample.toString()).statusCode();
        }
        return console.get(
                        path
                                + sample.propertyStream()
                                        .map(field ->
                                                field.getKey() + "=" + field.getValue().asText())
                                        .collect(Collectors.joining("&", "?", "")),
                        browser)
                .statusCode();
    }
}
