package io.cyxcloud.events.access;

/**
 * One access log entry: a request to a gateway and its outcome. Strings that do not apply are
 * empty.
 *
 * @param requestId request id, as in the response header and the gateway's log
 * @param atMs time at which the request headers arrived, Unix ms
 * @param durationUs time until the last response byte was written, in microseconds
 * @param method HTTP method
 * @param operation S3 operation, such as put_object; empty if the request was rejected before it
 *     was routed
 * @param bucket bucket name
 * @param key object key
 * @param target path and query as sent, without signatures, truncated to 1,024 characters
 * @param status HTTP status of the response
 * @param errorCode S3 error code
 * @param responseIncomplete whether the client received only part of the response
 * @param bytesIn request body bytes read
 * @param bytesOut response body bytes
 * @param requester owner id of the signer
 * @param accessKey access key that signed the request
 * @param sourceAddress remote address of the connection
 * @param secure whether the request used TLS
 * @param userAgent User-Agent header, truncated to 256 characters
 * @param signatureVersion 2 or 4; 0 if the request was not authenticated
 * @param user the signer's name, or anonymous; empty if the request was rejected before that was
 *     known
 * @param denial why the request, or a part of it, was denied. Only for administrators
 */
public record AccessRecord(
        String requestId,
        long atMs,
        long durationUs,
        String method,
        String operation,
        String bucket,
        String key,
        String target,
        int status,
        String errorCode,
        boolean responseIncomplete,
        long bytesIn,
        long bytesOut,
        String requester,
        String accessKey,
        String sourceAddress,
        boolean secure,
        String userAgent,
        int signatureVersion,
        String user,
        String denial) {
    /**
     * Returns whether any part of the request failed. A long or bulk request can do so with 200.
     */
    public boolean hasFailed() {
        return status >= 400
                || (status < 300 && !errorCode.isEmpty())
                || responseIncomplete
                || !denial.isEmpty();
    }
}
