package io.cyxcloud.s3.policy.core;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One key of a condition block. It matches if any expected value matches or, for a negated
 * operator, if none does.
 *
 * @param ifExists whether a request without the key matches; negated operators always match such a
 *     request
 */
record Condition(
        ConditionOperator operator,
        boolean ifExists,
        ConditionKey key,
        String tag,
        List<String> expected,
        List<ConditionOperator.ValueTest> tests) {
    /**
     * Limits the length of a request value, because wildcard matching takes O(pattern * value)
     * time.
     */
    private static final int VALUE_CHARS_MAX = 2048;

    Condition {
        expected = List.copyOf(expected);
        tests = List.copyOf(tests);
    }

    /**
     * Evaluates the condition.
     *
     * @param fallback the result if the request's value is unknown or cannot be compared
     */
    boolean matches(ConditionValues values, boolean fallback) {
        if (values.isEvaluatedElsewhere(key)) {
            return !fallback;
        }
        if (values.isUnknown(key)) {
            return fallback;
        }
        String actual = values.find(key, tag);
        if (operator == ConditionOperator.NULL) {
            return anyMatches(Boolean.toString(actual == null), fallback);
        }
        if (actual == null) {
            return ifExists || operator.negated();
        }
        if (actual.length() > VALUE_CHARS_MAX) {
            return fallback;
        }
        return operator.negated() ? !anyMatches(actual, !fallback) : anyMatches(actual, fallback);
    }

    private boolean anyMatches(String actual, boolean fallback) {
        for (ConditionOperator.ValueTest test : tests) {
            @Nullable Boolean matches = test.matches(actual);
            if (Objects.requireNonNullElse(matches, fallback)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the condition makes a statement non-public by AWS's definition. */
    boolean restrictsPrincipals() {
        if (ifExists) {
            return false;
        }
        return switch (operator) {
            case IP_ADDRESS ->
                    key == ConditionKey.SOURCE_IP
                            && expected.stream().allMatch(Condition::isNarrowRange);
            case STRING_EQUALS, STRING_EQUALS_IGNORE_CASE -> key.isIdentity();
            case STRING_LIKE, ARN_EQUALS, ARN_LIKE ->
                    key.isIdentity()
                            && expected.stream().noneMatch(value -> new Glob(value).hasWildcard());
            case ARN_NOT_EQUALS,
                    ARN_NOT_LIKE,
                    BOOL,
                    DATE_EQUALS,
                    DATE_GREATER_THAN,
                    DATE_GREATER_THAN_EQUALS,
                    DATE_LESS_THAN,
                    DATE_LESS_THAN_EQUALS,
                    DATE_NOT_EQUALS,
                    NOT_IP_ADDRESS,
                    NULL,
                    NUMERIC_EQUALS,
                    NUMERIC_GREATER_THAN,
                    NUMERIC_GREATER_THAN_EQUALS,
                    NUMERIC_LESS_THAN,
                    NUMERIC_LESS_THAN_EQUALS,
                    NUMERIC_NOT_EQUALS,
                    STRING_NOT_EQUALS,
                    STRING_NOT_EQUALS_IGNORE_CASE,
                    STRING_NOT_LIKE ->
                    false;
        };
    }

    private static boolean isNarrowRange(String range) {
        AddressRange parsed = AddressRange.parse(range);
        return parsed != null && parsed.isNarrow();
    }
}
