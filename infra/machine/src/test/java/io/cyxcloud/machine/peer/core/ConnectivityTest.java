package io.cyxcloud.machine.peer.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.machine.core.SyncTimes;
import io.cyxcloud.machine.peer.core.LinkReport.Vote;
import io.cyxcloud.machine.peer.core.LinkReport.WriteShare;
import io.cyxcloud.testkit.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs machines on a simulated network. Their ticks and probes interleave in a seeded order. */
class ConnectivityTest {
    private static final SyncTimes QUICK = new SyncTimes(8, 30);
    private static final SyncTimes SLOW = new SyncTimes(400, 800);

    private final Random random = new Random(Seeds.next());
    private final List<Connectivity> machines = new ArrayList<>();
    private final List<Runnable> steps = new ArrayList<>();
    private final Set<Integer> paused = new HashSet<>();
    private final Set<Integer> voters = new HashSet<>(Set.of(1, 2, 3));
    private final Map<Integer, SyncTimes> syncs = new HashMap<>();
    private BiPredicate<Integer, Integer> blocksCall = (_, _) -> false;
    private BiPredicate<Integer, Integer> dropsDatagram = (_, _) -> false;
    private BiPredicate<Integer, Integer> blocksPort = (_, _) -> false;
    private Set<Integer> lackingDisk = Set.of();
    private int leader = 1;
    private long round;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aMachineThatCannotBeCalledStepsAsideAndReturns(int victim) {
        start(3);
        blocksCall = (_, to) -> to == victim;
        assertThat(run(5)).containsExactly(victim);
        assertThat(run(60)).isEmpty();
        blocksCall = (_, _) -> false;
        assertThat(run(9)).isEmpty();
        assertThat(run(6)).containsExactly(victim);
        assertThat(machines).allSatisfy(one -> assertThat(one.problems()).isEmpty());
    }

