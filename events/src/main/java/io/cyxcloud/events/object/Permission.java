package io.cyxcloud.events.object;

/** S3 ACL permissions. */
public enum Permission {
    READ,
    WRITE,
    READ_ACP,
    WRITE_ACP,
    FULL_CONTROL;

    /** Returns whether this permission includes {@code other}. */
    public boolean covers(Permission other) {
        return this == FULL_CONTROL || this == other;
    }
}
