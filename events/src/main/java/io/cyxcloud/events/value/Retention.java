package io.cyxcloud.events.value;

/**
 * An object lock retention.
 *
 * @param untilMs time before which the version cannot be deleted, Unix ms
 */
public record Retention(LockMode mode, long untilMs) {}
