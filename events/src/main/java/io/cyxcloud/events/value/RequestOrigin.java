package io.cyxcloud.events.value;

/**
 * The request or background task that caused a change to a key or a bucket. The sender of a command
 * states it, and the command's events and notifications repeat it. No decision or state row depends
 * on it.
 *
 * @param bucketName empty for background work on the history of a deleted bucket
 * @param principal the signer's ARN, {@value #ANONYMOUS}, {@code operator:USER} or {@code
 *     system:TASK}; empty if unknown
 * @param sourceAddress the client's IP address; empty without a request
 * @param requestId as in the response and the access log; empty without a request
 */
public record RequestOrigin(
        String bucketName, String principal, String sourceAddress, String requestId) {
    public static final RequestOrigin UNKNOWN = new RequestOrigin("", "", "", "");

    /** Marks the events that share an object with snapshots and forks. No client sees a change. */
    public static final RequestOrigin CLONES = system("clones", "");

    /** The principal of an unsigned request. */
    public static final String ANONYMOUS = "anonymous";

    /** Returns the origin of a background task, such as {@code lifecycle}. */
    public static RequestOrigin system(String task, String bucketName) {
        return new RequestOrigin(bucketName, "system:" + task, "", "");
    }
}
