package io.cyxcloud.s3.policy.core;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A resource or condition value that may contain policy variables: {@code ${key}}, {@code ${key,
 * 'default'}}, and the escapes {@code ${*}}, {@code ${?}} and {@code ${$}}. Substituted text is
 * never a wildcard. {@code ${byte}} is not in AWS: it is a {@code ?}, and makes each {@code ?} of
 * the text match one byte of UTF-8, as in MinIO. Immutable.
 */
final class Template {
    private static final Pattern VARIABLE =
            Pattern.compile("\\$\\{\\s*+([^,{}]++)(?:,\\s*'([^']*+)'\\s*)?}");
    private static final List<String> ESCAPES = List.of("*", "?", "$");

    /** Limits the text after substitution, because matching takes O(pattern * value) time. */
    private static final int EXPANDED_CHARS_MAX = 4_096;

    private sealed interface Part {}

    private record Text(String text, boolean literal, boolean bytewise) implements Part {
        Text(String text, boolean literal) {
            this(text, literal, false);
        }
    }

    private record Variable(ConditionKey key, String tag, @Nullable String byDefault)
            implements Part {}

    private final List<Part> parts;
    private final Glob widest;
    private final boolean fixed;

    private Template(List<Part> parts) {
        this.parts = List.copyOf(parts);
        this.fixed = parts.stream().noneMatch(Variable.class::isInstance);
        this.widest =
                join(
                        parts.stream()
                                .map(part ->
                                        part instanceof Text text ? text : new Text("*", false))
                                .toList());
    }

    /** Returns a template in which {@code $} has no special meaning. */
    static Template plain(String text) {
        return new Template(List.of(new Text(text, false)));
    }

    /**
     * Parses text with variables.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedPolicy
     */
    static Template parse(String text) {
        List<Part> parts = new ArrayList<>();
        Matcher variable = VARIABLE.matcher(text);
        int done = 0;
        for (int start = text.indexOf("${"); start >= 0; start = text.indexOf("${", done)) {
            if (!variable.region(start, text.length()).lookingAt()) {
                throw PolicyJson.malformed("Policy has an invalid variable: " + text);
            }
            parts.add(new Text(text.substring(done, start), false));
            parts.add(variable(variable.group(1).strip(), variable.group(2)));
            done = variable.end();
        }
        parts.add(new Text(text.substring(done), false));
        return new Template(parts);
    }

    private static Part variable(String name, @Nullable String byDefault) {
        if (ESCAPES.contains(name) && byDefault == null) {
            return new Text(name, true);
        }
        if (name.equals("byte") && byDefault == null) {
            return new Text("?", false, true);
        }
        ConditionKey key = ConditionKey.of(name);
        if (key == null || key.isMultivalued()) {
            throw PolicyJson.malformed(
                    "A policy variable must be a condition key with a single value: " + name);
        }
        return new Variable(key, key.tag(name), byDefault);
    }

    /** Returns whether the value is the same for all requests. */
    boolean isFixed() {
        return fixed;
    }

    /** Returns the pattern with {@code *} for each variable. If there are none, it is exact. */
    Glob widest() {
        return widest;
    }

    /**
     * Substitutes the request's values and tests the result. As in AWS, a template with a variable
     * that has neither a value nor a default matches nothing.
     */
    Match test(ConditionValues values, Function<Glob, Match> test) {
        if (fixed) {
            return test.apply(widest);
        }
        List<Text> texts = new ArrayList<>();
        int length = 0;
        for (Part part : parts) {
            Text text =
                    switch (part) {
                        case Text known -> known;
                        case Variable variable -> substitute(variable, values);
                    };
            if (text == null) {
                return withoutValue(((Variable) part).key(), values);
            }
            length += text.text().length();
            if (length > EXPANDED_CHARS_MAX) {
                return Match.UNKNOWN;
            }
            texts.add(text);
        }
        return test.apply(join(texts));
    }

    private static @Nullable Text substitute(Variable variable, ConditionValues values) {
        if (withoutValue(variable.key(), values) != Match.NO) {
            return null;
        }
        String value = values.find(variable.key(), variable.tag());
        String text = value == null ? variable.byDefault() : value;
        return text == null ? null : new Text(text, true);
    }

    private static Match withoutValue(ConditionKey key, ConditionValues values) {
        if (values.isEvaluatedElsewhere(key)) {
            return Match.DEFERRED;
        }
        return values.isUnknown(key) ? Match.UNKNOWN : Match.NO;
    }

    private static Glob join(List<Text> texts) {
        StringBuilder pattern = new StringBuilder();
        BitSet literals = new BitSet(0);
        for (Text text : texts) {
            if (text.literal()) {
                literals.set(pattern.length(), pattern.length() + text.text().length());
            }
            pattern.append(text.text());
        }
        Glob glob = new Glob(pattern.toString(), literals);
        return texts.stream().anyMatch(Text::bytewise) ? glob.bytewise() : glob;
    }
}
