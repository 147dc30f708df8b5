package io.cyxcloud.machine.peer;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.peer.PeerCall.Gossip;
import io.cyxcloud.machine.peer.PeerCall.Vote;
import io.cyxcloud.machine.peer.PeerCall.VoteRequest;
import io.cyxcloud.machine.peer.PeerClient.Target;
import io.cyxcloud.machine.peer.SimulatedThreads.Task;
import io.cyxcloud.machine.peer.core.Ballot;
import io.cyxcloud.machine.peer.core.Ledger;
import io.cyxcloud.machine.peer.core.Revision;
import io.cyxcloud.machine.peer.core.SharedState;
import io.cyxcloud.machine.peer.core.SharedState.Applicant;
import io.cyxcloud.machine.peer.core.SharedState.Invitation;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * One seeded run of the real {@link Agreement} and {@link LocalPeer} on simulated hosts. Machines
 * add keys, admit and remove each other, and crash before or after any write. Messages are lost,
 * delayed, repeated and cut off by partitions. The seed also chooses the rate of each fault.
 */
final class AgreementSimulation {
    enum Defect {
        NONE,
        PROMISE_NOT_DURABLE,
        ACCEPTANCE_NOT_DURABLE,
        ACCEPTANCE_NOT_REPORTED,
        REJECTION_NOT_REPORTED
    }

    private static final int STEPS = 80;
    private static final int SETTLE_MS = 1_000_000;
    private static final int MEMBERS_MAX = 6;
    private static final String ADDRESS = "127.0.0.1";
    private static final PortBlock PORTS = new PortBlock(10_000);

    private final SimulatedThreads threads = new SimulatedThreads();
    private final Map<Integer, Host> hosts = new TreeMap<>();
    private final TreeMap<Ballot, SharedState> chain = new TreeMap<>();
    private final Set<Integer> removed = new HashSet<>();
    private final List<String> acknowledged = new ArrayList<>();
    private final SplittableRandom random;
    private final Defect defect;
    private int lossPercent;
    private int exchangeLossPercent;
    private int crashPercent;
    private int idleCrashPercent;
    private int nextId;

    /** Bit n is the side of machine n. */
    private long partition;

    private AgreementSimulation(long seed, Defect defect) {
        this.random = new SplittableRandom(seed);
        this.defect = defect;
    }

    interface Script {
        void run(AgreementSimulation cluster) throws Exception;
    }

    /**
     * Runs a script, and heals the cluster. Returns the committed states, or throws {@link
     * AssertionError} with the seed.
     */
    static Map<Ballot, SharedState> run(long seed, Defect defect, Script script) {
        AgreementSimulation cluster = new AgreementSimulation(seed, defect);
        cluster.threads.run(
                "-Dseed=" + seed,
                () -> {
                    script.run(cluster);
                    cluster.heal();
                });
        return cluster.chain;
    }

    void start(int machineCount) {
        UUID id = new UUID(0, nextId++);
        Roster roster = Roster.of(id, MachineEntry.of(1, id, ADDRESS, PORTS, 1));
        SharedState state = SharedState.of(Map.of(SharedState.KEY_FILE, ""));
        while (state.voters().size() < machineCount) {
            state = admission(roster).apply(state);
        }
        chain.put(Ballot.FIRST, state);
        hosts.put(
                1, new Host(1, state.addTo(roster), Ledger.of(new Revision(Ballot.FIRST, state))));
        host(1).startAdmitted();
    }

    Host host(int number) {
        return requireNonNull(hosts.get(number));
    }

    /** Separates these machines from the others. */
    void cutOff(int... numbers) {
        partition = Arrays.stream(numbers).mapToLong(number -> 1L << number).sum();
    }

    void injectFaults() {
        int membershipPercent = pick(List.of(0, 15, 40));
        int partitionPercent = pick(List.of(0, membershipPercent));
        int stepMsMax = pick(List.of(30, 100, 300));
        lossPercent = pick(List.of(10, 40));
        exchangeLossPercent = pick(List.of(10, 90));
        crashPercent = pick(List.of(0, 3, 10));
        idleCrashPercent = pick(List.of(0, 80));
        start(membershipPercent == 0 ? 3 : 1 + random.nextInt(MEMBERS_MAX));
        for (int step = 0; step < STEPS; step++) {
            threads.sleep(random.nextInt(stepMsMax));
            partition = chance(partitionPercent) ? random.nextLong() : partition;
            Host host = pick(chance(50) ? members() : List.copyOf(hosts.values()));
            MachineEntry other = pick(host.roster.machines());
            host.startAdmitted();
            if (chance(membershipPercent) && mayRemove(host, other.number())) {
                host.remove(other.number());
            } else if (chance(5)) {
                attempt(() -> host.local.exchange(Target.of(other)));
            } else if (!host.isProposing) {
                boolean joins = members().size() < MEMBERS_MAX && chance(membershipPercent);
                attempt(joins ? host::admit : () -> host.addKey(chance(5)));
            }
        }
    }

