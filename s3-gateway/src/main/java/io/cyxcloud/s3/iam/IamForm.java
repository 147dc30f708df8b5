package io.cyxcloud.s3.iam;

import io.cyxcloud.s3.listing.core.ContinuationToken;
import io.cyxcloud.s3.protocol.core.Query;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The form parameters of an IAM or STS request. */
record IamForm(Query parameters) {
    private static final Set<String> COMMON_PARAMETERS = Set.of("Action", "Version");
    private static final int ITEMS_DEFAULT = 100;
    private static final int ITEMS_MAX = 1_000;

    /**
     * One page of a listing.
     *
     * @param marker the start of the next page, or null if this is the last
     */
    record Page<T>(List<T> items, @Nullable String marker) {}

    String required(String name) {
        String value = parameters.first(name);
        if (value == null || value.isEmpty()) {
            throw IamError.VALIDATION_ERROR.failure(
                    "The request must contain the parameter " + name + ".");
        }
        return value;
    }

    /** Returns a parameter's value, or null if it is absent. */
    @Nullable String first(String name) {
        return parameters.first(name);
    }

    /**
     * Rejects unsupported parameters, because ignoring one would go against the client's intent.
     */
    void requireKnown(Set<String> names) {
        for (Query.Parameter parameter : parameters.parameters()) {
            String name = parameter.name();
            if (!COMMON_PARAMETERS.contains(name) && !names.contains(name)) {
                throw IamError.INVALID_INPUT.failure("Parameter " + name + " is not supported.");
            }
            if (name.equals("Path") && !parameter.value().equals("/")) {
                throw IamError.INVALID_INPUT.failure("The only path that is supported is /.");
            }
        }
    }

    /**
     * Returns the requested page.
     *
     * @param all all items, sorted by name
     */
    <T> Page<T> page(List<T> all, Function<T, String> name) {
        String prefix = parameters.first("PathPrefix");
        if (prefix != null && !prefix.equals("/")) {
            return new Page<>(List.of(), null); // every entity has the path /
        }
        String marker = parameters.first("Marker");
        String after = marker == null ? "" : ContinuationToken.decode(marker);
        int max = itemsMax();
        List<T> rest = all.stream().filter(item -> name.apply(item).compareTo(after) > 0).toList();
        return rest.size() <= max
                ? new Page<>(rest, null)
                : new Page<>(
                        rest.subList(0, max),
                        ContinuationToken.encode(name.apply(rest.get(max - 1))));
    }

    private int itemsMax() {
        String text = parameters.first("MaxItems");
        if (text == null) {
            return ITEMS_DEFAULT;
        }
        if (!text.matches("[0-9]{1,4}")
                || Integer.parseInt(text) < 1
                || Integer.parseInt(text) > ITEMS_MAX) {
            throw IamError.VALIDATION_ERROR.failure("MaxItems must be a number from 1 to 1000.");
        }
        return Integer.parseInt(text);
    }
}
