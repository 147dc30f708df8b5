package io.cyxcloud.events.state;

import io.cyxcloud.events.identity.IdentityReply;

/**
 * The stored outcome of a command about a user or its keys, or of any rejected identity command.
 */
public record UserDecisionRow(IdentityReply.LegacyReply reply) implements DecisionRow {}
