package io.cyxcloud.machine.peer.core;

/**
 * One machine's durable votes on the shared state: the acceptor of CASPaxos (Rystsov, "CASPaxos:
 * Replicated State Machines without logs", 2018). All three ballots only grow, and {@code promised
 * >= accepted >= committed}.
 *
 * @param promised proposals with a lower ballot are rejected
 * @param accepted stored, but not used until it is committed
 * @param committed the newest revision that a quorum is known to have accepted
 */
public record Ledger(Ballot promised, Revision accepted, Revision committed) {
    public Ledger {
        if (accepted.ballot().exceeds(promised) || committed.ballot().exceeds(accepted.ballot())) {
            throw new IllegalArgumentException("the ballots of a ledger are out of order");
        }
    }

    public static Ledger of(Revision committed) {
        return new Ledger(committed.ballot(), committed, committed);
    }

    public Ledger promise(Ballot ballot) {
        return new Ledger(promised.max(ballot), accepted, committed);
    }

    /** Stores a proposal, unless a higher ballot has been promised. */
    public Ledger accept(Revision proposal) {
        return promised.exceeds(proposal.ballot())
                ? this
                : new Ledger(proposal.ballot(), proposal, committed);
    }

    /** Takes note of a committed revision, which may be older than the known one. */
    public Ledger learn(Revision revision) {
        return merge(of(revision));
    }

    /** Combines two copies of one machine's ledger. */
    public Ledger merge(Ledger other) {
        return new Ledger(
                promised.max(other.promised),
                accepted.max(other.accepted),
                committed.max(other.committed));
    }

    /** Returns whether a proposal has been accepted whose outcome is unknown. */
    public boolean hasPending() {
        return accepted.ballot().exceeds(committed.ballot());
    }
}
