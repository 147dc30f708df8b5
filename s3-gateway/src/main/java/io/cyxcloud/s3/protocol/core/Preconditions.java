package io.cyxcloud.s3.protocol.core;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Evaluates conditional requests (RFC 9110, 13) with S3's precedence rules. */
public final class Preconditions {
    /** The result of evaluating the conditions. */
    public enum Outcome {
        PROCEED,
        NOT_MODIFIED,
        FAILED
    }

    private Preconditions() {}

    /**
     * Evaluates If-Match, If-Unmodified-Since, If-None-Match and If-Modified-Since.
     *
     * @param prefix prefix of each header name: empty or {@code x-amz-copy-source-}
     * @param etag the object's ETag, without quotes
     * @param nowMs the current time; an If-Modified-Since date after it is ignored
     */
    public static Outcome evaluate(
            Headers headers, String prefix, String etag, long modifiedMs, long nowMs) {
        long modifiedSeconds = Math.floorDiv(modifiedMs, 1000L);
        String ifMatch = headers.first(prefix + "if-match");
        if (ifMatch != null) {
            if (!matches(ifMatch, etag)) {
                return Outcome.FAILED;
            }
        } else {
            Long unmodifiedSince = date(headers.first(prefix + "if-unmodified-since"));
            if (unmodifiedSince != null && modifiedSeconds > unmodifiedSince / 1000) {
                return Outcome.FAILED;
            }
        }
        String ifNoneMatch = headers.first(prefix + "if-none-match");
        if (ifNoneMatch != null) {
            return matches(ifNoneMatch, etag) ? Outcome.NOT_MODIFIED : Outcome.PROCEED;
        }
        Long modifiedSince = date(headers.first(prefix + "if-modified-since"));
        boolean unchanged =
                modifiedSince != null
                        && modifiedSince <= nowMs
                        && modifiedSeconds <= modifiedSince / 1000;
        return unchanged ? Outcome.NOT_MODIFIED : Outcome.PROCEED;
    }

    /**
     * Evaluates If-Range (RFC 9110, 13.1.5). The Range header applies if there is no If-Range, or
     * if its value is this ETag (strong comparison) or exactly this Last-Modified.
     *
     * @param etag the object's ETag, without quotes
     * @param modifiedMs Unix ms
     */
    public static boolean rangeApplies(Headers headers, String etag, long modifiedMs) {
        String validator = headers.first("if-range");
        if (validator == null) {
            return true;
        }
        Long dateMs = HttpDate.parse(validator);
        return dateMs == null
                ? !validator.startsWith("W/") && unquote(validator).equals(etag)
                : Math.floorDiv(dateMs, 1000L) == Math.floorDiv(modifiedMs, 1000L);
    }

    /** Returns whether a list of entity tags contains this one or is {@code *}. */
    public static boolean matches(String list, String etag) {
        return list.equals("*")
                || Arrays.stream(list.split(",", -1)).anyMatch(tag -> unquote(tag).equals(etag));
    }

    /** Strips white space, the weak prefix and quotes from an entity tag. */
    public static String unquote(String tag) {
        String bare = tag.strip();
        bare = bare.startsWith("W/") ? bare.substring(2) : bare;
        return bare.length() >= 2 && bare.startsWith("\"") && bare.endsWith("\"")
                ? bare.substring(1, bare.length() - 1)
                : bare;
    }

    private static @Nullable Long date(@Nullable String text) {
        return text == null ? null : HttpDate.parse(text);
    }
}
