package io.cyxcloud.placement.row;

import io.cyxcloud.events.value.CommandId;

/**
 * The stored outcome of an admin command.
 *
 * @param rejection reason for rejecting the command; empty if it was executed
 */
public record AdminCommandOutcome(CommandId commandId, String rejection) {}
