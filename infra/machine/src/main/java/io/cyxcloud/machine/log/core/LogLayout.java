package io.cyxcloud.machine.log.core;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import io.cyxcloud.kafka.broker.core.LogState;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.Roster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Chooses the brokers that vote and hold all partitions. */
public final class LogLayout {
    /** The number of replicas and voters, if there are enough disks. */
    public static final int REPLICAS_MAX = 3;

    /** A replica that is down this long while another one on its machine is up is broken. */
    public static final long BROKEN_AFTER_MS = 30_000;

    /** A spare replaces a machine that is down this long. It exceeds the time for a reboot. */
    public static final long REPLACE_AFTER_MS = 300_000;

    /** A failure or a drain does not take the log below this number of replicas. */
    private static final int REPLICAS_MIN = 2;

    private static final Set<DiskState> STAYING = Set.of(DiskState.ACTIVE, DiskState.FAILED);

    private LogLayout() {}

    /**
     * Returns how many replicas a machine should run. Every active machine runs one, and fewer than
     * three machines share the rest.
     */
    public static int quota(Roster roster, int machine) {
        Map<Integer, Integer> quotas = new HashMap<>();
        int total = 0;
        for (int round = 0; round < REPLICAS_MAX; round++) {
            for (MachineEntry entry : roster.machines()) {
                if (diskCount(entry, Set.of(DiskState.ACTIVE)) > round
                        && (round == 0 || total < REPLICAS_MAX)) {
                    quotas.merge(entry.number(), 1, Integer::sum);
                    total++;
                }
            }
        }
        return quotas.getOrDefault(machine, 0);
    }

    /**
     * Returns how many of these replicas must have a record before it is acknowledged, so that it
     * is on two machines, or on two disks if there is only one machine.
     */
    public static int minInSync(Collection<Integer> replicas) {
        Map<Integer, Long> byMachine =
                replicas.stream().collect(groupingBy(BrokerIds::machine, counting()));
        return byMachine.size() < 2
                ? Math.clamp(replicas.size(), 1, 2)
                : Math.toIntExact(Collections.max(byMachine.values())) + 1;
    }

    /**
     * Orders a partition's replicas so that the preferred leaders are spread over the machines. On
     * one machine, a single leader needs fewer requests and syncs. Metadata disks come first.
     */
    public static List<Integer> assignment(
            Collection<Integer> replicas, int partition, Roster roster) {
        List<Integer> ordered = new ArrayList<>(new TreeSet<>(replicas));
        Collections.rotate(ordered, machineCount(replicas) > 1 ? -partition : 0);
        ordered.sort(Comparator.comparing(id -> !isOnMetadataDisk(roster, id)));
        return List.copyOf(ordered);
    }

    /**
     * Returns the brokers that should vote and hold all partitions. They are on as many machines as
     * possible, then on metadata disks, and otherwise the present ones, so a broker that is down
     * for a while stays.
     */
    public static Set<Integer> target(LogState log, Roster roster) {
        List<Integer> candidates =
                new ArrayList<>(
                        log.brokers().keySet().stream()
                                .filter(id -> log.isLive(id) || log.voters().contains(id))
                                .filter(id -> !isUnwanted(log, roster, id))
                                .toList());
        secondMachine(log, roster, candidates).ifPresent(candidates::add);
        Set<Integer> chosen = new TreeSet<>();
        Comparator<Integer> preference =
                Comparator.comparingLong((Integer id) -> countOnMachine(chosen, id))
                        .thenComparing(id -> log.downMs(id) >= REPLACE_AFTER_MS)
                        .thenComparing(id -> !isOnMetadataDisk(roster, id))
                        .thenComparing(id -> !log.voters().contains(id))
                        .thenComparing(id -> !log.holdsPartitions(id))
                        .thenComparing(Comparator.naturalOrder());
        IntStream.range(0, REPLICAS_MAX)
                .forEach(_ ->
                        candidates.stream()
                                .filter(id -> !chosen.contains(id))
                                .min(preference)
                                .ifPresent(chosen::add));
        int missingCount = Math.max(0, floor(roster) - chosen.size());
        chosen.addAll(
                log.voters().stream()
                        .filter(id -> !chosen.contains(id) && log.brokers().containsKey(id))
                        .filter(id -> state(roster, id) != DiskState.RETIRED)
                        .sorted(
                                Comparator.comparing((Integer id) -> !log.isLive(id))
                                        .thenComparing(Comparator.naturalOrder()))
                        .limit(missingCount)
                        .toList());
        return chosen.isEmpty() ? log.voters() : chosen;
    }

