package io.cyxcloud.s3.operations.core;

import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.RequestHead;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a request that select an operation. Immutable.
 *
 * @param path {@code /} for the service, {@code /b} for a bucket, {@code /b/k} for an object
 * @param selectors required query parameters. An empty value marks a sub-resource, a value in
 *     braces matches any value, and any other value must match exactly
 * @param header a required header in lower case, or null
 */
public record Route(
        String method, String path, List<Query.Parameter> selectors, @Nullable String header) {
    public Route {
        selectors = List.copyOf(selectors);
    }

    /** Parses {@code METHOD PATH[?QUERY] [HEADER]}. */
    static Route parse(String text) {
        String[] words = text.split(" ", -1);
        String[] target = words[1].split("\\?", -1);
        return new Route(
                words[0],
                target[0],
                Query.parse(target.length > 1 ? target[1] : null).parameters(),
                words.length > 2 ? words[2] : null);
    }

    /** Returns whether the HTTP method is read-only. */
    public boolean isRead() {
        return method.equals("GET") || method.equals("HEAD");
    }

    /** Returns whether a request with this method and path has the required query and header. */
    boolean matches(RequestHead head) {
        for (Query.Parameter selector : selectors) {
            String value = head.query().first(selector.name());
            boolean literal = !selector.value().isEmpty() && !selector.value().startsWith("{");
            if (value == null || (literal && !value.equals(selector.value()))) {
                return false;
            }
        }
        return header == null
                || head.headers().has(header)
                || head.query().parameters().stream()
                        .anyMatch(parameter -> parameter.name().equalsIgnoreCase(header));
    }

    /** Of several matching routes, the one with the highest specificity is chosen. */
    int specificity() {
        return 2 * selectors.size() + (header == null ? 0 : 1);
    }
}
