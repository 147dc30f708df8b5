package io.cyxcloud.console.schemas.http;

import com.fasterxml.jackson.databind.util.RawValue;
import io.cyxcloud.console.http.Authenticator;
import io.cyxcloud.console.http.ConsoleExtension;
import io.cyxcloud.console.schemas.SchemaCatalog;
import io.cyxcloud.console.schemas.SchemaCatalog.Entry;
import io.cyxcloud.events.json.Json;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Serves the bundled schemas with the read operations of the Confluent Schema Registry API. They
 * are the same in every installation of a release, so callers are not authenticated.
 */
public final class RegistryRoutes implements ConsoleExtension {
    private static final String CONTENT_TYPE = "application/vnd.schemaregistry.v1+json";

    // The API's error codes. The first three digits are the HTTP status.
    private static final int NOT_FOUND = 404;
    private static final int NO_SUBJECT = 40401;
    private static final int NO_VERSION = 40402;
    private static final int NO_SCHEMA = 40403;
    private static final int INVALID_PARAMETER = 400;
    private static final int INVALID_VERSION = 42202;
    private static final int NOT_PERMITTED = 42205;

    private static final class RegistryException extends RuntimeException {
        private static final long serialVersionUID = 1;
        final int code;

        RegistryException(int code, String message) {
            super(message, null, false, false);
            this.code = code;
        }
    }

    @Override
    public void addRoutes(Vertx vertx, Router router, Authenticator authenticator) {
        addTo(router);
    }

    static void addTo(Router router) {
        get(router, "", _ -> Map.of());
        get(router, "/schemas/types", _ -> List.of("AVRO"));
        get(router, "/schemas/ids/:id", call -> Map.of("schema", byId(call).schema().toString()));
        get(
                router,
                "/schemas/ids/:id/schema",
                call -> new RawValue(byId(call).schema().toString()));
        get(router, "/schemas/ids/:id/subjects", call -> List.of(byId(call).subject()));
        get(
                router,
                "/schemas/ids/:id/versions",
                call ->
                        List.of(
                                Map.of(
                                        "subject",
                                        byId(call).subject(),
                                        "version",
                                        byId(call).version())));
        get(router, "/subjects", RegistryRoutes::subjects);
        get(
                router,
                "/subjects/:subject/versions",
                call -> page(call, versions(call).stream().map(Entry::version)));
        get(router, "/subjects/:subject/versions/:version", call -> describe(version(call)));
        get(
                router,
                "/subjects/:subject/versions/:version/schema",
                call -> new RawValue(version(call).schema().toString()));
        // Every version of a schema reads every other.
        Map<String, String> config = Map.of("compatibilityLevel", "FULL_TRANSITIVE");
        get(router, "/config", _ -> config);
        get(
                router,
                "/config/:subject",
                call -> {
                    var _ = versions(call);
                    return config;
                });
        get(router, "/mode", _ -> Map.of("mode", "READONLY"));
        router.route(SchemaCatalog.REGISTRY_PATH + "/*")
                .handler(call -> respond(call, RegistryRoutes::reject));
    }

    private static void get(Router router, String path, Function<RoutingContext, Object> handler) {
        router.get(SchemaCatalog.REGISTRY_PATH + path).handler(call -> respond(call, handler));
    }

    private static void respond(RoutingContext call, Function<RoutingContext, Object> handler) {
        Object body;
        try {
            body = handler.apply(call);
        } catch (RegistryException e) {
            call.response().setStatusCode(e.code < 1_000 ? e.code : e.code / 100);
            body = Map.of("error_code", e.code, "message", String.valueOf(e.getMessage()));
        }
        var _ =
                call.response()
                        .putHeader("Content-Type", CONTENT_TYPE)
                        .end(Json.MAPPER.getNodeFactory().pojoNode(body).toString());
    }

    private static Object reject(RoutingContext call) {
        throw call.request().method().equals(HttpMethod.GET)
                ? new RegistryException(
                        NOT_FOUND,
                        "This registry has no such resource. Start at /subjects or /schemas/ids/ID.")
                : new RegistryException(
                        NOT_PERMITTED,
                        "This registry is read-only and accepts only GET. Keep your own schemas in another registry.");
    }

    private static Entry byId(RoutingContext call) {
        String id = Objects.requireNonNull(call.pathParam("id"));
        return SchemaCatalog.bundled()
                .byId(id)
                .orElseThrow(() ->
                        new RegistryException(
                                NO_SCHEMA,
                                "Schema "
                                        + id
                                        + " not found. If a newer release wrote the record, upgrade the console."));
    }

    private static List<?> subjects(RoutingContext call) {
        String prefix = call.request().getParam("subjectPrefix", "");
        return page(
                call,
                SchemaCatalog.bundled().subjects().stream()
                        .filter(subject -> subject.startsWith(prefix)));
    }

    /** Applies the API's {@code offset} and {@code limit}. A negative limit means none. */
    private static List<?> page(RoutingContext call, Stream<?> all) {
        try {
            int offset = Integer.parseInt(call.request().getParam("offset", "0"));
            int limit = Integer.parseInt(call.request().getParam("limit", "-1"));
            return all.skip(Math.max(0, offset)).limit(limit < 0 ? Long.MAX_VALUE : limit).toList();
        } catch (NumberFormatException _) {
            throw new RegistryException(INVALID_PARAMETER, "offset and limit must be integers.");
        }
    }

    private static List<Entry> versions(RoutingContext call) {
        String subject = Objects.requireNonNull(call.pathParam("subject"));
        List<Entry> versions = SchemaCatalog.bundled().versions(subject);
        if (versions.isEmpty()) {
            throw new RegistryException(
                    NO_SUBJECT,
                    "Subject '"
                            + subject
                            + "' not found. Subjects are full record names; /subjects lists them.");
        }
        return versions;
    }

    private static Entry version(RoutingContext call) {
        List<Entry> versions = versions(call);
        String version = Objects.requireNonNull(call.pathParam("version"));
        if (version.equals("latest") || version.equals("-1")) {
            return versions.getLast();
        }
        if (!version.matches("[1-9][0-9]{0,8}")) {
            throw new RegistryException(
                    INVALID_VERSION,
                    "Version '" + version + "' is not a positive integer or 'latest'.");
        }
        int number = Integer.parseInt(version);
        if (number > versions.size()) {
            throw new RegistryException(
                    NO_VERSION,
                    "Version " + number + " not found. The latest is " + versions.size() + ".");
        }
        return versions.get(number - 1);
    }

    private static Map<String, Object> describe(Entry entry) {
        return Map.of(
                "subject",
                entry.subject(),
                "version",
                entry.version(),
                "id",
                entry.id(),
                "schema",
                entry.schema().toString());
    }
}
