package io.cyxcloud.console.http;

import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.Optional;

/** Routes that the console serves besides its pages and the admin API. */
public interface ConsoleExtension {
    /** Adds the routes. A handler may throw {@link AdminException}, which becomes a JSON error. */
    void addRoutes(Vertx vertx, Router router, Authenticator authenticator);

    /** Returns the name of the sign-in method that the routes provide, if any. */
    default Optional<String> signInMethod() {
        return Optional.empty();
    }
}
