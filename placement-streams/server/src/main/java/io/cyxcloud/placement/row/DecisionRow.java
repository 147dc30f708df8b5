package io.cyxcloud.placement.row;

import io.cyxcloud.events.identity.IdentityReply;

/** The stored outcome of a recent identity command. A retry receives the same reply. */
public record DecisionRow(IdentityReply reply) {}
