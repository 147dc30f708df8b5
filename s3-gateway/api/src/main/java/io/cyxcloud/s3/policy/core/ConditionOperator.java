package io.cyxcloud.s3.policy.core;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The policy condition operators. A negated operator matches if its positive form matches none of
 * the values.
 */
enum ConditionOperator {
    ARN_EQUALS("ArnEquals", false),
    ARN_LIKE("ArnLike", false),
    ARN_NOT_EQUALS("ArnNotEquals", true),
    ARN_NOT_LIKE("ArnNotLike", true),
    BINARY_EQUALS("BinaryEquals", false),
    BOOL("Bool", false),
    DATE_EQUALS("DateEquals", false),
    DATE_GREATER_THAN("DateGreaterThan", false),
    DATE_GREATER_THAN_EQUALS("DateGreaterThanEquals", false),
    DATE_LESS_THAN("DateLessThan", false),
    DATE_LESS_THAN_EQUALS("DateLessThanEquals", false),
    DATE_NOT_EQUALS("DateNotEquals", true),
    IP_ADDRESS("IpAddress", false),
    NOT_IP_ADDRESS("NotIpAddress", true),
    /** Tests whether the key is present. It is the only operator that ignores the value. */
    NULL("Null", false),
    NUMERIC_EQUALS("NumericEquals", false),
    NUMERIC_GREATER_THAN("NumericGreaterThan", false),
    NUMERIC_GREATER_THAN_EQUALS("NumericGreaterThanEquals", false),
    NUMERIC_LESS_THAN("NumericLessThan", false),
    NUMERIC_LESS_THAN_EQUALS("NumericLessThanEquals", false),
    NUMERIC_NOT_EQUALS("NumericNotEquals", true),
    STRING_EQUALS("StringEquals", false),
    STRING_EQUALS_IGNORE_CASE("StringEqualsIgnoreCase", false),
    STRING_LIKE("StringLike", false),
    STRING_NOT_EQUALS("StringNotEquals", true),
    STRING_NOT_EQUALS_IGNORE_CASE("StringNotEqualsIgnoreCase", true),
    STRING_NOT_LIKE("StringNotLike", true);

    /** The maximum length of a number in a condition or request. */
    private static final int NUMBER_CHARS_MAX = 30;

    private static final int ARN_PARTS = 6;

    private final String text;
    private final boolean negated;

    /** A compiled comparison with one expected value. */
    interface ValueTest {
        /** Compares the request's value. The result is unknown if it has the wrong type. */
        Match matches(String actual);
    }

    ConditionOperator(String text, boolean negated) {
        this.text = text;
        this.negated = negated;
    }

    static @Nullable ConditionOperator of(String text) {
        for (ConditionOperator operator : values()) {
            if (operator.text.equalsIgnoreCase(text)) {
                return operator;
            }
        }
        return null;
    }

    boolean negated() {
        return negated;
    }

    /** Returns whether expected values may contain policy variables. */
    boolean acceptsVariables() {
        return this == BOOL || text.startsWith("String") || text.startsWith("Arn");
    }

    /** Compiles a test for a policy's expected value. Returns null if the value is malformed. */
    @Nullable ValueTest test(Glob pattern) {
        String expected = pattern.pattern();
        return switch (this) {
            case STRING_EQUALS, STRING_NOT_EQUALS -> actual -> Match.of(expected.equals(actual));
            case STRING_EQUALS_IGNORE_CASE, STRING_NOT_EQUALS_IGNORE_CASE ->
                    actual -> Match.of(expected.equalsIgnoreCase(actual));
            case STRING_LIKE, STRING_NOT_LIKE -> actual -> Match.of(pattern.matches(actual));
            case ARN_EQUALS, ARN_LIKE, ARN_NOT_EQUALS, ARN_NOT_LIKE -> arn(pattern);
            case BINARY_EQUALS -> binary(expected);
            case BOOL, NULL -> bool(expected);
            case IP_ADDRESS, NOT_IP_ADDRESS -> address(expected);
            case NUMERIC_EQUALS, NUMERIC_NOT_EQUALS -> number(expected, order -> order == 0);
            case NUMERIC_LESS_THAN -> number(expected, order -> order < 0);
            case NUMERIC_LESS_THAN_EQUALS -> number(expected, order -> order <= 0);
            case NUMERIC_GREATER_THAN -> number(expected, order -> order > 0);
            case NUMERIC_GREATER_THAN_EQUALS -> number(expected, order -> order >= 0);
            case DATE_EQUALS, DATE_NOT_EQUALS -> date(expected, order -> order == 0);
            case DATE_LESS_THAN -> date(expected, order -> order < 0);
            case DATE_LESS_THAN_EQUALS -> date(expected, order -> order <= 0);
            case DATE_GREATER_THAN -> date(expected, order -> order > 0);
            case DATE_GREATER_THAN_EQUALS -> date(expected, order -> order >= 0);
        };
    }

