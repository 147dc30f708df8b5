package io.cyxcloud.events.audit;

/**
 * An administrative request and its sender. Strings that do not apply are empty.
 *
 * @param principal the caller's name for people
 * @param origin how the caller authenticated: access-key, session or certificate
 * @param operation the operation id of the admin API, or the action of the IAM API
 * @param action the policy action
 */
public record AuditedCall(
        String requestId,
        String principal,
        String arn,
        String accessKey,
        String origin,
        String sourceAddress,
        String operation,
        String action) {}
