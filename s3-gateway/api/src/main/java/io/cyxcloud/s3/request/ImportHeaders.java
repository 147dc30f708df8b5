package io.cyxcloud.s3.request;

import io.cyxcloud.events.object.ReplicaOrigin;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.regex.Pattern;

/** Parses the headers with which a write keeps its time and ETag from another store. */
public final class ImportHeaders {
    /** The modification time, in ISO 8601. */
    public static final String TIME = "x-cyx-import-time";

    /**
     * The key's newest version: {@code none}, or a version id and, except for a marker, its ETag.
     */
    public static final String AFTER = "x-cyx-import-after";

    public static final String ETAG = "x-cyx-import-etag";

    /**
     * Instead of {@link #AFTER}, for a replica: the sequence and the version id of its original.
     */
    public static final String REPLICA = "x-cyx-import-replica";

    /** Tolerates the clock skew that signatures do. */
    private static final long FUTURE_MS_MAX = 15 * 60_000;

    private static final Pattern VALID_ETAG = Pattern.compile("[\\w.+/=-]{1,128}");

    private ImportHeaders() {}

    static boolean areGiven(Headers headers) {
        return headers.has(TIME) || headers.has(AFTER) || headers.has(ETAG) || headers.has(REPLICA);
    }

    /**
     * Returns the condition of an import, or else the request's ordinary condition.
     *
     * @throws S3Exception InvalidRequest or InvalidArgument
     */
    public static WriteCondition condition(S3Call call, WriteCondition ordinary) {
        Headers headers = call.headers();
        if (!areGiven(headers)) {
            return ordinary;
        }
        String name = headers.has(REPLICA) ? REPLICA : AFTER;
        String after = headers.first(name);
        String time = headers.first(TIME);
        if (after == null
                || (headers.has(REPLICA) && headers.has(AFTER))
                || time == null
                || !(ordinary instanceof WriteCondition.Always)
                || call.query().has("versionId")) {
            throw S3Error.INVALID_REQUEST.failure(
                    "An import needs %s and %s, and takes no other condition and no version id."
                            .formatted(TIME, name));
        }
        long timeMs = IsoTime.parse(time);
        if (timeMs < 0 || timeMs > call.backend().nowMs().getAsLong() + FUTURE_MS_MAX) {
            throw Parameters.invalid(TIME, time, "The time must be between 1970 and now.");
        }
        String etag = headers.first(ETAG);
        if (etag != null && !VALID_ETAG.matcher(etag).matches()) {
            throw Parameters.invalid(
                    ETAG, etag, "An ETag has 1 to 128 letters, digits or any of _.+/=-");
        }
        String[] parts = after.split(" ", 2);
        try {
            if (name.equals(REPLICA)) {
                return new WriteCondition.Imported(
                        null,
                        "",
                        etag,
                        new ReplicaOrigin(
                                Long.parseLong(parts[0]),
                                VersionName.parse(parts.length == 1 ? "" : parts[1]),
                                false));
            }
            return new WriteCondition.Imported(
                    after.equals("none") ? null : VersionName.parse(parts[0]),
                    parts.length == 1 ? "" : parts[1],
                    etag);
        } catch (IllegalArgumentException e) {
            throw Parameters.invalid(
                    name,
                    after,
                    name.equals(REPLICA)
                            ? "Expected a sequence and a version id."
                            : "Expected none, or a version id and its ETag.");
        }
    }

    /**
     * Rejects an import that may be a purged version, before any of it reaches the log or a disk.
     * The partition repeats the check after the append, and then makes the purge pending again.
     * That is also due for a multipart upload that began before the purge, so its completion is
     * left to the partition.
     */
    public static void requireNotPurged(S3Call call) {
        if (call.headers().has(TIME)
                && WriteCondition.Imported.mayBePurged(
                        modifiedMs(call),
                        call.backend().metadata().purgedMs(call.bucket(), call.key()))) {
            throw S3Error.INVALID_ARGUMENT.failure(WriteCondition.Imported.PURGED);
        }
    }

    /** Returns the time of a write whose {@link #condition} is valid, in Unix ms. */
    public static long modifiedMs(S3Call call) {
        String time = call.headers().first(TIME);
        return time == null ? call.backend().nowMs().getAsLong() : IsoTime.parse(time);
    }
}
