package io.cyxcloud.jobs.migration;

import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.s3.protocol.core.Headers;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Looks up keys at a source that rejects some of S3's names, as MinIO does {@code a//b}. Such a key
 * cannot exist there, so it counts as absent. Blocking and thread-safe.
 */
record SourceKeys(RemoteBucket source) {
    private static final Set<String> INVALID_NAMES =
            Set.of(
                    "XMinioInvalidObjectName",
                    "XMinioInvalidResourceName",
                    "InvalidObjectName",
                    "InvalidURI",
                    "KeyTooLongError");

    private static final Pattern DOT_SEGMENT =
            Pattern.compile("(?U)(?<![^/\\\\])\\s*\\.\\.?\\s*(?![^/\\\\])");

    /**
     * Returns a key up to its first {@code .} or {@code ..} segment. MinIO rejects those even in
     * the position of a listing.
     */
    static String beforeDotSegment(String key) {
        Matcher segment = DOT_SEGMENT.matcher(key);
        return segment.find() ? key.substring(0, segment.start()) : key;
    }

    /** Returns whether a request failed because of its key or prefix. */
    static boolean isInvalidName(IOException failure) {
        return failure instanceof RejectedRequestException rejected
                && INVALID_NAMES.contains(rejected.code());
    }

    /** Returns the headers of a key's current version, or null if it has none. */
    @Nullable Headers head(String key) throws IOException {
        try {
            return source.head(key);
        } catch (RejectedRequestException e) {
            // An object with SSE-C gets the same status, and only a GET has an error code.
            if (e.status() == 400 && rejectsName(key)) {
                return null;
            }
            throw e;
        }
    }

    List<ListedKeyVersion> versionsOf(String key) throws IOException {
        try {
            return source.versionsOf(key);
        } catch (IOException e) {
            if (isInvalidName(e)) {
                return List.of();
            }
            throw e;
        }
    }

    private boolean rejectsName(String key) throws IOException {
        try {
            source.client().open(source.request("GET", key)).close();
            return false;
        } catch (IOException e) {
            if (isInvalidName(e)) {
                return true;
            }
            throw e;
        }
    }
}
