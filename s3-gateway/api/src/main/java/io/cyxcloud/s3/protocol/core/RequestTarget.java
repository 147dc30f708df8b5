package io.cyxcloud.s3.protocol.core;

import java.util.regex.Pattern;

/**
 * Sanitizes a request's path and query for logging, so that a logged request cannot be replayed and
 * the log holds nothing that a purge must remove.
 */
public final class RequestTarget {
    private static final int CHARS_MAX = 1_024;
    private static final String TRUNCATION_MARKER = "...[truncated]";
    private static final Pattern SECRETS =
            Pattern.compile(
                    "((?:X-Amz-Signature|X-Amz-Security-Token|Signature|-customer-key"
                            + "|[?&](?:WebIdentity(?:Access)?Token|Token|LDAPPassword|SAMLAssertion)"
                            + "|[?&]annotationName|[?&]annotation-prefix"
                            + "|[?&]x-amz-tagging|[?&]x-amz-meta-[^&=?]*+)=)[^&]*",
                    Pattern.CASE_INSENSITIVE);

    /** The token of a listing of annotations encodes a name. */
    private static final Pattern ANNOTATION_LISTING = Pattern.compile("[?&]annotation(?:[=&]|$)");

    private static final Pattern TOKEN = Pattern.compile("([?&]continuation-token=)[^&]*");

    private RequestTarget() {}

    /**
     * Redacts signatures, tokens, customer keys, tags, annotation names and the values of user
     * metadata, and truncates the result to 1,024 characters.
     */
    public static String sanitize(String target) {
        String redacted =
                target.indexOf('?') < 0 ? target : SECRETS.matcher(target).replaceAll("$1...");
        if (target.contains("continuation-token") && ANNOTATION_LISTING.matcher(target).find()) {
            redacted = TOKEN.matcher(redacted).replaceAll("$1...");
        }
        return truncate(redacted, CHARS_MAX);
    }

    /**
     * Truncates text to {@code charsMax} characters for the access log, and marks the truncation.
     */
    public static String truncate(String text, int charsMax) {
        return text.length() <= charsMax
                ? text
                : text.substring(0, charsMax - TRUNCATION_MARKER.length()) + TRUNCATION_MARKER;
    }
}
