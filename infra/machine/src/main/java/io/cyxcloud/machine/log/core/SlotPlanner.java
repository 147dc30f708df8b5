package io.cyxcloud.machine.log.core;

import io.cyxcloud.kafka.broker.core.LogState;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.Roster;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides which disks of one machine have a log slot. A working disk with a slot runs a replica. A
 * disk keeps its slot for as long as Kafka uses its replica, because the quorum stores the address.
 */
public final class SlotPlanner {
    /**
     * What the machine knows beyond the roster.
     *
     * @param working the numbers of the disks that can be used
     * @param broken those whose replica keeps failing, as on a full disk
     * @param boundSlots the slots whose ports a replica still has, even if it is stopping
     */
    public record Local(Set<Integer> working, Set<Integer> broken, Set<Integer> boundSlots) {}

    /**
     * A decision.
     *
     * @param changes the new slot, or {@link DiskEntry#NO_LOG_SLOT}, by disk number
     * @param joining the disks that get a slot for a new replica
     * @param obsolete the disks whose log directory Kafka no longer knows, and which may be deleted
     */
    public record Plan(
            Map<Integer, Integer> changes, Set<Integer> joining, Set<Integer> obsolete) {}

    private SlotPlanner() {}

    /**
     * Decides for one machine of the roster.
     *
     * @param log empty while no local replica has caught up; no slot is released then
     */
    public static Plan plan(Roster roster, int number, Local local, Optional<LogState> log) {
        MachineEntry machine = roster.machine(number).orElseThrow();
        Set<Integer> needed = disks(number, log.stream().flatMap(state -> needed(state, roster)));
        Set<Integer> registered =
                disks(number, log.stream().flatMap(state -> state.brokers().keySet().stream()));
        Set<Integer> wanted =
                wanted(machine, count(roster, machine, local, log), local, needed, log.isPresent());
        TreeSet<Integer> free =
                IntStream.range(0, machine.logSlotCount())
                        .boxed()
                        .collect(Collectors.toCollection(TreeSet::new));
        free.removeAll(local.boundSlots());
        machine.disks().forEach(disk -> free.remove(disk.logSlot()));
        Map<Integer, Integer> changes = new TreeMap<>();
        Set<Integer> joining = new TreeSet<>();
        Set<Integer> obsolete = new TreeSet<>();
        for (DiskEntry disk : machine.disks()) {
            int n = disk.number();
            boolean works = local.working().contains(n);
            if (wanted.contains(n) || needed.contains(n)) {
                if (!hasSlot(disk) && works && !free.isEmpty()) {
                    changes.put(n, free.removeFirst());
                    joining.add(n);
                }
            } else if (log.isPresent() && hasSlot(disk)) {
                changes.put(n, DiskEntry.NO_LOG_SLOT);
            } else if (log.isPresent() && works && !registered.contains(n)) {
                obsolete.add(n);
            }
        }
        joining.removeAll(needed);
        return new Plan(changes, joining, obsolete);
    }

    /** A machine runs more than one replica only if the log can use them. */
    private static int count(
            Roster roster, MachineEntry machine, Local local, Optional<LogState> log) {
        long usable =
                machine.disks().stream()
                        .filter(disk -> hasSlot(disk) && local.working().contains(disk.number()))
                        .count();
        if (log.isPresent()) {
            Set<Integer> target = LogLayout.target(log.get(), roster);
            usable =
                    target.size() < LogLayout.REPLICAS_MAX
                            ? LogLayout.REPLICAS_MAX
                            : disks(machine.number(), target.stream()).size();
        }
        return (int) Math.min(Math.max(1, usable), LogLayout.quota(roster, machine.number()));
    }

    private static Stream<Integer> needed(LogState log, Roster roster) {
        return Stream.of(
                        log.voters().stream(),
                        log.brokers().keySet().stream().filter(log::holdsPartitions),
                        LogLayout.target(log, roster).stream())
                .flatMap(ids -> ids);
    }

    private static Set<Integer> disks(int machine, Stream<Integer> brokerIds) {
        return brokerIds
                .filter(id -> BrokerIds.machine(id) == machine)
                .map(id -> BrokerIds.disk(id).disk())
                .collect(Collectors.toSet());
    }

    /**
     * Prefers metadata disks, then the present replicas, then disks that do not share a file
     * system. A replica moves only while the log runs.
     */
    private static Set<Integer> wanted(
            MachineEntry machine, int quota, Local local, Set<Integer> needed, boolean mayMove) {
        List<DiskEntry> rest = new ArrayList<>(machine.disks());
        rest.removeIf(disk ->
                disk.state() != DiskState.ACTIVE || !local.working().contains(disk.number()));
        Set<Integer> wanted = new HashSet<>();
        Set<String> fileSystems = new HashSet<>();
        Comparator<DiskEntry> preference =
                Comparator.comparing((DiskEntry disk) -> local.broken().contains(disk.number()))
                        .thenComparing(disk -> !(mayMove && disk.metadataOnly()))
                        .thenComparing(disk -> !needed.contains(disk.number()))
                        .thenComparing(disk -> !hasSlot(disk))
                        .thenComparing(disk -> !disk.metadataOnly())
                        .thenComparing(disk -> fileSystems.contains(disk.fileSystem()))
                        .thenComparingInt(DiskEntry::number);
        while (wanted.size() < quota && !rest.isEmpty()) {
            rest.sort(preference);
            DiskEntry best = rest.removeFirst();
            wanted.add(best.number());
            fileSystems.add(best.fileSystem());
        }
        return wanted;
    }

    private static boolean hasSlot(DiskEntry disk) {
        return disk.logSlot() != DiskEntry.NO_LOG_SLOT;
    }
}
