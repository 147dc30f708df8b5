package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.s3.listing.core.ContinuationToken;
import io.cyxcloud.s3.protocol.core.Query;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The form parameters of an IAM or STS request. */
record IamForm(Query parameters) {
    private static final Set<String> COMMON_PARAMETERS = Set.of("Action", "Version");
    private static final int ITEMS_DEFAULT = 100;
    private static final int ITEMS_MAX = 1_000;
    private static final Pattern MEMBER_NUMBER = Pattern.compile("\\.member\\.[0-9]{1,3}");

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
            String unnumbered = MEMBER_NUMBER.matcher(name).replaceFirst(".member.N");
            boolean emptyList =
                    parameter.value().isEmpty()
                            && names.stream()
                                    .anyMatch(known -> known.startsWith(name + ".member."));
            if (!COMMON_PARAMETERS.contains(name)
                    && !emptyList
                    && (name.contains(".member.N") || !names.contains(unnumbered))) {
                throw IamError.INVALID_INPUT.failure("Parameter " + name + " is not supported.");
            }
        }
    }

    /** Returns the values of the parameters {@code LIST.member.N}. */
    List<String> list(String name) {
        return parameters.parameters().stream()
                .filter(parameter -> parameter.name().startsWith(name + ".member."))
                .map(Query.Parameter::value)
                .toList();
    }

    /** Returns the tags in the parameters {@code Tags.member.N.Key} and {@code .Value}. */
    Map<String, String> tags() {
        Map<String, String> tags = new HashMap<>();
        for (Query.Parameter key : parameters.parameters()) {
            if (key.name().startsWith("Tags.member.") && key.name().endsWith(".Key")) {
                String value = first(key.name().replace(".Key", ".Value"));
                if (value == null || tags.put(key.value(), value) != null) {
                    throw IamError.INVALID_INPUT.failure("Each tag needs a value and its own key.");
                }
            }
        }
        if (list("Tags").size() != 2 * tags.size()) {
            throw IamError.INVALID_INPUT.failure("Each tag needs one key and one value.");
        }
        return tags;
    }

    /** Returns the items whose path starts with the PathPrefix parameter, if there is one. */
    <T> List<T> underPath(List<T> all, Function<T, EntityLabels> labels) {
        String prefix = Objects.requireNonNullElse(first("PathPrefix"), "/");
        return all.stream().filter(item -> labels.apply(item).path().startsWith(prefix)).toList();
    }

    /**
     * Returns the requested page.
     *
     * @param all all items, sorted by name
     */
    <T> Page<T> page(List<T> all, Function<T, String> name) {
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