    private UnaryOperator<SharedState> admission(Roster roster) {
        Applicant applicant = new Applicant(new UUID(0, nextId++), ADDRESS, PORTS, 1);
        String token = applicant.id().toString();
        return state ->
                state.invite(new Invitation(token, 1), 0).admit(token, applicant, roster, 0);
    }

    /** Removing a majority before a vote has recorded any of it can remove every copy of a key. */
    private boolean mayRemove(Host through, int number) {
        Set<Integer> gone = new HashSet<>(removed);
        gone.add(number);
        return !gone.contains(through.number)
                && through.ledger.committed().state().voters().contains(number)
                && chain.tailMap(through.ledger.committed().ballot()).values().stream()
                        .map(SharedState::voters)
                        .allMatch(all ->
                                2 * all.stream().filter(gone::contains).count() <= all.size());
    }

    private void heal() throws Exception {
        lossPercent = 0;
        exchangeLossPercent = 0;
        crashPercent = 0;
        idleCrashPercent = 0;
        partition = 0;
        threads.sleep(SETTLE_MS);
        for (Host host : List.copyOf(hosts.values())) {
            host.startAdmitted();
        }
        Host survivor = pick(members());
        for (Host host : members()) {
            var _ = survivor.local.merge(host.local.gossip());
        }
        List.copyOf(removed).forEach(survivor::remove);
        // An interrupted join may be completed now, and the next vote may need that machine.
        attempt(() -> survivor.addKey(false));
        threads.sleep(SETTLE_MS);
        survivor.startAdmitted();
        members().stream().limit(2).forEach(host -> threads.start(() -> host.addKey(false)));
        threads.sleep(SETTLE_MS);
        for (Host host : members()) {
            assertThat(keys(host.ledger.committed().state()))
                    .as("key missing")
                    .contains(acknowledged);
        }
        for (Host host : members()) {
            if (host.number != survivor.number) {
                survivor.remove(host.number);
            }
        }
        survivor.addKey(true);
        assertThat(survivor.agreement.isUnsettled()).isFalse();
    }

    /** Each committed state must extend the one with the next lower ballot. */
    private void checkChain(Revision committed) {
        SharedState state = committed.state();
        SharedState same = chain.put(committed.ballot(), state);
        var earlier = chain.lowerEntry(committed.ballot());
        var later = chain.higherEntry(committed.ballot());
        if ((same != null && !same.equals(state))
                || (earlier != null && !precedes(earlier.getValue(), state))
                || (later != null && !precedes(state, later.getValue()))) {
            throw new AssertionError("the committed states fork at " + committed.ballot());
        }
    }

    private static boolean precedes(SharedState earlier, SharedState later) {
        return keys(later).startsWith(keys(earlier))
                && Collections.indexOfSubList(later.admissions(), earlier.admissions()) == 0;
    }

    private static String keys(SharedState state) {
        return requireNonNull(state.files().get(SharedState.KEY_FILE));
    }

    private List<Host> members() {
        return hosts.values().stream().filter(host -> !removed.contains(host.number)).toList();
    }

