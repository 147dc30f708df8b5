package io.cyxcloud.events.state;

import io.cyxcloud.events.identity.IdentityReply;

/** The stored outcome of a recent identity command. A retry receives the same reply. */
public sealed interface DecisionRow permits UserDecisionRow, EntityDecisionRow {
    IdentityReply reply();

    static DecisionRow of(IdentityReply reply) {
        return switch (reply) {
            case IdentityReply.LegacyReply closed -> new UserDecisionRow(closed);
            case IdentityReply.EntityDone done -> new EntityDecisionRow(done);
        };
    }
}
