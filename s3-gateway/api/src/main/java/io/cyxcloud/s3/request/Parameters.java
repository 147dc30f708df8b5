package io.cyxcloud.s3.request;

import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Preconditions;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import org.jspecify.annotations.Nullable;

/** Parses the request parameters that several operations share. */
public final class Parameters {
    private Parameters() {}

    /** Parses a non-negative query parameter, capped at and defaulting to {@code max}. */
    public static int count(Query query, String name, int max) {
        String text = query.first(name);
        if (text == null || text.isEmpty()) {
            return max;
        }
        try {
            int value = Integer.parseInt(text);
            if (value >= 0) {
                return Math.min(value, max);
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw invalid(name, text, "Provided " + name + " not an integer or within integer range");
    }

    public static String text(Query query, String name) {
        String value = query.first(name);
        return value == null ? "" : value;
    }

    /** Returns whether keys in the response must be URL-encoded. */
    public static boolean urlEncoded(Query query) {
        String encoding = query.first("encoding-type");
        if (encoding != null && !encoding.equals("url")) {
            throw invalid(
                    "encoding-type", encoding, "Invalid Encoding Method specified in Request");
        }
        return encoding != null;
    }

    public static UploadId uploadId(Query query) {
        String text = text(query, "uploadId");
        try {
            return UploadId.parse(text);
        } catch (IllegalArgumentException e) {
            throw S3Error.NO_SUCH_UPLOAD.failure().with("UploadId", text);
        }
    }

    public static int partNumber(Query query) {
        String text = text(query, "partNumber");
        try {
            int number = Integer.parseInt(text);
            if (number >= 1 && number <= UploadPart.NUMBER_MAX) {
                return number;
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw invalid(
                "partNumber",
                text,
                "Part number must be an integer between 1 and 10000, inclusive");
    }

    /**
     * Parses a write's {@code If-None-Match} or {@code If-Match}, each with one ETag or {@code *}.
     */
    public static WriteCondition writeCondition(Headers headers) {
        String ifNoneMatch = headers.first("if-none-match");
        String ifMatch = headers.first("if-match");
        if (ifNoneMatch != null && ifMatch != null) {
            throw S3Error.INVALID_REQUEST.failure(
                    "If-Match and If-None-Match may not be used together");
        }
        if (ifNoneMatch != null) {
            requireOneEtag("If-None-Match", ifNoneMatch);
            // Some clients quote the asterisk. As an ETag, it would allow every overwrite.
            String etag = Preconditions.unquote(ifNoneMatch);
            return etag.equals("*")
                    ? new WriteCondition.IfAbsent()
                    : new WriteCondition.IfAbsent(etag);
        }
        return deleteCondition(ifMatch);
    }

    public static WriteCondition deleteCondition(@Nullable String ifMatch) {
        if (ifMatch == null) {
            return new WriteCondition.Always();
        }
        requireOneEtag("If-Match", ifMatch);
        // A weak tag keeps its prefix, so that it matches no object (RFC 9110, 13.1.1).
        return new WriteCondition.IfEtag(
                Preconditions.isWeak(ifMatch) ? ifMatch : Preconditions.unquote(ifMatch));
    }

    /** A list would be compared as one ETag, which never matches. */
    private static void requireOneEtag(String header, String condition) {
        if (condition.contains(",")) {
            throw S3Error.NOT_IMPLEMENTED
                    .failure("A conditional write accepts one ETag or *, not a list.")
                    .with("Header", header);
        }
    }

    public static S3Exception invalid(String name, String value, String message) {
        return S3Error.INVALID_ARGUMENT.failure(message).withArgument(name, value);
    }
}
