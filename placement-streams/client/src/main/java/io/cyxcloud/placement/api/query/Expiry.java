package io.cyxcloud.placement.api.query;

/**
 * The time at which a lifecycle rule expires an object or aborts an upload.
 *
 * @param atMs expiry time, Unix ms; based on calendar days even if tests shorten the day
 * @param rule id of the lifecycle rule
 */
public record Expiry(long atMs, String rule) {}
