package io.cyxcloud.server.console.http;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/**
 * The fixed set of pages, scripts and styles that the console serves from the class path. Vert.x's
 * static handler is not used: it would unpack the files to disk and expose the classes beside them.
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

    private static final List<String> FILES =
            List.of(
                    "index.html",
                    "console.css",
                    "app.js",
                    "page.js",
                    "moment.js",
                    "overview.js",
                    "plot.js",
                    "events.js",
                    "objects.js",
                    "users.js",
                    "icon.svg");

    private Assets() {}

    /** Adds a GET and HEAD route for each file. */
    static void addRoutes(Router router) {
        for (String name : FILES) {
            add(router, "/" + name, name);
        }
        add(router, "/", "index.html");
    }

    private static void add(Router router, String path, String name) {
        Buffer bytes = Buffer.buffer(read(name));
        String type = TYPES.get(name.substring(name.indexOf('.') + 1));
        router.route(path)
                .method(HttpMethod.GET)
                .method(HttpMethod.HEAD)
                .handler(call -> {
                    // Vert.x omits the body for HEAD.
                    var _ =
                            call.response()
                                    .putHeader("Content-Type", type)
                                    .putHeader("Content-Length", String.valueOf(bytes.length()))
                                    .end(bytes);
                });
    }

    private static byte[] read(String name) {
        try (InputStream in =
                Assets.class.getResourceAsStream("/io/cyxcloud/server/console/" + name)) {
            if (in == null) {
                throw new IllegalStateException(name + " is not on the class path");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
