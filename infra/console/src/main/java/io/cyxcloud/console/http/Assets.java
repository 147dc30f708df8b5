package io.cyxcloud.console.http;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.zip.CRC32C;

/**
 * Serves the console's pages, scripts and styles from the class path, and the libraries in WebJars
 * as {@code /vendor/ARTIFACT/PATH}. Vert.x's static handler is not used: it would unpack the files
 * to disk and expose the classes beside them.
 */
final class Assets {
    private static final Map<String, String> TYPES =
            Map.of(
                    "html",
                    "text/html; charset=utf-8",
                    "css",
                    "text/css; charset=utf-8",
                    "js",
                    "text/javascript; charset=utf-8",
                    "svg",
                    "image/svg+xml");

    /** No segment starts with a dot, so a path cannot leave its directory. */
    private static final String OWN = "/|(/[a-z][a-z0-9-]*)+\\.(html|css|js|svg)";

    /** A library's demo pages must not run in the console's origin. */
    private static final String VENDOR = "/vendor/[a-z][\\w-]*(/\\w[\\w.-]*)+\\.(css|js)";

    private static final String VENDOR_PREFIX = "/vendor/";

    private Assets() {}

    static void addRoutes(Router router) {
        for (String pattern : List.of(VENDOR, OWN)) {
            router.routeWithRegex(pattern)
                    .method(HttpMethod.GET)
                    .method(HttpMethod.HEAD)
                    .handler(Assets::serve);
        }
    }

    private static void serve(RoutingContext call) {
        String path = call.normalizedPath().equals("/") ? "/index.html" : call.normalizedPath();
        var _ =
                call.vertx()
                        .executeBlocking(() -> read(path))
                        .onFailure(call::fail)
                        .onSuccess(found ->
                                found.ifPresentOrElse(
                                        bytes -> respond(call, path, bytes), () -> call.fail(404)));
    }

    private static void respond(RoutingContext call, String path, byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        String tag = "\"%x-%x\"".formatted(checksum.getValue(), bytes.length);
        HttpServerResponse response =
                call.response().putHeader("Cache-Control", "no-cache").putHeader("ETag", tag);
        if (tag.equals(call.request().getHeader("If-None-Match"))) {
            var _ = response.setStatusCode(304).end();
            return;
        }
        // Vert.x omits the body for HEAD.
        var _ =
                response.putHeader(
                                "Content-Type",
                                TYPES.get(path.substring(path.lastIndexOf('.') + 1)))
                        .putHeader("Content-Length", String.valueOf(bytes.length))
                        .end(Buffer.buffer(bytes));
    }

    private static Optional<byte[]> read(String path) throws IOException {
        if (!path.startsWith(VENDOR_PREFIX)) {
            return resource("/io/cyxcloud/console" + path);
        }
        int slash = path.indexOf('/', VENDOR_PREFIX.length());
        if (slash < 0) {
            return Optional.empty();
        }
        String artifact = path.substring(VENDOR_PREFIX.length(), slash);
        Optional<byte[]> description =
                resource("/META-INF/maven/org.webjars.npm/" + artifact + "/pom.properties");
        if (description.isEmpty()) {
            return Optional.empty();
        }
        Properties pom = new Properties();
        pom.load(new ByteArrayInputStream(description.get()));
        return resource(
                "/META-INF/resources/webjars/"
                        + artifact
                        + "/"
                        + pom.getProperty("version")
                        + path.substring(slash));
    }

    private static Optional<byte[]> resource(String name) throws IOException {
        try (InputStream in = Assets.class.getResourceAsStream(name)) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        }
    }
}
