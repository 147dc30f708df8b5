package io.cyxcloud.machine.peer;

import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.peer.PeerCall.Gossip;
import io.cyxcloud.machine.peer.PeerCall.Vote;
import io.cyxcloud.machine.peer.PeerCall.VoteRequest;
import io.cyxcloud.machine.peer.PeerClient.Target;
import io.cyxcloud.machine.peer.core.Ballot;
import io.cyxcloud.machine.peer.core.Ledger;
import io.cyxcloud.machine.peer.core.Revision;
import io.cyxcloud.machine.peer.core.SharedState;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the {@link SharedState}: the proposer of CASPaxos. A change is committed once a majority
 * of the machines, and every machine that responds, has stored it. Only then does a role see it.
 *
 * <p>Each committed state names the voters that choose its successor, so competing proposals have
 * the same voters. Machines are removed without a vote, and count as absent voters until a change
 * records that. If they leave no majority, all remaining machines decide. Blocking and thread-safe.
 */
final class Agreement {
    private static final Logger LOG = LoggerFactory.getLogger(Agreement.class);
    private static final int ROUNDS_MAX = 20;
    private static final int BACKOFF_STEP_MS = 50;
    private static final Duration TURN_TIMEOUT = Duration.ofSeconds(30);

    private final LocalPeer local;
    private final ReentrantLock turn = new ReentrantLock(true);

    /** The highest promise seen so far. Guarded by {@link #turn}. */
    private Ballot highest = Ballot.FIRST;

    Agreement(LocalPeer local) {
        this.local = local;
    }

    /**
     * Applies an idempotent change to the newest state, and returns the result once it is
     * committed.
     *
     * @param everywhere whether every machine must store it
     * @throws OperatorException if the change throws it
     * @throws IOException if too few machines respond; the change may still take effect later
     */
    SharedState change(UnaryOperator<SharedState> change, boolean everywhere)
            throws IOException, InterruptedException {
        if (!turn.tryLock(TURN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IOException("another change to the cluster is still in progress");
        }
        try {
            for (int round = 1; round <= ROUNDS_MAX; round++) {
                Optional<SharedState> result = runRound(change, everywhere);
                if (result.isPresent()) {
                    return result.get();
                }
                local.host().backOff(round * BACKOFF_STEP_MS);
            }
            throw new IOException("other machines are changing the cluster at the same time");
        } finally {
            turn.unlock();
        }
    }

    /** Returns whether a vote is interrupted or a removal unrecorded. Any change settles both. */
    boolean isUnsettled() {
        Ledger ledger = local.ledger();
        SharedState state = ledger.committed().state();
        return ledger.hasPending() || !state.withRemovals(local.roster()).equals(state);
    }

    /** Returns empty if another proposal came first. */
    private Optional<SharedState> runRound(UnaryOperator<SharedState> change, boolean everywhere)
            throws IOException {
        Ledger ledger = local.ledger();
        Revision base = ledger.committed();
        List<Integer> voters = base.state().voters();
        Ballot ballot =
                new Ballot(
                        base.ballot().sequence() + 1,
                        highest.max(ledger.promised()).round() + 1,
                        local.number());

        Map<Integer, Vote> promises = poll(voters, ballot, null);
        if (!local.ledger().committed().ballot().equals(base.ballot())
                || !isUnanimous(promises, ballot)) {
            return Optional.empty();
        }

        // An interrupted proposal may already be in use somewhere, so it is completed first.
        Revision found = promises.values().stream().map(Vote::accepted).reduce(base, Revision::max);
        List<Integer> members = members(voters, found.state());
        requireQuorum(voters, members, promises.keySet(), everywhere);
        boolean isInterrupted = found.ballot().exceeds(base.ballot());
        SharedState proposal =
                isInterrupted
                        ? found.state()
                        : change.apply(base.state()).withRemovals(local.roster());
        if (!isInterrupted && proposal.equals(base.state())) {
            return Optional.of(proposal);
        }

        Map<Integer, Vote> acceptances = poll(List.copyOf(promises.keySet()), ballot, proposal);
        if (!isUnanimous(acceptances, ballot)) {
            return Optional.empty();
        }
        requireQuorum(voters, members, acceptances.keySet(), everywhere);
        commit(new Revision(ballot, proposal), acceptances.keySet());
        return isInterrupted ? Optional.empty() : Optional.of(proposal);
    }

    /** Returns the votes of the machines that respond. */
    private Map<Integer, Vote> poll(
            List<Integer> voters, Ballot ballot, @Nullable SharedState proposal)
            throws IOException {
        if (local.roster().members().stream().noneMatch(one -> one.number() == local.number())) {
            throw new OperatorException("this machine has been removed from the cluster");
        }
        VoteRequest request = new VoteRequest(local.gossip(), ballot, proposal);
        Map<Integer, Vote> votes = new ConcurrentHashMap<>();
        // This machine votes first, so that it cannot use the ballot again after a crash.
        votes.put(local.number(), local.vote(request));
        forOthers(
                voters,
                machine -> {
                    Vote vote = local.call(Target.of(machine), PeerCall.VOTE, request);
                    var _ = local.merge(vote.gossip());
                    votes.put(machine.number(), vote);
                });
        highest = votes.values().stream().map(Vote::promised).reduce(highest, Ballot::max);
        return votes;
    }

    /** Machines that miss this get the revision from {@link PeerLinks}. */
    private void commit(Revision revision, Set<Integer> voters) throws IOException {
        var _ = local.merge(new Gossip(local.roster(), revision));
        forOthers(voters, machine -> local.exchange(Target.of(machine)));
    }

    private interface Request {
        void send(MachineEntry machine) throws IOException;
    }

    private void forOthers(Collection<Integer> numbers, Request request) {
        List<MachineEntry> others =
                local.roster().members().stream()
                        .filter(one -> one.number() != local.number())
                        .filter(one -> numbers.contains(one.number()))
                        .toList();
        var _ =
                local.host()
                        .inParallel(
                                others,
                                machine -> {
                                    try {
                                        request.send(machine);
                                    } catch (IOException e) {
                                        LOG.debug(
                                                "{} did not take part in a vote",
                                                machine.name(),
                                                e);
                                    }
                                    return machine;
                                });
    }

    private static boolean isUnanimous(Map<Integer, Vote> votes, Ballot ballot) {
        return votes.values().stream().allMatch(vote -> vote.promised().equals(ballot));
    }

    /**
     * Returns the machines that may hold a change. After a crash, the roster can have more than the
     * voters. The one that an interrupted proposal admits is omitted, because it cannot start yet.
     */
    private List<Integer> members(List<Integer> voters, SharedState found) {
        List<UUID> admitted = found.admissions().stream().map(one -> one.machine().id()).toList();
        return local.roster().members().stream()
                .filter(one -> voters.contains(one.number()) || !admitted.contains(one.id()))
                .map(MachineEntry::number)
                .toList();
    }

    private static void requireQuorum(
            List<Integer> voters, List<Integer> members, Set<Integer> voted, boolean everywhere)
            throws IOException {
        int majority = voters.size() / 2 + 1;
        if (!voted.containsAll(members) && (everywhere || voted.size() < majority)) {
            int needed = everywhere ? members.size() : Math.min(majority, members.size());
            throw new IOException(
                    "this change needs %d of the %d machines, but there is no response from %s. Start them, or see 'cyxcloud machine remove --help' for a lost machine"
                            .formatted(
                                    needed,
                                    members.size(),
                                    members.stream()
                                            .filter(number -> !voted.contains(number))
                                            .map(number -> "m" + number)
                                            .collect(Collectors.joining(", "))));
        }
    }
}
