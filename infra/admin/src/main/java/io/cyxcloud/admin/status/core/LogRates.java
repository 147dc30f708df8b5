package io.cyxcloud.admin.status.core;

/**
 * Records appended per second, averaged over the last ten seconds.
 *
 * @param objectCommands puts, deletes and other object commands
 * @param shardEvents events for stored, deleted and missing shards
 */
public record LogRates(double objectCommands, double shardEvents) {}