    private void attempt(Task task) {
        threads.start(() -> {
            try {
                task.run();
            } catch (IOException | OperatorException _) {
                // Not acknowledged, so it may or may not take effect.
            }
        });
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** A server process. After a crash, a new one has its roster and ledger. */
    final class Host implements PeerHost {
        private final int number;
        private final LocalPeer local;
        private final Agreement agreement;
        private Roster roster;
        private Ledger ledger;
        private boolean isProposing;

        Host(int number, Roster roster, Ledger ledger) {
            this.number = number;
            this.roster = roster;
            this.ledger = ledger;
            this.local = new LocalPeer(number, this);
            this.agreement = new Agreement(local);
        }

        void addKey(boolean everywhere) throws Exception {
            String key = "<" + nextId++ + ">";
            propose(
                    state ->
                            keys(state).contains(key)
                                    ? state
                                    : state.edit(
                                            state.files(),
                                            Map.of(SharedState.KEY_FILE, keys(state) + key)),
                    everywhere);
            acknowledged.add(key);
            if (everywhere) {
                assertThat(members())
                        .as("key missing")
                        .allMatch(host -> keys(host.ledger.accepted().state()).contains(key));
            }
        }

        void admit() throws Exception {
            propose(admission(roster), false);
            startAdmitted();
        }

        void startAdmitted() {
            for (SharedState.Admission admission : ledger.committed().state().admissions()) {
                hosts.computeIfAbsent(
                        admission.machine().number(),
                        joined -> new Host(joined, roster, Ledger.of(ledger.committed())));
            }
        }

        /** The removed machine keeps running, and finds out only from a response. */
        void remove(int other) {
            removed.add(other);
            roster = roster.withMachine(other, one -> one.withState(MachineState.REMOVED));
        }

        private void propose(UnaryOperator<SharedState> change, boolean everywhere)
                throws Exception {
            isProposing = true;
            try {
                var _ = agreement.change(change, everywhere);
            } finally {
                isProposing = false;
            }
        }

        @Override
        public Roster roster() {
            return roster;
        }

        @Override
        public Ledger ledger() {
            return ledger;
        }

        @Override
        public void updateRoster(UnaryOperator<Roster> change) throws IOException {
            Roster next = change.apply(roster);
            if (!next.equals(roster)) {
                mayCrash();
                roster = next;
                mayCrash();
            }
        }

        @Override
        public Ledger updateLedger(UnaryOperator<Ledger> change) throws IOException {
            Ledger next = change.apply(ledger);
            if (!next.equals(ledger)) {
                mayCrash();
                ledger = next;
                checkChain(next.committed());
                mayCrash();
            }
            return next;
        }

        private void mayCrash() throws IOException {
            if (chance(crashPercent)) {
                crash();
                throw new IOException("crashed");
            }
        }

        private void crash() {
            Ledger stored =
                    switch (defect) {
                        case PROMISE_NOT_DURABLE ->
                                new Ledger(
                                        ledger.accepted().ballot(),
                                        ledger.accepted(),
                                        ledger.committed());
                        case ACCEPTANCE_NOT_DURABLE ->
                                Ledger.of(ledger.committed()).promise(ledger.promised());
                        default -> ledger;
                    };
            local.close();
            hosts.put(number, new Host(number, roster, stored));
        }

        @Override
        public <Q, R> R call(Target target, PeerCall<Q, R> call, Q request) throws IOException {
            int to =
                    hosts.keySet().stream()
                            .filter(target.accepts()::test)
                            .findFirst()
                            .orElseThrow(() -> new IOException("not started"));
            Task repeat =
                    () -> {
                        threads.sleep(random.nextInt(1_000));
                        var _ = deliver(to, request);
                    };
            if (chance(lossPercent / 4)) {
                attempt(repeat);
            }
            Object response = deliver(to, request);
            travel(to, lossPercent / 4);
            return call.response().cast(response);
        }

        private Object deliver(int to, Object request) throws IOException {
            travel(to, request instanceof Gossip ? exchangeLossPercent : lossPercent);
            if (!host(to).isProposing && chance(idleCrashPercent)) {
                host(to).crash();
            }
            LocalPeer receiver = host(to).local;
            if (receiver.roster().removedNames().contains("m" + number)) {
                throw new PeerClient.RemovedException("removed");
            }
            if (!(request instanceof VoteRequest asked)) {
                return receiver.merge((Gossip) request);
            }
            Vote vote = receiver.vote(asked);
            return switch (defect) {
                case ACCEPTANCE_NOT_REPORTED ->
                        new Vote(vote.gossip(), vote.promised(), vote.gossip().committed());
                case REJECTION_NOT_REPORTED ->
                        new Vote(vote.gossip(), asked.ballot(), vote.accepted());
                default -> vote;
            };
        }

        private void travel(int to, int lostPercent) throws IOException {
            threads.sleep(random.nextInt(chance(lossPercent / 2) ? 300 : 10));
            if (chance(lostPercent) || (((partition >> number) ^ (partition >> to)) & 1) != 0) {
                throw new IOException("lost");
            }
        }

        /**
         * The calls of one proposer are independent, so a random order stands for their overlap.
         */
        @Override
        public <T, R> List<R> inParallel(List<T> inputs, Function<T, R> action) {
            List<T> shuffled = new ArrayList<>(inputs);
            Collections.shuffle(shuffled, random);
            return shuffled.stream().map(action).toList();
        }

        @Override
        public void backOff(int delayMsMax) {
            threads.sleep(random.nextInt(delayMsMax));
        }
    }
}
