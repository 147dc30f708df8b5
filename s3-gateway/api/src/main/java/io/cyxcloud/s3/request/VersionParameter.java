package io.cyxcloud.s3.request;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.query.Expiry;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.protocol.core.HttpDate;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Parses a request's version id, looks up that version, and builds the version response headers.
 */
public final class VersionParameter {
    static final String HEADER = "x-amz-version-id";
    public static final String MARKER_HEADER = "x-amz-delete-marker";

    /** Carries the purge time if an as-of read targets data that has since been purged. */
    static final String PURGED_HEADER = "x-cyx-purged";

    private VersionParameter() {}

    /** Returns the versionId parameter, or null for the current version. */
    public static @Nullable VersionName of(Query query) {
        String text = query.first("versionId");
        return text == null ? null : ObjectNames.version(text);
    }

    /**
     * Looks up a version of an object, or the current one if the version is null.
     *
     * @throws S3Exception NoSuchKey, NoSuchVersion, or MethodNotAllowed for a delete marker
     */
    public static Found find(
            S3Call call, BucketId bucket, String key, @Nullable VersionName version) {
        return toFound(key, version, call.backend().metadata().find(bucket, key, version));
    }

    /**
     * Looks up the version that was current at a time in Unix ms.
     *
     * @throws S3Exception NoSuchKey
     */
    public static Found findAsOf(S3Call call, BucketId bucket, String key, long timeMs) {
        FoundVersion found = call.backend().metadata().findAsOf(bucket, key, timeMs);
        if (found.purgedMs() > 0) {
            String purgedAt = IsoTime.format(found.purgedMs());
            throw S3Error.NO_SUCH_KEY
                    .failure(
                            "The specified key does not exist as of that time. Its data was purged"
                                    + " at "
                                    + purgedAt)
                    .with("Key", key)
                    .withHeaders(Map.of(PURGED_HEADER, purgedAt));
        }
        return toFound(key, null, found);
    }

    /** Returns the object of a lookup, or throws as {@link #find} does. */
    public static Found toFound(String key, @Nullable VersionName version, FoundVersion found) {
        ObjectRow row = found.row();
        if (row != null) {
            return new Found(
                    row,
                    found.versioned() ? row.name() : null,
                    found.expiry(),
                    found.latestTags(),
                    found.copyLease());
        }
        MarkerRow marker = found.marker();
        if (marker != null) {
            throw deleteMarkerError(key, version, marker);
        }
        throw version == null
                ? S3Error.NO_SUCH_KEY
                        .failure()
                        .with("Key", key)
                        .withHeaders(Map.of(MARKER_HEADER, "false"))
                : S3Error.NO_SUCH_VERSION
                        .failure()
                        .with("Key", key)
                        .with("VersionId", version.text());
    }

    /**
     * The result of an object lookup.
     *
     * @param name the version id; null if the bucket was never versioned
     * @param expiry when a lifecycle rule expires the object; null if none does or the version is
     *     noncurrent
     * @param latestTags further tag sets that an as-of read must be authorized with
     * @param copyLease when a copy can share its streams; null if it cannot
     */
    public record Found(
            ObjectRow row,
            @Nullable VersionName name,
            @Nullable Expiry expiry,
            List<Map<String, String>> latestTags,
            @Nullable CopyLease copyLease) {
        /** Returns the version id header, if any. */
        public Map<String, String> header() {
            return VersionParameter.header(name);
        }
    }

    public static Map<String, String> header(@Nullable VersionName name) {
        return name == null ? Map.of() : Map.of(HEADER, name.text());
    }

    /** Returns the version id header for a write. As in S3, it is omitted for the null version. */
    public static Map<String, String> headerForWrite(@Nullable VersionName name) {
        return name instanceof VersionName.NullVersion ? Map.of() : header(name);
    }

    private static S3Exception deleteMarkerError(
            String key, @Nullable VersionName version, MarkerRow marker) {
        Map<String, String> headers = new TreeMap<>();
        headers.put(MARKER_HEADER, "true");
        headers.put(HEADER, marker.name().text());
        if (version == null) {
            return S3Error.NO_SUCH_KEY.failure().with("Key", key).withHeaders(headers);
        }
        headers.put("Last-Modified", HttpDate.format(marker.modifiedMs()));
        return isDeleteMarker().withHeaders(headers);
    }

    /** Returns the error for any request but DELETE that names a delete marker. */
    public static S3Exception isDeleteMarker() {
        return S3Error.METHOD_NOT_ALLOWED
                .failure()
                .with("ResourceType", "DeleteMarker")
                .withHeaders(Map.of("Allow", "DELETE", MARKER_HEADER, "true"));
    }
}
