package io.cyxcloud.machine.peer.core;

import static java.util.Objects.requireNonNull;

/** A state with the ballot under which it was proposed. */
public record Revision(Ballot ballot, SharedState state) {
    public Revision {
        requireNonNull(ballot, "ballot");
        requireNonNull(state, "state");
    }

    /** Returns the revision with the higher ballot. */
    public Revision max(Revision other) {
        return other.ballot.exceeds(ballot) ? other : this;
    }
}
