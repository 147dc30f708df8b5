package io.cyxcloud.s3.logging.core;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.s3.logging.core.LoggingTarget.KeyFormat;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The server access log of one bucket.
 *
 * @param bucket the source bucket
 * @param owner the id of the source bucket's owner
 */
public record BucketLog(String bucket, String owner, LoggingTarget target) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd-HH-mm-ss-", Locale.ROOT);
    private static final DateTimeFormatter DATE_PATH =
            DateTimeFormatter.ofPattern("uuuu/MM/dd/", Locale.ROOT);

    /** Returns the log line of a request, including the line terminator. */
    public String line(AccessRecord request) {
        return AccessLogLine.format(request, owner);
    }

    /**
     * Returns the request's UTC date if log objects are partitioned by event time, otherwise null.
     */
    public @Nullable LocalDate day(AccessRecord request) {
        return target.format() == KeyFormat.BY_EVENT ? utc(request.atMs()).toLocalDate() : null;
    }

    /**
     * Returns the key of a log object.
     *
     * @param day the date of its requests if partitioned by event time, otherwise null
     * @param nowMs the current time in Unix ms
     * @param unique an alphanumeric suffix
     */
    public String key(String region, @Nullable LocalDate day, long nowMs, String unique) {
        LocalDateTime time = day == null ? utc(nowMs) : day.atStartOfDay();
        String partitionPath =
                target.format() == KeyFormat.SIMPLE
                        ? ""
                        : "%s/%s/%s/%s".formatted(owner, region, bucket, DATE_PATH.format(time));
        return target.prefix() + partitionPath + TIME.format(time) + unique;
    }

    private static LocalDateTime utc(long atMs) {
        return LocalDateTime.ofInstant(Instant.ofEpochMilli(atMs), ZoneOffset.UTC);
    }
}
