package io.cyxcloud.s3.protocol.core;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that a Range header selects (RFC 9110, 14.1.2). As in S3, an unparsable header, another
 * unit or a list of ranges selects the entire object.
 */
public sealed interface ByteRange {
    /** The entire object (status 200). */
    record Full() implements ByteRange {}

    /** Bytes {@code first} to {@code last} inclusive, both within the object (status 206). */
    record Part(long first, long last) implements ByteRange {
        public Part {
            if (first < 0 || last < first) {
                throw new IllegalArgumentException(first + ".." + last);
            }
        }

        public long lengthBytes() {
            return last - first + 1;
        }
    }

    /** A range entirely outside the object (status 416). */
    record Unsatisfiable() implements ByteRange {}

    Pattern FORM =
            Pattern.compile("bytes\\s*=\\s*+(\\d*)\\s*-\\s*(\\d*)", Pattern.CASE_INSENSITIVE);

    /** Resolves the header against an object of the given size. */
    static ByteRange of(@Nullable String header, long sizeBytes) {
        Matcher form = FORM.matcher(header == null ? "" : header.strip());
        if (!form.matches()) {
            return new Full();
        }
        String from = form.group(1);
        String to = form.group(2);
        if (from.isEmpty()) {
            return to.isEmpty() ? new Full() : suffix(saturated(to), sizeBytes);
        }
        long first = saturated(from);
        long last = to.isEmpty() ? Long.MAX_VALUE : saturated(to);
        if (last < first) {
            return new Full();
        }
        return first >= sizeBytes
                ? new Unsatisfiable()
                : new Part(first, Math.min(last, sizeBytes - 1));
    }

    /** A suffix of an empty object is satisfiable, but Content-Range cannot express it. */
    private static ByteRange suffix(long count, long sizeBytes) {
        if (count == 0) {
            return new Unsatisfiable();
        }
        return sizeBytes == 0
                ? new Full()
                : new Part(Math.max(0, sizeBytes - count), sizeBytes - 1);
    }

    /** Parses the digits, saturating at {@link Long#MAX_VALUE}. */
    private static long saturated(String digits) {
        try {
            return Long.parseLong(digits);
        } catch (NumberFormatException e) {
            return Long.MAX_VALUE;
        }
    }
}
