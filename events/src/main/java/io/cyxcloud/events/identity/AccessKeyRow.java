package io.cyxcloud.events.identity;

/**
 * An access key of a user, without its secret and its policy.
 *
 * @param expiresMs the time from which the key is rejected, Unix ms; 0 for never
 * @param restricted whether the key has its own policy
 */
public record AccessKeyRow(
        String accessKey,
        AccessKeyStatus status,
        long createdMs,
        long expiresMs,
        boolean restricted) {
    public AccessKeyRow withStatus(AccessKeyStatus other) {
        return new AccessKeyRow(accessKey, other, createdMs, expiresMs, restricted);
    }
}
