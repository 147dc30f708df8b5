package io.cyxcloud.s3.body;

import io.cyxcloud.ingest.api.BodySource;

/** The raw body of a request. It is read by the thread that handles the request. */
public interface RequestBody extends BodySource {
    /** The length of a body without Content-Length. */
    long UNKNOWN_LENGTH = -1;

    /** Returns Content-Length, or {@link #UNKNOWN_LENGTH}. */
    long lengthBytes();

    /** Returns whether truncation is detectable even though the length is unknown. */
    default boolean isSelfDelimiting() {
        return false;
    }
}
