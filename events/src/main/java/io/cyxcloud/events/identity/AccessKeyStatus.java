package io.cyxcloud.events.identity;

/** Whether an access key may sign requests. */
public enum AccessKeyStatus {
    ACTIVE,
    INACTIVE
}