    /**
     * Returns a voter that must stay until it has a successor, because the log would otherwise
     * acknowledge records that are on one machine only.
     */
    private static Optional<Integer> secondMachine(
            LogState log, Roster roster, List<Integer> wanted) {
        return log.voters().stream()
                .filter(id -> machineCount(wanted) == 1 && log.brokers().containsKey(id))
                .filter(id -> BrokerIds.machine(id) != BrokerIds.machine(wanted.getFirst()))
                .filter(id -> state(roster, id) != DiskState.RETIRED)
                .filter(id ->
                        roster.machine(BrokerIds.machine(id))
                                .filter(entry -> diskCount(entry, STAYING) > 0)
                                .isPresent())
                .min(Comparator.naturalOrder());
    }

    /**
     * Returns whether any two machines with a voter have the quorum, and can do without a third.
     * That includes the two that remain while a failed voter awaits its replacement.
     */
    public static boolean canSpareMachine(Set<Integer> voters, int memberCount) {
        return memberCount >= REPLICAS_MAX
                && voters.size() >= 2
                && voters.size() <= REPLICAS_MAX
                && machineCount(voters) == voters.size();
    }

    /**
     * Returns the serving voters that writes wait for. One that has caught up stays among them if
     * it falls behind, because writes wait for it again each time that it is back in sync.
     *
     * @param before the previous result
     */
    public static Set<Integer> awaited(LogState log, Set<Integer> serving, Set<Integer> before) {
        return serving.stream()
                .filter(log.voters()::contains)
                .filter(id -> before.contains(id) || log.isCaughtUp(id))
                .collect(toSet());
    }

    /** Returns the disks whose loss would leave these voters without a quorum. */
    public static Set<DiskName> indispensable(Set<Integer> voters) {
        return voters.size() < REPLICAS_MAX
                ? voters.stream().map(BrokerIds::disk).collect(toSet())
                : Set.of();
    }

    static long machineCount(Collection<Integer> ids) {
        return ids.stream().map(BrokerIds::machine).distinct().count();
    }

    /** Returns whether a broker should be replaced without waiting for it. */
    static boolean isUnwanted(LogState log, Roster roster, int id) {
        return state(roster, id) != DiskState.ACTIVE
                || (!log.isLive(id)
                        && log.brokers().keySet().stream()
                                .filter(log::isLive)
                                .map(BrokerIds::disk)
                                .anyMatch(BrokerIds.disk(id)::equals))
                || (log.downMs(id) >= BROKEN_AFTER_MS
                        && log.brokers().keySet().stream()
                                .filter(log::isLive)
                                .anyMatch(other ->
                                        BrokerIds.machine(other) == BrokerIds.machine(id)));
    }

    /**
     * Returns the state of a broker's disk, taking its machine's state into account. A disk that
     * this copy of the roster does not have yet is active.
     */
    public static DiskState state(Roster roster, int brokerId) {
        DiskName name = BrokerIds.disk(brokerId);
        DiskState disk = entry(roster, name).map(DiskEntry::state).orElse(DiskState.ACTIVE);
        return switch (roster.machine(name.machine())
                .map(MachineEntry::state)
                .orElse(MachineState.ACTIVE)) {
            case ACTIVE -> disk;
            case DRAINING -> disk == DiskState.ACTIVE ? DiskState.DRAINING : disk;
            case REMOVED -> DiskState.RETIRED;
        };
    }

    private static boolean isOnMetadataDisk(Roster roster, int brokerId) {
        return entry(roster, BrokerIds.disk(brokerId)).filter(DiskEntry::metadataOnly).isPresent();
    }

    private static Optional<DiskEntry> entry(Roster roster, DiskName name) {
        return roster.machine(name.machine()).flatMap(machine -> machine.disk(name.disk()));
    }

    private static int floor(Roster roster) {
        long staying =
                roster.machines().stream().mapToLong(entry -> diskCount(entry, STAYING)).sum();
        return Math.clamp(staying, 1, REPLICAS_MIN);
    }

    private static long diskCount(MachineEntry machine, Set<DiskState> states) {
        return machine.state() == MachineState.ACTIVE
                ? machine.disks().stream().filter(disk -> states.contains(disk.state())).count()
                : 0;
    }

    private static long countOnMachine(Set<Integer> ids, int id) {
        return ids.stream().filter(one -> BrokerIds.machine(one) == BrokerIds.machine(id)).count();
    }
}
