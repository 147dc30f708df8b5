package io.cyxcloud.s3.request;

import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.s3.protocol.core.RequestHead;

/**
 * Parses {@code x-cyx-stale-ok: true}, which lets GetObject, HeadObject and both ListObjects
 * versions read metadata without waiting for the fold to catch up with the log. Other operations
 * ignore the header: writes and their conditions are never decided on stale state.
 */
public final class StaleOk {
    static final String HEADER = "x-cyx-stale-ok";

    private StaleOk() {}

    /**
     * Returns whether the request accepts stale metadata.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception InvalidArgument if the value is neither true
     *     nor false, or is combined with an as-of read
     */
    public static boolean of(RequestHead head, Operation operation) {
        Headers headers = head.headers();
        String text = headers.first(HEADER);
        if (text == null || !isReader(operation)) {
            return false;
        }
        if (!text.equals("true") && !text.equals("false")) {
            throw Parameters.invalid(HEADER, text, "Expected true or false");
        }
        boolean staleOk = text.equals("true");
        if (staleOk && AsOf.isRequested(head)) {
            throw Parameters.invalid(
                    HEADER, text, HEADER + " and " + AsOf.HEADER + " cannot be combined");
        }
        return staleOk;
    }

    private static boolean isReader(Operation operation) {
        return operation == Operation.GET_OBJECT
                || operation == Operation.HEAD_OBJECT
                || operation == Operation.LIST_OBJECTS
                || operation == Operation.LIST_OBJECTS_V2;
    }
}
