package io.cyxcloud.s3.lock.core;

import io.cyxcloud.events.bucket.DefaultRetention;
import io.cyxcloud.events.value.EventHold;
import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.RetentionPeriod;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses and formats retention, legal hold and Object Lock settings in headers and XML documents.
 */
public final class LockParser {
    static final String MODE_HEADER = "x-amz-object-lock-mode";
    static final String UNTIL_HEADER = "x-amz-object-lock-retain-until-date";
    public static final String HOLD_HEADER = "x-amz-object-lock-legal-hold";
    static final String EVENT_HOLD_HEADER = "x-amz-object-lock-event-hold";
    private static final String DAYS_HEADER = EVENT_HOLD_HEADER + "-duration-days";
    private static final String YEARS_HEADER = EVENT_HOLD_HEADER + "-duration-years";
    private static final String BYPASS_HEADER = "x-amz-bypass-governance-retention";

    private LockParser() {}

    /** Returns whether a write's headers include any retention setting. */
    public static boolean requestsRetention(Headers headers) {
        return Stream.of(MODE_HEADER, UNTIL_HEADER, EVENT_HOLD_HEADER, DAYS_HEADER, YEARS_HEADER)
                .anyMatch(headers::has);
    }

    /**
     * Returns the retention that a write's headers request, or null.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception InvalidArgument, InvalidRequest
     */
    public static @Nullable Retention retention(Headers headers, long nowMs) {
        S3Error invalid = S3Error.INVALID_ARGUMENT;
        String days = headers.first(DAYS_HEADER);
        String years = headers.first(YEARS_HEADER);
        Retention retention =
                new RetentionFields(
                                headers.first(MODE_HEADER),
                                headers.first(UNTIL_HEADER),
                                headers.first(EVENT_HOLD_HEADER),
                                days == null && years == null
                                        ? null
                                        : RetentionFields.period(days, years, invalid, invalid),
                                invalid)
                        .parse(nowMs);
        if (retention != null && !retention.isActiveAt(nowMs)) {
            throw S3Error.INVALID_REQUEST.failure(
                    UNTIL_HEADER + " is required if the event hold of a new object is OFF.");
        }
        return retention;
    }

    /** Returns the response headers that describe a retention at the given time, Unix ms. */
    public static Map<String, String> headers(Retention retention, long nowMs) {
        Map<String, String> headers = new TreeMap<>();
        headers.put(MODE_HEADER, retention.mode().name());
        headers.put(UNTIL_HEADER, IsoTime.format(retention.untilMsAt(nowMs)));
        if (retention.eventHold() != EventHold.NONE) {
            headers.put(EVENT_HOLD_HEADER, retention.eventHold().name());
        }
        RetentionPeriod duration = retention.holdDuration();
        if (duration != null) {
            headers.put(
                    duration.days() > 0 ? DAYS_HEADER : YEARS_HEADER,
                    Integer.toString(Math.max(duration.days(), duration.years())));
        }
        return headers;
    }

    /** Returns whether a write's headers request a legal hold. */
    public static boolean legalHold(Headers headers) {
        String hold = headers.first(HOLD_HEADER);
        if (hold != null && !hold.equals("ON") && !hold.equals("OFF")) {
            throw S3Error.INVALID_ARGUMENT
                    .failure("Legal Hold must be either of 'ON' or 'OFF'")
                    .withArgument(HOLD_HEADER, hold);
        }
        return "ON".equals(hold);
    }

    public static boolean bypassesGovernance(Headers headers) {
        String bypass = headers.first(BYPASS_HEADER);
        return bypass != null && bypass.toLowerCase(Locale.ROOT).equals("true");
    }

