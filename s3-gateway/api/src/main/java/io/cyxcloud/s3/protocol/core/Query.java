package io.cyxcloud.s3.protocol.core;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The parsed query string: decoded names and values in the order sent. Names are case-sensitive.
 */
public record Query(List<Parameter> parameters) {
    /** Requests with more parameters are rejected. */
    static final int PARAMETERS_MAX = 256;

    /** One parameter; without "=" the value is empty. */
    public record Parameter(String name, String value) {}

    public Query {
        parameters = List.copyOf(parameters);
    }

    /**
     * Parses a raw query string. Null or empty input has no parameters.
     *
     * @throws S3Exception InvalidURI
     */
    public static Query parse(@Nullable String raw) {
        List<Parameter> out = new ArrayList<>();
        if (raw != null) {
            int start = 0;
            while (start <= raw.length()) {
                int end = raw.indexOf('&', start);
                end = end < 0 ? raw.length() : end;
                if (end > start) {
                    out.add(parameter(raw.substring(start, end)));
                }
                start = end + 1;
            }
        }
        if (out.size() > PARAMETERS_MAX) {
            throw S3Error.INVALID_URI.failure();
        }
        return new Query(out);
    }

    private static Parameter parameter(String raw) {
        int eq = raw.indexOf('=');
        return eq < 0
                ? new Parameter(UriCodec.decodeQuery(raw), "")
                : new Parameter(
                        UriCodec.decodeQuery(raw.substring(0, eq)),
                        UriCodec.decodeQuery(raw.substring(eq + 1)));
    }

    /** Returns the parameter's first value, or null if it is absent. */
    public @Nullable String first(String name) {
        for (Parameter parameter : parameters) {
            if (parameter.name().equals(name)) {
                return parameter.value();
            }
        }
        return null;
    }

    public boolean has(String name) {
        return first(name) != null;
    }

    /** Returns SigV4's canonical query string for the parameters that the predicate accepts. */
    public String canonical(Predicate<String> nameKept) {
        return canonical(nameKept, true);
    }

    /**
     * Like {@link #canonical(Predicate)}, but can leave the values of one name in the order sent.
     */
    public String canonical(Predicate<String> nameKept, boolean sortsValues) {
        return parameters.stream()
                .filter(p -> nameKept.test(p.name()))
                .map(p -> new Parameter(UriCodec.encode(p.name()), UriCodec.encode(p.value())))
                .sorted(
                        Comparator.comparing(Parameter::name)
                                .thenComparing(p -> sortsValues ? p.value() : ""))
                .map(p -> p.name() + "=" + p.value())
                .collect(Collectors.joining("&"));
    }
}