    private static @Nullable ValueTest bool(String expected) {
        String requested = expected.toLowerCase(Locale.ROOT);
        return requested.equals("true") || requested.equals("false")
                ? actual -> Match.of(requested.equalsIgnoreCase(actual))
                : null;
    }

    /** Each of an ARN's six parts is matched separately. A lone {@code *} matches any ARN. */
    private static @Nullable ValueTest arn(Glob expected) {
        String text = expected.pattern();
        if (text.equals("*") && expected.hasWildcard()) {
            return actual -> Match.of(actual.split(":", ARN_PARTS).length == ARN_PARTS);
        }
        List<Glob> requested = new ArrayList<>();
        int start = 0;
        for (String part : text.split(":", ARN_PARTS)) {
            requested.add(expected.region(start, start + part.length()));
            start += part.length() + 1;
        }
        return requested.size() < ARN_PARTS
                ? null
                : actual -> {
                    String[] parts = actual.split(":", ARN_PARTS);
                    boolean same = parts.length == ARN_PARTS;
                    for (int i = 0; same && i < ARN_PARTS; i++) {
                        same = requested.get(i).matches(parts[i]);
                    }
                    return Match.of(same);
                };
    }

    private static @Nullable ValueTest binary(String expected) {
        byte[] requested = base64(expected);
        return requested == null
                ? null
                : actual -> Match.of(Arrays.equals(requested, base64(actual)));
    }

    private static byte @Nullable [] base64(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static @Nullable ValueTest address(String expected) {
        AddressRange range = AddressRange.parse(expected);
        return range == null
                ? null
                : actual -> {
                    byte[] address = AddressRange.address(actual);
                    return address == null ? Match.UNKNOWN : Match.of(range.contains(address));
                };
    }

    private static @Nullable ValueTest number(String expected, IntPredicate order) {
        BigDecimal requested = number(expected);
        return requested == null ? null : actual -> compared(number(actual), requested, order);
    }

    private static @Nullable ValueTest date(String expected, IntPredicate order) {
        Instant requested = instant(expected);
        return requested == null ? null : actual -> compared(instant(actual), requested, order);
    }

    private static <T extends Comparable<T>> Match compared(
            @Nullable T actual, T requested, IntPredicate order) {
        return actual == null ? Match.UNKNOWN : Match.of(order.test(actual.compareTo(requested)));
    }

    private static @Nullable BigDecimal number(String text) {
        if (text.length() > NUMBER_CHARS_MAX || text.indexOf('e') >= 0 || text.indexOf('E') >= 0) {
            return null; // a large exponent could make the comparison arbitrarily slow
        }
        try {
            return new BigDecimal(text);
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /**
     * Parses a date, a time with an offset, or Unix seconds. Returns null if the text is invalid.
     */
    private static @Nullable Instant instant(String text) {
        try {
            if (!text.isEmpty()
                    && text.length() <= 12
                    && text.chars().allMatch(c -> c >= '0' && c <= '9')) {
                return Instant.ofEpochSecond(Long.parseLong(text));
            }
            return text.indexOf('T') < 0
                    ? LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant()
                    : OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeException e) {
            return null;
        }
    }
}
