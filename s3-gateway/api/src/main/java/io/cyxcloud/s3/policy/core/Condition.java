package io.cyxcloud.s3.policy.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One key of a condition block. A value of the request satisfies it if any expected value matches
 * or, for a negated operator, if none does.
 *
 * @param ifExists whether a request without the key matches
 * @param tag the tag key or issuer of a parameterized key, otherwise empty
 */
record Condition(
        Quantifier quantifier,
        ConditionOperator operator,
        boolean ifExists,
        ConditionKey key,
        String tag,
        List<Expected> expected) {
    /** How many of the request's values must satisfy the condition. */
    enum Quantifier {
        /** Any value or, for a negated operator, all values. */
        NONE,
        FOR_ANY_VALUE,
        /** All values, which is true of a request that has none. */
        FOR_ALL_VALUES
    }

    /** A value in the policy. It is compiled once if it has no variables. */
    record Expected(Template template, ConditionOperator.@Nullable ValueTest compiled) {}

    /**
     * Limits the length of a request value, because wildcard matching takes O(pattern * value)
     * time.
     */
    private static final int VALUE_CHARS_MAX = 2048;

    Condition {
        expected = List.copyOf(expected);
    }

    Match matches(ConditionValues values) {
        if (values.isEvaluatedElsewhere(key)) {
            return Match.DEFERRED;
        }
        if (values.isUnknown(key)) {
            return Match.UNKNOWN;
        }
        List<String> actual = values.findAll(key, tag);
        if (operator == ConditionOperator.NULL) {
            return satisfies(Boolean.toString(actual.isEmpty()), values);
        }
        if (actual.isEmpty() && ifExists) {
            return Match.YES;
        }
        boolean all =
                quantifier == Quantifier.NONE
                        ? operator.negated()
                        : quantifier == Quantifier.FOR_ALL_VALUES;
        return Match.any(actual, value -> satisfies(value, values).negatedIf(all)).negatedIf(all);
    }

    private Match satisfies(String actual, ConditionValues values) {
        return actual.length() > VALUE_CHARS_MAX
                ? Match.UNKNOWN
                : Match.any(expected, one -> compare(one, actual, values))
                        .negatedIf(operator.negated());
    }

    private Match compare(Expected one, String actual, ConditionValues values) {
        if (one.compiled() != null) {
            return one.compiled().matches(actual);
        }
        return one.template()
                .test(
                        values,
                        pattern -> {
                            ConditionOperator.ValueTest test = operator.test(pattern);
                            return test == null ? Match.UNKNOWN : test.matches(actual);
                        });
    }

    /**
     * Returns whether the condition makes a statement non-public by AWS's definition: it requires a
     * fixed value of a key that the caller cannot choose.
     */
    boolean restrictsPrincipals() {
        return !ifExists
                && quantifier != Quantifier.FOR_ALL_VALUES
                && expected.stream()
                        .map(Expected::template)
                        .allMatch(value -> value.isFixed() && restricts(value.widest()));
    }

    private boolean restricts(Glob value) {
        boolean identifies =
                key.isIdentity() && !value.pattern().equalsIgnoreCase(Requester.ANONYMOUS_ID);
        return switch (operator) {
            case IP_ADDRESS -> key == ConditionKey.SOURCE_IP && isNarrowRange(value.pattern());
            case STRING_EQUALS, STRING_EQUALS_IGNORE_CASE -> identifies;
            case STRING_LIKE, ARN_EQUALS, ARN_LIKE -> identifies && !value.hasWildcard();
            default -> false;
        };
    }

    private static boolean isNarrowRange(String range) {
        AddressRange parsed = AddressRange.parse(range);
        return parsed != null && parsed.isNarrow();
    }
}
