package io.cyxcloud.s3.request;

import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * Parses the timestamp of an as-of read from {@code x-cyx-as-of} or {@code ?asOf=}. The value is an
 * ISO 8601 time with a zone, Unix ms, or {@code PARTITION@OFFSET}, which means the time at which
 * that object command was appended to the log.
 */
public final class AsOf {
    static final String HEADER = "x-cyx-as-of";
    static final String PARAMETER = "asOf";

    /** Nine digits fit an int, and eighteen fit a long. */
    private static final Pattern POSITION = Pattern.compile("[0-9]{1,9}@[0-9]{1,18}");

    private AsOf() {}

    public static boolean isRequested(RequestHead head) {
        return head.headers().has(HEADER) || head.query().has(PARAMETER);
    }

    /**
     * Returns the requested time in Unix ms, or empty for a read of the current state.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception InvalidArgument if the value is malformed,
     *     in the future, or combined with a version id
     */
    public static OptionalLong of(S3Call call) {
        String header = call.headers().first(HEADER);
        String text = header == null ? call.query().first(PARAMETER) : header;
        if (text == null) {
            return OptionalLong.empty();
        }
        long timeMs = POSITION.matcher(text).matches() ? timeOf(text, call) : parse(text);
        if (timeMs > call.backend().nowMs().getAsLong()) {
            throw Parameters.invalid(HEADER, text, "The as-of time must not be in the future");
        }
        if (call.query().has("versionId")) {
            throw Parameters.invalid(
                    HEADER, text, "A version id and " + HEADER + " cannot be combined");
        }
        return OptionalLong.of(timeMs);
    }

    private static long timeOf(String position, S3Call call) {
        int at = position.indexOf('@');
        LogPosition command =
                new LogPosition(
                        Integer.parseInt(position.substring(0, at)),
                        Long.parseLong(position.substring(at + 1)));
        return call.backend()
                .metadata()
                .timeMs(command)
                .orElseThrow(() ->
                        Parameters.invalid(
                                HEADER,
                                position,
                                "There is no object command at this partition and offset"));
    }

    private static long parse(String text) {
        try {
            return text.chars().allMatch(Character::isDigit)
                    ? Long.parseLong(text)
                    : IsoTime.parse(text);
        } catch (NumberFormatException | S3Exception e) {
            throw Parameters.invalid(
                    HEADER,
                    text,
                    "Expected an ISO 8601 time, Unix milliseconds or PARTITION@OFFSET");
        }
    }
}
