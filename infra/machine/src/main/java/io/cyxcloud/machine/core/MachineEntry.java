package io.cyxcloud.machine.core;

import static java.util.Objects.requireNonNull;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A machine in the roster. Any machine may change the state, so it has its own version. Only the
 * machine itself changes the other fields. Each {@code with} method raises the version if it
 * changes something.
 *
 * @param address the current IP address
 * @param stateDisk the number of the disk that holds the state stores; 0 if none has yet
 * @param disks ordered by number, including the retired ones
 */
public record MachineEntry(
        int number,
        UUID id,
        long version,
        MachineState state,
        long stateVersion,
        String address,
        PortBlock ports,
        int s3Port,
        int stateDisk,
        List<DiskEntry> disks) {
    /** Far more than the changes that a machine can make while its log does not run. */
    private static final long CONFIRMED_STEP = 1_000_000;

    /** Ties are broken by content, so that all machines choose the same entry. */
    private static final Comparator<MachineEntry> BY_VERSION =
            Comparator.comparingLong(MachineEntry::version)
                    .thenComparing(MachineEntry::address)
                    .thenComparingInt(entry -> entry.ports().first())
                    .thenComparingInt(MachineEntry::s3Port)
                    .thenComparingInt(MachineEntry::stateDisk)
                    .thenComparing(entry -> entry.disks().toString());

    private static final Comparator<MachineEntry> BY_STATE =
            Comparator.comparing((MachineEntry entry) -> entry.state() == MachineState.REMOVED)
                    .thenComparingLong(MachineEntry::stateVersion)
                    .thenComparing(MachineEntry::state);

    public MachineEntry {
        requireNonNull(id, "id");
        requireNonNull(state, "state");
        requireNonNull(address, "address");
        requireNonNull(ports, "ports");
        disks = disks.stream().sorted(Comparator.comparingInt(DiskEntry::number)).toList();
        if (number < 1 || disks.stream().map(DiskEntry::number).distinct().count() < disks.size()) {
            throw new IllegalArgumentException(
                    "machine " + number + ": invalid or repeated number");
        }
    }

    /** Returns the entry of a new machine, which has no disks yet. */
    public static MachineEntry of(
            int number, UUID id, String address, PortBlock ports, int s3Port) {
        return new MachineEntry(
                number, id, 1, MachineState.ACTIVE, 1, address, ports, s3Port, 0, List.of());
    }

    /** Returns the machine's name, as in {@code m1}. */
    public String name() {
        return "m" + number;
    }

    public Optional<DiskEntry> disk(int diskNumber) {
        return disks.stream().filter(disk -> disk.number() == diskNumber).findFirst();
    }

    public DiskName nameOf(DiskEntry disk) {
        return new DiskName(number, disk.number());
    }

    /** Returns the disks that are neither replaced nor retired, including failed ones. */
    public List<DiskEntry> memberDisks() {
        return disks.stream().filter(disk -> disk.state().isMember()).toList();
    }

    /** Returns the member disks that store shards. */
    public List<DiskEntry> shardDisks() {
        return memberDisks().stream().filter(disk -> !disk.metadataOnly()).toList();
    }

    /**
     * Returns how many log slots the machine may use. The last one lets a replica on a metadata
     * disk catch up while three others still run.
     */
    public int logSlotCount() {
        return PortBlock.LOG_SLOTS - (disks.stream().anyMatch(DiskEntry::metadataOnly) ? 0 : 1);
    }

    /** Returns the disks that may still have data: the members, and those that were replaced. */
    public List<DiskEntry> knownDisks() {
        return disks.stream().filter(disk -> disk.state() != DiskState.RETIRED).toList();
    }

    /**
     * Returns an unused disk number whose port no member disk has.
     *
     * @throws IllegalStateException if the machine has {@link PortBlock#DISKS_MAX} member disks
     */
    public int nextDiskNumber() {
        Set<Integer> taken =
                memberDisks().stream()
                        .map(disk -> ports.disk(disk.number()))
                        .collect(Collectors.toSet());
        if (taken.size() >= PortBlock.DISKS_MAX) {
            throw new IllegalStateException(
                    "a machine can have at most " + PortBlock.DISKS_MAX + " disks");
        }
        int next = disks.isEmpty() ? 1 : disks.getLast().number() + 1;
        while (taken.contains(ports.disk(next))) {
            next++;
        }
        return next;
    }

    /** Returns the entry in another state. A removed machine stays removed. */
    public MachineEntry withState(MachineState next) {
        return state == next || state == MachineState.REMOVED
                ? this
                : new MachineEntry(
                        number,
                        id,
                        version,
                        next,
                        stateVersion + 1,
                        address,
                        ports,
                        s3Port,
                        stateDisk,
                        disks);
    }

    /**
     * Returns the entry with a version that no earlier copy reaches by itself. A disk that was away
     * and starts alone changes its copy too, when it notes that the others are missing.
     */
    public MachineEntry confirmed() {
        return new MachineEntry(
                number,
                id,
                version + CONFIRMED_STEP,
                state,
                stateVersion,
                address,
                ports,
                s3Port,
                stateDisk,
                disks);
    }

    public MachineEntry withAddress(String newAddress) {
        return changed(newAddress, s3Port, stateDisk, disks);
    }

    public MachineEntry withS3Port(int newS3Port) {
        return changed(address, newS3Port, stateDisk, disks);
    }

    public MachineEntry withStateDisk(int diskNumber) {
        return changed(address, s3Port, diskNumber, disks);
    }

    /** Adds a disk, or replaces the one with its number. */
    public MachineEntry withDisk(DiskEntry disk) {
        List<DiskEntry> all =
                Stream.concat(
                                disks.stream().filter(other -> other.number() != disk.number()),
                                Stream.of(disk))
                        .sorted(Comparator.comparingInt(DiskEntry::number))
                        .toList();
        return changed(address, s3Port, stateDisk, all);
    }

    /** Changes a disk, if the machine has one with this number. */
    public MachineEntry withDisk(int diskNumber, UnaryOperator<DiskEntry> change) {
        return disk(diskNumber).map(change).map(this::withDisk).orElse(this);
    }

    /**
     * Combines two copies of one machine's entry. The result has every disk of both, and keeps
     * removals, retirements and the highest log stamps.
     *
     * @throws IllegalArgumentException if they describe different machines
     */
    public MachineEntry merge(MachineEntry other) {
        if (number != other.number || !id.equals(other.id)) {
            throw new IllegalArgumentException(
                    "two machines have the number %d: %s and %s".formatted(number, id, other.id));
        }
        boolean isNewer = BY_VERSION.compare(this, other) >= 0;
        MachineEntry newer = isNewer ? this : other;
        MachineEntry older = isNewer ? other : this;
        MachineEntry decided = BY_STATE.compare(this, other) >= 0 ? this : other;
        Map<Integer, DiskEntry> all = new TreeMap<>();
        newer.disks.forEach(disk -> all.put(disk.number(), disk));
        for (DiskEntry disk : older.disks) {
            all.merge(
                    disk.number(),
                    disk,
                    (kept, old) ->
                            (old.state() == DiskState.RETIRED
                                            ? kept.withState(DiskState.RETIRED)
                                            : kept)
                                    .withLogStamp(old.logStamp()));
        }
        return new MachineEntry(
                number,
                id,
                newer.version,
                decided.state,
                decided.stateVersion,
                newer.address,
                newer.ports,
                newer.s3Port,
                newer.stateDisk,
                List.copyOf(all.values()));
    }

    private MachineEntry changed(
            String newAddress, int newS3Port, int newStateDisk, List<DiskEntry> newDisks) {
        boolean same =
                newAddress.equals(address)
                        && newS3Port == s3Port
                        && newStateDisk == stateDisk
                        && newDisks.equals(disks);
        return same
                ? this
                : new MachineEntry(
                        number,
                        id,
                        version + 1,
                        state,
                        stateVersion,
                        newAddress,
                        ports,
                        newS3Port,
                        newStateDisk,
                        newDisks);
    }
}
