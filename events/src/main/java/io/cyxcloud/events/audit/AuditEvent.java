package io.cyxcloud.events.audit;

/** Events of {@code cyx.audit}. A request is a JSON document without its secrets. Immutable. */
public sealed interface AuditEvent {
    AuditedCall call();

    /** An authorized change is about to be made. Without an outcome, it may have been made. */
    record ChangeStarted(AuditedCall call, String request) implements AuditEvent {}

    /**
     * The outcome of a change.
     *
     * @param status the HTTP status, which is 200 if the change was made or its job was started
     */
    record ChangeFinished(AuditedCall call, String request, int status, String error)
            implements AuditEvent {}

    /**
     * An authenticated caller lacked the permission for a change.
     *
     * @param suppressed the denials of any caller that the rate limit omitted since this process
     *     recorded the previous one
     */
    record ChangeDenied(AuditedCall call, long suppressed) implements AuditEvent {}
}
