package io.cyxcloud.events.identity;

/**
 * What restricts an access key beyond its user's policies.
 *
 * @param policy a policy as JSON that must also allow each request; empty for none
 * @param expiresMs the time from which the key is rejected, Unix ms; 0 for never
 */
public record KeyLimits(String policy, long expiresMs, KeyNotes notes) {
    public static final KeyLimits NONE = new KeyLimits("", 0);

    public KeyLimits(String policy, long expiresMs) {
        this(policy, expiresMs, KeyNotes.NONE);
    }

    /** Returns the length of all texts, to which the limits on keys' policies apply. */
    public int sizeChars() {
        return policy.length()
                + notes.name().length()
                + notes.description().length()
                + notes.source().length();
    }
}
