package io.cyxcloud.admin.api;

import java.io.IOException;
import java.util.function.Function;

/**
 * An endpoint with its implementation.
 *
 * @param resource returns the ARN that a request is authorized on. A route for the cluster may
 *     return a bucket's, which it then needs in addition to {@code *}
 */
public record Route<Q extends Record, R>(
        Endpoint<Q, R> endpoint, Function<Q, String> resource, Handler<Q, R> handler) {
    /** Serves an authorized request. It may block, and must be thread-safe. */
    public interface Handler<Q, R> {
        /** Returns the response, or throws {@link OperatorException} to reject the request. */
        R handle(Caller caller, Q request) throws IOException, InterruptedException;
    }

    /** Creates a route that is authorized on the resource {@code *}. */
    public static <Q extends Record, R> Route<Q, R> of(
            Endpoint<Q, R> endpoint, Handler<Q, R> handler) {
        return new Route<>(endpoint, _ -> "*", handler);
    }
}
