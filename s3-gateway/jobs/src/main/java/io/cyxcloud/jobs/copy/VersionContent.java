package io.cyxcloud.jobs.copy;

import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.ResponseStream;
import io.cyxcloud.s3.protocol.core.Headers;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The content of a version that is copied. If one request transfers it, that GET can also replace a
 * HEAD. Blocking; only {@link #open} of a version with parts is thread-safe.
 */
final class VersionContent implements AutoCloseable {
    private final RemoteBucket bucket;
    private final ListedKeyVersion version;
    private @Nullable ResponseStream unread;
    private @Nullable Headers headers;

    VersionContent(RemoteBucket bucket, ListedKeyVersion version) {
        this.bucket = bucket;
        this.version = version;
    }

    ListedKeyVersion version() {
        return version;
    }

    /** Returns whether one request transfers the content. */
    boolean isWhole() {
        return !version.etag().contains("-") && version.sizeBytes() <= ContentPart.SIZE_BYTES_MAX;
    }

    /**
     * Returns the headers of content that {@link #isWhole}, and keeps the body for {@link #open}.
     */
    Headers headers() throws IOException {
        try {
            if (headers == null) {
                unread =
                        new ContentPart(0, 0, version.sizeBytes(), Map.of())
                                .open(bucket, version, VersionReader.WITH_CHECKSUMS);
                headers = unread.headers();
            }
            return headers;
        } catch (RejectedRequestException e) {
            throw VersionReader.explained(e);
        }
    }

    /** Opens a part, which the caller must close. */
    ResponseStream open(ContentPart part) throws IOException {
        ResponseStream body = unread;
        if (body == null || part.sizeBytes() != version.sizeBytes()) {
            return part.open(bucket, version);
        }
        unread = null;
        return body;
    }

    @Override
    public void close() {
        if (unread != null) {
            unread.close();
        }
    }
}
