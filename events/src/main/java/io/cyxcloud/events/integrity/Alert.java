package io.cyxcloud.events.integrity;

/**
 * A condition that needs an operator. A cluster with an active alert is not healthy. Immutable.
 *
 * @param critical whether reads or writes fail because of the condition
 * @param message the condition and its remedy, in one line; equal messages are shown once
 */
public record Alert(AlertKind kind, boolean critical, String message) {}
