package io.cyxcloud.events.value;

/** S3 object lock retention modes. */
public enum LockMode {
    /** A requester with bypass permission can delete the version or shorten the retention. */
    GOVERNANCE,
    /** No requester can delete the version or shorten the retention before it expires. */
    COMPLIANCE
}
