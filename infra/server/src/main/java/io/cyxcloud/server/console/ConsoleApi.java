package io.cyxcloud.server.console;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.server.console.core.EventFilter;
import java.util.Map;
import java.util.Optional;

/**
 * The data behind the console's pages. Every call requires a signed-in user. Blocking; thread-safe.
 */
public interface ConsoleApi {
    /**
     * Returns the response to a GET request, or empty if the resource does not exist.
     *
     * @param path the request path without {@code /api}
     * @throws IllegalArgumentException if a parameter is invalid
     */
    Optional<JsonNode> query(String path, Map<String, String> parameters);

    /**
     * Builds an event filter from the {@code topics}, {@code node} and {@code bucket} parameters.
     *
     * @throws IllegalArgumentException if a topic is unknown
     */
    EventFilter filter(Map<String, String> parameters);

    /**
     * Subscribes a listener to events appended from now on.
     *
     * @return false if the listener limit is reached
     */
    boolean subscribe(EventBroadcaster.Listener listener, EventFilter filter);

    /** Unsubscribes a listener. */
    void unsubscribe(EventBroadcaster.Listener listener);
}
