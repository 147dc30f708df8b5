package io.cyxcloud.events.state;

import io.cyxcloud.events.identity.IdentityReply.EntityDone;

/** The stored outcome of a successful command about policies, groups or roles. */
public record EntityDecisionRow(EntityDone reply) implements DecisionRow {}
