package io.cyxcloud.server.machine.peer;

import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.machine.core.MachineEntry;
import io.cyxcloud.server.machine.peer.PeerCall.Gossip;
import io.cyxcloud.server.machine.peer.PeerCall.Vote;
import io.cyxcloud.server.machine.peer.PeerCall.VoteRequest;
import io.cyxcloud.server.machine.peer.PeerClient.Target;
import io.cyxcloud.server.machine.peer.core.Ballot;
import io.cyxcloud.server.machine.peer.core.Ledger;
import io.cyxcloud.server.machine.peer.core.Revision;
import io.cyxcloud.server.machine.peer.core.SharedState;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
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
 * <p>A proposal is always derived from a committed state, whose machines vote on it, and it admits
 * at most one more. So the majorities of consecutive changes overlap. Blocking and thread-safe.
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
                Thread.sleep(ThreadLocalRandom.current().nextInt(round * BACKOFF_STEP_MS));
            }
            throw new IOException("other machines are changing the cluster at the same time");
        } finally {
            turn.unlock();
        }
    }

    /** Returns empty if another proposal came first. */
    private Optional<SharedState> runRound(UnaryOperator<SharedState> change, boolean everywhere)
            throws IOException {
        Ledger ledger = local.ledger();
        Revision base = ledger.committed();
        List<Integer> voters = base.state().voters(local.roster());
        Ballot ballot = new Ballot(highest.max(ledger.promised()).round() + 1, local.number());

        Map<Integer, Vote> promises = poll(voters, ballot, null);
        if (!local.ledger().committed().ballot().equals(base.ballot())
                || !base.state().voters(local.roster()).equals(voters)
                || !isUnanimous(promises, ballot)) {
            return Optional.empty();
        }
        requireQuorum(voters, promises.keySet(), everywhere);

        // An interrupted proposal may already be in use somewhere, so it is completed first.
        Revision found = promises.values().stream().map(Vote::accepted).reduce(base, Revision::max);
        boolean isInterrupted = found.ballot().exceeds(base.ballot());
        SharedState proposal = isInterrupted ? found.state() : change.apply(base.state());
        if (!isInterrupted && proposal.equals(base.state())) {
            return Optional.of(proposal);
        }

        Map<Integer, Vote> acceptances = poll(List.copyOf(promises.keySet()), ballot, proposal);
        if (!isUnanimous(acceptances, ballot)) {
            return Optional.empty();
        }
        requireQuorum(voters, acceptances.keySet(), everywhere);
        commit(new Revision(ballot, proposal), acceptances.keySet());
        return isInterrupted ? Optional.empty() : Optional.of(proposal);
    }

    /** Returns the votes of the machines that respond. */
    private Map<Integer, Vote> poll(
            List<Integer> voters, Ballot ballot, @Nullable SharedState proposal)
            throws IOException {
        if (!voters.contains(local.number())) {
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
                PeerClient.inParallel(
                        others,
                        machine -> {
                            try {
                                request.send(machine);
                            } catch (IOException e) {
                                LOG.debug("{} did not take part in a vote", machine.name(), e);
                            }
                            return machine;
                        });
    }

    private static boolean isUnanimous(Map<Integer, Vote> votes, Ballot ballot) {
        return votes.values().stream().allMatch(vote -> vote.promised().equals(ballot));
    }

    private static void requireQuorum(List<Integer> voters, Set<Integer> voted, boolean everywhere)
            throws IOException {
        int needed = everywhere ? voters.size() : voters.size() / 2 + 1;
        if (voted.size() < needed) {
            throw new IOException(
                    "this change needs %d of the %d machines, but there is no response from %s. Start them, or see 'cyxcloud machine remove --help' for a lost machine"
                            .formatted(
                                    needed,
                                    voters.size(),
                                    voters.stream()
                                            .filter(number -> !voted.contains(number))
                                            .map(number -> "m" + number)
                                            .collect(Collectors.joining(", "))));
        }
    }
}
