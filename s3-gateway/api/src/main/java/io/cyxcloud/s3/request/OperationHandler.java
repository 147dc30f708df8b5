package io.cyxcloud.s3.request;

import java.io.IOException;

/** Handles one S3 operation. Implementations block and are thread-safe. */
public interface OperationHandler {
    /**
     * Executes the request and returns its response.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception if the request is rejected
     */
    Reply handle(S3Call call) throws IOException;
}
