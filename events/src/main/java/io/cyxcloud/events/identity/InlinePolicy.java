package io.cyxcloud.events.identity;

/**
 * A policy embedded in a user, group or role.
 *
 * @param document policy JSON
 */
public record InlinePolicy(String name, String document) {}
