package io.cyxcloud.events.identity;

/**
 * What restricts an access key beyond its user's policies.
 *
 * @param policy a policy as JSON that must also allow each request; empty for none
 * @param expiresMs the time from which the key is rejected, Unix ms; 0 for never
 */
public record KeyLimits(String policy, long expiresMs) {
    public static final KeyLimits NONE = new KeyLimits("", 0);
}
