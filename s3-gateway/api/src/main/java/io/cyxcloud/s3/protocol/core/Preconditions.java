package io.cyxcloud.s3.protocol.core;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Evaluates conditional requests (RFC 9110, 13) with S3's precedence rules. */
public final class Preconditions {
    /** The result of evaluating the conditions: the first that does not hold, if any. */
    public enum Outcome {
        PROCEED(""),
        IF_MATCH("If-Match"),
        IF_UNMODIFIED_SINCE("If-Unmodified-Since"),
        IF_NONE_MATCH("If-None-Match"),
        IF_MODIFIED_SINCE("If-Modified-Since");

        private final String header;

        Outcome(String header) {
            this.header = header;
        }

        /** Returns whether a GET or HEAD responds with 304 instead of 412. */
        public boolean isNotModified() {
            return this == IF_NONE_MATCH || this == IF_MODIFIED_SINCE;
        }

        /**
         * Returns the PreconditionFailed error that names the condition.
         *
         * @param prefix as for {@link Preconditions#evaluate}
         */
        public S3Exception failure(String prefix) {
            return S3Error.PRECONDITION_FAILED.failure().with("Condition", prefix + header);
        }
    }

    /** One member of a list of entity tags. As in S3, the quotes are optional. */
    private static final Pattern TAG = Pattern.compile("(?:W/)?\"[^\"]*\"|[^\\s,]+");

    private Preconditions() {}

    /**
     * Evaluates If-Match, If-Unmodified-Since, If-None-Match and If-Modified-Since. A header
     * without a value or with an invalid date is ignored.
     *
     * @param prefix prefix of each header name: empty or {@code x-amz-copy-source-}
     * @param etag the object's ETag, without quotes
     * @param nowMs the current time; an If-Modified-Since date after it is ignored
     */
    public static Outcome evaluate(
            Headers headers, String prefix, String etag, long modifiedMs, long nowMs) {
        long modifiedSeconds = Math.floorDiv(modifiedMs, 1000L);
        String ifMatch = headers.first(prefix + "if-match");
        if (ifMatch != null && !ifMatch.isEmpty()) {
            if (tags(ifMatch).noneMatch(tag -> !isWeak(tag) && matches(tag, etag))) {
                return Outcome.IF_MATCH;
            }
        } else {
            Long unmodifiedSince = date(headers.first(prefix + "if-unmodified-since"));
            if (unmodifiedSince != null && modifiedSeconds > unmodifiedSince / 1000) {
                return Outcome.IF_UNMODIFIED_SINCE;
            }
        }
        String ifNoneMatch = headers.first(prefix + "if-none-match");
        if (ifNoneMatch != null && !ifNoneMatch.isEmpty()) {
            return tags(ifNoneMatch).anyMatch(tag -> matches(tag, etag))
                    ? Outcome.IF_NONE_MATCH
                    : Outcome.PROCEED;
        }
        Long modifiedSince = date(headers.first(prefix + "if-modified-since"));
        boolean unchanged =
                modifiedSince != null
                        && modifiedSince <= nowMs
                        && modifiedSeconds <= modifiedSince / 1000;
        return unchanged ? Outcome.IF_MODIFIED_SINCE : Outcome.PROCEED;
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
                ? !isWeak(validator) && unquote(validator).equals(etag)
                : Math.floorDiv(dateMs, 1000L) == Math.floorDiv(modifiedMs, 1000L);
    }

    private static Stream<String> tags(String list) {
        return TAG.matcher(list).results().map(MatchResult::group);
    }

    private static boolean matches(String tag, String etag) {
        return tag.equals("*") || unquote(tag).equals(etag);
    }

    /** Returns whether an entity tag is weak. If-Match and If-Range match only strong ones. */
    public static boolean isWeak(String tag) {
        return tag.startsWith("W/");
    }

    /** Strips white space, the weak prefix and quotes from an entity tag. */
    public static String unquote(String tag) {
        String bare = tag.strip();
        bare = isWeak(bare) ? bare.substring(2) : bare;
        return bare.length() >= 2 && bare.startsWith("\"") && bare.endsWith("\"")
                ? bare.substring(1, bare.length() - 1)
                : bare;
    }

    private static @Nullable Long date(@Nullable String text) {
        return text == null ? null : HttpDate.parse(text);
    }
}
