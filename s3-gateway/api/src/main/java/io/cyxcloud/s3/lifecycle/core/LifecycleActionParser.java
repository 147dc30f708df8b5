package io.cyxcloud.s3.lifecycle.core;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleRule.AfterDays;
import io.cyxcloud.events.bucket.LifecycleRule.Expiration;
import io.cyxcloud.events.bucket.LifecycleRule.ExpiredDeleteMarkers;
import io.cyxcloud.events.bucket.LifecycleRule.OnDate;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlChildren;
import io.cyxcloud.s3.protocol.core.XmlElement;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Parses the actions of a lifecycle rule. */
final class LifecycleActionParser {
    private static final String EXPIRED_DELETE_MARKER = "ExpiredObjectDeleteMarker";

    private LifecycleActionParser() {}

    /** Parses an Expiration element, which must have exactly one of its three forms. */
    static @Nullable Expiration expiration(@Nullable XmlElement element, LifecycleFilter filter) {
        if (element == null) {
            return null;
        }
        if (element.children().size() != 1) {
            throw S3Error.MALFORMED_XML.failure();
        }
        XmlElement form = element.children().getFirst();
        return switch (form.name()) {
            case "Days" -> new AfterDays(days(element, "Days"));
            case "Date" -> new OnDate(midnightMs(form.text()));
            case EXPIRED_DELETE_MARKER -> {
                LifecycleFilterParser.requirePrefixOnly(filter, EXPIRED_DELETE_MARKER);
                yield new ExpiredDeleteMarkers(isTrue(form.text()));
            }
            default -> throw S3Error.MALFORMED_XML.failure();
        };
    }

    static int days(XmlElement action, String name) {
        long days = XmlChildren.number(action, name);
        if (days < 1 || days > Integer.MAX_VALUE) {
            throw S3Error.INVALID_ARGUMENT
                    .failure(
                            "'%s' for %s action must be a positive integer"
                                    .formatted(name, action.name()))
                    .with("ArgumentName", name)
                    .with("ArgumentValue", Long.toString(days));
        }
        return (int) days;
    }

    /** Returns how many noncurrent versions are retained regardless of age, or 0 if unspecified. */
    static int newerNoncurrent(XmlElement noncurrent, boolean legacyFormat) {
        String name = "NewerNoncurrentVersions";
        Long count = XmlChildren.numberIfAny(noncurrent, name);
        if (count == null) {
            return 0;
        }
        if (legacyFormat) {
            throw S3Error.INVALID_REQUEST.failure(
                    name + " element can only be used in Lifecycle V2.");
        }
        if (count < 1 || count > LifecycleRule.NEWER_NONCURRENT_MAX) {
            throw S3Error.INVALID_ARGUMENT
                    .failure(
                            "'%s' must be between 1 and %d"
                                    .formatted(name, LifecycleRule.NEWER_NONCURRENT_MAX))
                    .with("ArgumentName", name)
                    .with("ArgumentValue", count.toString());
        }
        return count.intValue();
    }

    /** Parses a date, or an ISO 8601 time at midnight UTC, to Unix ms. */
    static long midnightMs(String text) {
        String date = text.strip();
        try {
            long atMs =
                    date.indexOf('T') < 0
                            ? LocalDate.parse(date).toEpochDay() * Lifecycle.DAY_MS
                            : OffsetDateTime.parse(date).toInstant().toEpochMilli();
            if (Math.floorMod(atMs, Lifecycle.DAY_MS) == 0) {
                return atMs;
            }
        } catch (DateTimeException | ArithmeticException e) {
            throw S3Error.MALFORMED_XML.failure();
        }
        throw S3Error.INVALID_ARGUMENT
                .failure("'Date' must be at midnight GMT")
                .with("ArgumentName", "Date")
                .with("ArgumentValue", date);
    }

    private static boolean isTrue(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw S3Error.MALFORMED_XML.failure();
        };
    }
}