    /**
     * Parses a Retention document. Returns null for an empty one, which removes the retention.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedXML, InvalidArgument,
     *     InvalidRequest
     */
    public static @Nullable Retention retention(byte[] document, long nowMs) {
        XmlElement retention = XmlElement.parse(document, "Retention");
        XmlElement duration = retention.child("EventHoldDuration");
        return new RetentionFields(
                        retention.childText("Mode"),
                        retention.childText("RetainUntilDate"),
                        retention.childText("EventHold"),
                        duration == null ? null : period(duration, S3Error.INVALID_ARGUMENT),
                        S3Error.MALFORMED_XML)
                .parse(nowMs);
    }

    /** Returns the Retention document that describes a retention at the given time, Unix ms. */
    public static String document(Retention retention, long nowMs) {
        XmlWriter xml =
                XmlWriter.document("Retention")
                        .text("Mode", retention.mode().name())
                        .text("RetainUntilDate", IsoTime.format(retention.untilMsAt(nowMs)));
        if (retention.eventHold() != EventHold.NONE) {
            xml.text("EventHold", retention.eventHold().name());
        }
        if (retention.holdDuration() != null) {
            write(xml.open("EventHoldDuration"), retention.holdDuration());
        }
        return xml.finish();
    }

    /**
     * Parses a LegalHold document.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedXML
     */
    public static boolean legalHold(byte[] document) {
        String status = XmlElement.parse(document, "LegalHold").childText("Status");
        if (status == null || !(status.equals("ON") || status.equals("OFF"))) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return status.equals("ON");
    }

    public static String legalHoldDocument(boolean hold) {
        return XmlWriter.document("LegalHold").text("Status", hold ? "ON" : "OFF").finish();
    }

    /**
     * Parses an ObjectLockConfiguration and returns its default retention, or null if it has none.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedXML, InvalidRetentionPeriod
     */
    public static @Nullable DefaultRetention configuration(byte[] document) {
        XmlElement configuration = XmlElement.parse(document, "ObjectLockConfiguration");
        if (!"Enabled".equals(configuration.childText("ObjectLockEnabled"))) {
            throw S3Error.MALFORMED_XML.failure();
        }
        XmlElement rule = configuration.child("Rule");
        if (rule == null) {
            return null;
        }
        XmlElement retention = rule.child("DefaultRetention");
        if (retention == null) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return defaultRetention(retention);
    }

    private static DefaultRetention defaultRetention(XmlElement retention) {
        String mode = retention.childText("Mode");
        if (mode == null) {
            throw S3Error.MALFORMED_XML.failure();
        }
        XmlElement hold = retention.child("DefaultEventHold");
        boolean onlyHold =
                hold != null && retention.child("Days") == null && retention.child("Years") == null;
        LockMode lockMode = RetentionFields.mode(mode, S3Error.MALFORMED_XML);
        RetentionPeriod fixed =
                onlyHold ? null : period(retention, S3Error.INVALID_RETENTION_PERIOD);
        return new DefaultRetention(
                lockMode,
                fixed == null ? 0 : fixed.days(),
                fixed == null ? 0 : fixed.years(),
                hold == null ? null : period(hold, S3Error.INVALID_RETENTION_PERIOD));
    }

    public static String configurationDocument(@Nullable DefaultRetention byDefault) {
        XmlWriter xml =
                XmlWriter.document("ObjectLockConfiguration").text("ObjectLockEnabled", "Enabled");
        if (byDefault != null) {
            xml.open("Rule").open("DefaultRetention").text("Mode", byDefault.mode().name());
            RetentionPeriod fixed = byDefault.period();
            if (fixed != null) {
                write(xml, fixed);
            }
            if (byDefault.eventHold() != null) {
                write(xml.open("DefaultEventHold"), byDefault.eventHold());
            }
        }
        return xml.finish();
    }

    private static RetentionPeriod period(XmlElement parent, S3Error outOfRange) {
        return RetentionFields.period(
                parent.childText("Days"),
                parent.childText("Years"),
                S3Error.MALFORMED_XML,
                outOfRange);
    }

    private static void write(XmlWriter xml, RetentionPeriod period) {
        xml.text(period.days() > 0 ? "Days" : "Years", Math.max(period.days(), period.years()));
    }
}
