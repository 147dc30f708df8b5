package io.cyxcloud.server.console.http;

import io.vertx.core.buffer.Buffer;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The fixed set of pages, scripts and styles that the console serves from the class path.
 * Immutable.
 */
final class Assets {
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "css", "text/css", "js", "text/javascript");

    private static final List<String> TEXTS =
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
                    "users.js");

    /** A static file and its content type. */
    record Asset(String type, Buffer bytes) {}

    private final Map<String, Asset> byPath = new LinkedHashMap<>();

    Assets() {
        for (String name : TEXTS) {
            String type = TYPES.get(name.substring(name.indexOf('.') + 1));
            add(name, type + "; charset=utf-8");
        }
        add("icon.svg", "image/svg+xml");
        Asset index = byPath.get("/index.html");
        if (index != null) {
            byPath.put("/", index);
        }
    }

    private void add(String name, String type) {
        byPath.put("/" + name, new Asset(type, Buffer.buffer(read(name))));
    }

    Optional<Asset> at(String path) {
        return Optional.ofNullable(byPath.get(path));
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