    @Test
    void theEndOfACutLinkThatDoesNotLeadStepsAsideUntilItIsNeeded() {
        leader = 3;
        start(3);
        blocksCall = between(2, 3);
        assertThat(run(8)).containsExactly(2);
        assertThat(machines)
                .allSatisfy(one ->
                        assertThat(one.problems())
                                .containsExactly(
                                        "the link between m2 and m3 has failed",
                                        "machine m2 is excluded until it is stable"));
        assertThat(machines).allSatisfy(one -> assertThat(one.excluded()).containsExactly(2));
        paused.add(3);
        assertThat(run(8)).containsExactly(2);
        assertThat(machine(1).problems()).containsExactly("machine m3 is unreachable from m1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theEndsOfACutLinkSwapAtOnceIfTheServingOneLosesItsReplica(boolean replicaStarts) {
        start(3);
        blocksCall = between(2, 3);
        assertThat(run(8)).containsExactly(3);

        voters.removeAll(Set.of(2, 3));
        assertThat(run(6)).containsExactly(3, 2);

        if (replicaStarts) {
            voters.add(3);
            assertThat(run(120)).isEmpty();
        } else {
            assertThat(run(20)).containsExactly(2);
            assertThat(run(120)).isEmpty();
            voters.add(2);
            assertThat(run(120)).containsExactly(3);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void aFlappingLinkCausesOneExclusion(int seconds) {
        start(3);
        List<Integer> changes = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            blocksCall = i % 2 == 0 ? between(2, 3) : (_, _) -> false;
            changes.addAll(run(seconds));
        }
        assertThat(changes).containsExactly(3);
        assertThat(run(30)).containsExactly(3);
    }

    @Test
    void aMachineThatLosesManyPacketsStepsAside() {
        start(3);
        dropsDatagram = (_, _) -> true;
        assertThat(run(30)).as("UDP is blocked").isEmpty();
        dropsDatagram = (from, _) -> from == 1 && random.nextInt(100) == 0;
        assertThat(run(60)).isEmpty();
        dropsDatagram = (from, to) -> (from == 1 || to == 1) && random.nextInt(5) == 0;
        assertThat(run(60)).containsExactly(1);
        dropsDatagram = (_, _) -> false;
        assertThat(run(25)).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aMachineWithOneBlockedPortStepsAsideUntilItOpens(int victim) {
        start(3);
        blocksPort = (from, to) -> from == 3 && to == victim;
        assertThat(run(6)).containsExactly(victim);
        assertThat(run(60)).isEmpty();
        assertThat(machine(1).problems())
                .contains("port 17001 of m" + victim + " is unreachable from m3");
        blocksPort = (_, _) -> false;
        assertThat(run(15)).containsExactly(victim);
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "2, 2", "3, 3"})
    void theMajorityKeepsAWriteQuorumIfItCan(int lacking, int excluded) {
        lackingDisk = Set.of(lacking);
        start(3);
        blocksCall = between(2, 3);
        assertThat(run(60)).containsExactly(excluded);
    }

    @Test
    void aLossyMachineServesWhileWritesNeedIt() {
        start(3);
        dropsDatagram = (from, to) -> (from == 1 || to == 1) && random.nextInt(5) == 0;
        assertThat(run(60)).containsExactly(1);
        lackingDisk = Set.of(2);
        blocksPort = (from, _) -> from == 1 && round % 20 < 12; // lost attempts to connect
        assertThat(run(60)).containsExactly(1);
        assertThat(machines).noneMatch(Connectivity::isExcluded);
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "3, 3", "5, 2"})
    void aMachineWithASlowLogDiskStepsAsideUntilItIsQuick(int count, int victim) {
        start(count);
        syncs.put(victim, SLOW);
        assertThat(run(3)).containsExactly(victim);

        syncs.put(victim, new SyncTimes(200, 200)); // without a replica, its syncs do not queue
        syncs.put(victim % 3 + 1, new SyncTimes(8, 400));
        assertThat(run(120)).isEmpty();
        assertThat(machines)
                .allSatisfy(one ->
                        assertThat(one.problems())
                                .containsExactly(
                                        "the disk with the log replica of m%d syncs too slowly. Check it, and replace it if that lasts"
                                                .formatted(victim),
                                        "machine m%d is excluded until it is stable"
                                                .formatted(victim)));

        syncs.clear();
        assertThat(run(15)).containsExactly(victim);
    }

    @Test
    void aSlowMachineServesWhileItIsNeeded() {
        start(3);
        syncs.put(1, SLOW);
        assertThat(run(60)).containsExactly(1);
        lackingDisk = Set.of(2);
        assertThat(run(60)).as("for a write quorum").containsExactly(1);
        lackingDisk = Set.of();
        assertThat(run(60)).containsExactly(1);
        paused.add(3);
        assertThat(run(8)).as("for the log").containsExactly(1);
        assertThat(run(60)).isEmpty();
    }

    @Test
    void aMachineIsSlowOnlyBesideTwoQuickOnes() {
        start(3);
        syncs.put(1, SLOW);
        for (SyncTimes other : List.of(SLOW, new SyncTimes(8, 100), SyncTimes.UNKNOWN)) {
            syncs.put(2, other);
            assertThat(run(30)).isEmpty();
            assertThat(machine(3).problems()).first().asString().contains("m1 syncs too slowly");
        }
    }

    @Test
    void pausesAndFullPartitionsExcludeNobody() {
        start(3);
        for (int i = 0; i < 10; i++) {
            paused.add(3);
            assertThat(run(random.nextInt(1, 20))).isEmpty();
            paused.clear();
            assertThat(run(random.nextInt(1, 5))).isEmpty();
        }
        assertThat(run(20)).isEmpty();
        blocksCall = between(1, 3).or(between(2, 3));
        assertThat(run(20)).isEmpty();
        assertThat(machines).map(Connectivity::isCutOff).containsExactly(false, false, true);
        blocksCall = between(2, 3);
        assertThat(run(3)).isEmpty();
        blocksCall = (_, _) -> false;
        assertThat(run(20)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aMachineThatTheLogNeedsStays(int count) {
        voters.remove(3);
        start(count);
        blocksCall = (_, to) -> to == 2;
        assertThat(run(60)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void anySequenceOfBrokenLinksSettlesOnAConnectedMajority(int count) {
        start(count);
        for (int fault = 0; fault < 20; fault++) {
            Set<List<Integer>> broken = new HashSet<>();
            for (int i = 0; i < 2; i++) {
                broken.add(List.of(1 + random.nextInt(count), 1 + random.nextInt(count)));
            }
            blocksCall = (from, to) -> from.intValue() != to && broken.contains(List.of(from, to));
            var _ = run(random.nextInt(10));
            if (random.nextBoolean()) {
                var _ = run(180);
                assertThat(run(90)).as("%s", broken).isEmpty();
                List<Integer> serving =
                        numbers().stream().filter(one -> !machine(one).isExcluded()).toList();
                assertThat(serving)
                        .as("%s", broken)
                        .hasSizeGreaterThan(count / 2)
                        .allMatch(
                                from -> serving.stream().noneMatch(to -> blocksCall.test(from, to)))
                        .filteredOn(voters::contains)
                        .hasSizeGreaterThan(1);
            }
        }
        blocksCall = (_, _) -> false;
        var _ = run(120);
        assertThat(machines).noneMatch(Connectivity::isExcluded);
    }

    private static BiPredicate<Integer, Integer> between(int one, int other) {
        return (from, to) -> Set.of(from, to).equals(Set.of(one, other));
    }

    private void start(int count) {
        IntStream.rangeClosed(1, count).forEach(number -> machines.add(new Connectivity(number)));
        for (int from : numbers()) {
            Set<Integer> peers = new HashSet<>(numbers());
            peers.remove(from);
            steps.add(() -> tick(from, peers));
            peers.forEach(to -> steps.add(() -> probe(from, to)));
        }
        Collections.shuffle(steps, random);
        assertThat(run(10)).isEmpty();
    }

    /** Returns a machine's number for each time that it stepped aside or returned. */
    private List<Integer> run(int seconds) {
        List<Integer> changes = new ArrayList<>();
        for (long end = round + seconds * 1_000L / Connectivity.TICK_MS; round < end; round++) {
            List<Boolean> before = machines.stream().map(Connectivity::isExcluded).toList();
            steps.forEach(Runnable::run);
            numbers().stream()
                    .filter(one -> machine(one).isExcluded() != before.get(one - 1))
                    .forEach(changes::add);
        }
        return changes;
    }

    private void tick(int number, Set<Integer> peers) {
        if (!paused.contains(number)) {
            Vote vote = number == leader ? Vote.LEADER : Vote.FOLLOWER;
            boolean votes = voters.contains(number) && !machine(number).isExcluded();
            machine(number)
                    .tick(
                            peers,
                            votes ? vote : Vote.NONE,
                            new WriteShare(lackingDisk.contains(number) ? 1 : 2, 4),
                            syncs.getOrDefault(
                                    number, voters.contains(number) ? QUICK : SyncTimes.UNKNOWN));
        }
    }

    private void probe(int from, int to) {
        // A test that times out takes two ticks.
        if (!paused.contains(from) && round % 2 == 0) {
            boolean fails = paused.contains(to) || blocksCall.or(blocksPort).test(from, to);
            machine(from).onPortsTested(to, fails ? OptionalInt.of(17_001) : OptionalInt.empty());
        }
        if (paused.contains(from) || paused.contains(to) || blocksCall.test(from, to)) {
            return;
        }
        machine(to).onRequest(from, machine(from).reports());
        machine(from).onResponse(to, machine(to).reports());
        for (int i = 0; i < Connectivity.BURST_SIZE; i++) {
            if (!dropsDatagram.test(from, to)) {
                machine(to).onDatagram(from, round * Connectivity.BURST_SIZE + i);
            }
        }
    }

    private Connectivity machine(int number) {
        return machines.get(number - 1);
    }

    private List<Integer> numbers() {
        return IntStream.rangeClosed(1, machines.size()).boxed().toList();
    }
}
