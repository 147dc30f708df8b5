package io.cyxcloud.machine.disk;

import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.SyncTimes;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.format.DataFormat;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes disks into and out of service, and keeps the machine's roster entry in line with them. One
 * thread makes all changes; any thread may read, report and listen.
 *
 * <p>A new disk is formatted in this order: lock, roster entry, shared files, label. After a crash
 * before the label, the directory is blank again and its number stays unused.
 */
final class DiskMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);

    /**
     * The other rounds reveal only an unreadable, frozen or read-only disk. A disk that a busy log
     * waits for syncs in every round.
     */
    private static final int ROUNDS_PER_SYNC = 3;

    private static final int IDLE_ROUNDS_PER_SYNC = 60;

    /** The patience when no other disk is quick, so that the whole host may be stalling. */
    private static final int HOST_STALL_ROUNDS = 30;

    /** The patience with a machine's only disk, if other machines can take over. */
    private static final int SOLE_DISK_ROUNDS = 8;

    /** With fewer disks or machines, the log cannot continue without one of them. */
    private static final int REDUNDANT_COUNT = 3;

    private final List<Bay> bays;
    private final RosterStore roster;
    private final DiskSet.SharedCopier copier;
    private final DiskCalls calls;
    private final List<DiskSet.Listener> listeners;
    private final Map<Disk, String> reports = new ConcurrentHashMap<>();
    private final Map<Path, String> problems = new ConcurrentSkipListMap<>();
    private final Map<Disk, Mount> mounts = new HashMap<>();
    private volatile List<Disk> healthy = List.of();
    private volatile SyncTimes logSyncs = SyncTimes.UNKNOWN;
    private long round;
    private long lastMark;
    private long syncedMark;

    /** The disks in the roster at startup, because their paths change as they are found. */
    private List<DiskEntry> atStart = List.of();

    DiskMonitor(
            List<Bay> bays,
            RosterStore roster,
            DiskSet.SharedCopier copier,
            List<DiskSet.Listener> listeners,
            DiskCalls calls) {
        this.bays = bays;
        this.roster = roster;
        this.copier = copier;
        this.listeners = listeners;
        this.calls = calls;
    }

    List<Disk> healthy() {
        return healthy;
    }

    SyncTimes logSyncs() {
        return logSyncs;
    }

    List<String> problems() {
        return problems.entrySet().stream()
                .map(problem -> problem.getKey() + " " + problem.getValue())
                .toList();
    }

    void report(Disk disk, String reason) {
        if (healthy.contains(disk)) {
            reports.putIfAbsent(disk, reason);
        }
    }

    /** Takes the disks that were found at startup into service. */
    void start(Map<Bay, Inspection> found) throws IOException {
        atStart = roster.self().disks();
        boolean isFirstStart = found.values().stream().allMatch(Inspection.Blank.class::isInstance);
        found.forEach((bay, inspection) -> {
            if (inspection instanceof Inspection.Formatted formatted
                    && entry(formatted.label()).isEmpty()) {
                throw DiskChecks.reject(
                        "%s is labelled %s, but the cluster has no such disk. Do not list it"
                                .formatted(bay.path(), formatted.label().name()));
            }
            if (inspection instanceof Inspection.Formatted formatted) {
                Optional<String> problem = wrongRole(bay, formatted.label());
                if (problem.isPresent()) {
                    throw DiskChecks.reject(bay.path() + " " + problem.get());
                }
            }
        });
        // Known disks come first: a blank directory replaces only a disk that is not elsewhere.
        for (Map.Entry<Bay, Inspection> entry : found.entrySet()) {
            if (!(entry.getValue() instanceof Inspection.Blank)) {
                consider(entry.getKey(), entry.getValue());
            }
        }
        if (!healthy.isEmpty()) {
            recordStates();
        }
        for (Map.Entry<Bay, Inspection> entry : found.entrySet()) {
            if (!(entry.getValue() instanceof Inspection.Blank blank)) {
                continue;
            }
            // --resume and recover declare disks lost after this, so the first round decides.
            boolean isUndecided =
                    absent().size() > 1 && missingMount(entry.getKey(), blank).isEmpty();
            if (isFirstStart || !(healthy.isEmpty() || isUndecided)) {
                consider(entry.getKey(), entry.getValue());
            }
        }
        if (healthy.isEmpty()) {
            throw new OperatorException("no disk is usable: " + String.join("; ", problems()));
        }
        recordStates();
    }

    /**
     * Probes the working disks and inspects the other directories.
     *
     * @param patience how long to wait for each, before its result is left to the next round
     */
    void runRound(Duration patience, DiskSet.LogUse log) throws IOException, InterruptedException {
        long writeMark = log.writeMark();
        boolean allSync =
                round < WritePace.QUICK_SYNCS
                        || round
                                        % (writeMark == syncedMark
                                                ? IDLE_ROUNDS_PER_SYNC
                                                : ROUNDS_PER_SYNC)
                                == 0
                        || anyPace(WritePace::isInDoubt);
        round++;
        boolean isBusy = writeMark != lastMark;
        lastMark = writeMark;
        syncedMark = allSync ? writeMark : syncedMark;
        for (Bay bay : filled()) {
            boolean syncs = allSync || (isBusy && bay.pace().isAwaited());
            boolean wasProbing = bay.isProbing();
            Optional<String> failure = bay.probe(patience, syncs);
            if (failure.isEmpty()
                    && wasProbing
                    && !bay.isProbing()) { // that was an earlier round's probe
                failure = bay.probe(patience, syncs);
            }
            failure.ifPresent(reason -> remove(bay, reason));
        }
        filled().forEach(bay -> judgePace(bay, log));
        logSyncs =
                filled().stream()
                        .map(Bay::pace)
                        .filter(WritePace::isAwaited)
                        .map(WritePace::times)
                        .max(Comparator.comparingLong(SyncTimes::sustainedMs))
                        .orElse(SyncTimes.UNKNOWN);
        applyReports();
        if (anyPace(WritePace::isOverdue)) {
            return;
        }
        for (Bay bay : bays) {
            Optional<Inspection> content =
                    bay.disk().isPresent()
                            ? Optional.empty()
                            : bay.inspect(
                                    patience,
                                    comparableTo(bay).anyMatch(other -> other.pace().isQuick()));
            // Without a working disk, a new one would start the machine again with no data.
            if (content.isEmpty()
                    || bay.isBackingOff()
                    || (healthy.isEmpty() && content.get() instanceof Inspection.Blank)) {
                continue;
            }
            consider(bay, content.get());
            if (bay.disk().isPresent()) {
                announce(bay.disk().get());
            }
        }
    }

    List<Bay> filled() {
        return bays.stream().filter(bay -> bay.disk().isPresent()).toList();
    }

    private boolean anyPace(Predicate<WritePace> condition) {
        return filled().stream().map(Bay::pace).anyMatch(condition);
    }

    private String fileSystem(Bay bay) {
        return bay.disk().map(mounts::get).orElseThrow().fileSystem();
    }

    /** Returns the working disks that set the pace for one. An SSD does not for a hard disk. */
    private Stream<Bay> comparableTo(Bay bay) {
        return filled().stream().filter(other -> bay.metadataOnly() || !other.metadataOnly());
    }

    void judgePace(Bay bay, DiskSet.LogUse log) {
        DiskName name = bay.disk().orElseThrow().name();
        bay.pace().onRound(log.awaited().containsKey(name), log.awaited().getOrDefault(name, 0L));
        List<WritePace> others =
                comparableTo(bay)
                        .filter(other -> !fileSystem(other).equals(fileSystem(bay)))
                        .map(Bay::pace)
                        .toList();
        List<MachineEntry> machines = roster.current().members();
        long peerCount =
                bays.stream().filter(other -> bay.metadataOnly() || !other.metadataOnly()).count();
        boolean isSole = peerCount == 1 && machines.size() >= REDUNDANT_COUNT;
        // A slow disk is better than none: it leaves only if the cluster has all the others.
        List<DiskEntry> all = machines.stream().flatMap(one -> one.memberDisks().stream()).toList();
        boolean isDispensable =
                (machines.size() == 1 ? comparableTo(bay).count() : machines.size())
                                >= REDUNDANT_COUNT
                        && all.stream().allMatch(disk -> disk.state().isWorking())
                        && !log.indispensable().contains(name);
        if (bay.pace().hangs(others, isSole ? SOLE_DISK_ROUNDS : HOST_STALL_ROUNDS)) {
            bay.stall();
            remove(bay, "it does not respond");
        } else if (isDispensable
                && bay.pace().isSlow(others, filled().size() > log.awaited().size())) {
            bay.stall();
            remove(bay, "its writes are far slower than those of the other disks");
            bay.backOff();
        }
    }

    /** Removes the disks that were reported as failed or have been retired. */
    void applyReports() throws IOException {
        for (Bay bay : bays) {
            bay.disk()
                    .ifPresent(disk -> {
                        String reason = reports.remove(disk);
                        if (isRetired(disk.label())) {
                            remove(bay, "it was retired");
                        } else if (reason != null) {
                            remove(bay, reason);
                            bay.backOff();
                        }
                    });
        }
        // This thread must not wait for a disk that it may have to remove.
        if (!healthy.isEmpty() && !anyPace(WritePace::isOverdue)) {
            recordStates();
        }
    }

    private void announce(Disk disk) throws IOException {
        reports.remove(disk);
        try {
            copyFilesTo(disk); // again: changes did not reach it until it was in service
            recordStates();
        } finally {
            LOG.info("disk {} is in service", disk);
            listeners.forEach(listener -> listener.added(disk));
        }
    }

    private void remove(Bay bay, String reason) {
        Disk disk = bay.disk().orElseThrow();
        var _ = bay.empty();
        mounts.remove(disk);
        healthy = working();
        problems.put(bay.path(), "is out of service: " + reason);
        LOG.error("disk {} is out of service: {}", disk, reason);
        listeners.forEach(listener -> listener.failed(disk, reason));
    }

    /** Fills an empty bay if its directory can be used, and otherwise records why not. */
    private void consider(Bay bay, Inspection content) throws InterruptedIOException {
        Optional<String> problem;
        try {
            problem =
                    switch (content) {
                        case Inspection.Formatted formatted -> reopen(bay, formatted);
                        case Inspection.Blank blank -> format(bay, blank);
                        case Inspection.Unreadable(String reason) -> Optional.of(reason);
                        case Inspection.Foreign(String reason) -> Optional.of(reason);
                    };
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException | OperatorException | IllegalStateException e) {
            String reason = e instanceof IOException io ? Inspection.describe(io) : e.getMessage();
            problem = Optional.of("cannot be used: " + reason);
            bay.backOff();
        }
        if (problem.isEmpty()) {
            problems.remove(bay.path());
            return;
        }
        var _ = bay.empty();
        if (!problem.get().equals(problems.put(bay.path(), problem.get()))) {
            LOG.warn("{} {}", bay.path(), problem.get());
        }
    }

    private Optional<String> reopen(Bay bay, Inspection.Formatted formatted) throws IOException {
        DiskLabel label = formatted.label();
        if (entry(label).isEmpty()) {
            return Optional.of("holds a disk of another machine or cluster, and is not used");
        }
        if (isRetired(label)) {
            return Optional.of(
                    "holds the retired disk %s, and is not used. Empty it to add it as a new disk"
                            .formatted(label.name()));
        }
        if (working().stream().anyMatch(disk -> disk.number() == label.number())) {
            return Optional.of("holds a copy of disk %s, and is not used".formatted(label.name()));
        }
        Optional<String> wrongRole = wrongRole(bay, label);
        if (wrongRole.isPresent()) {
            return wrongRole;
        }
        PortBlock ports = roster.self().ports();
        for (DiskEntry other : roster.self().memberDisks()) {
            if (other.number() != label.number()
                    && ports.disk(other.number()) == ports.disk(label.number())) {
                return Optional.of(
                        "holds the replaced disk %s, whose port %s has now. Remove that one first"
                                .formatted(label.name(), roster.self().nameOf(other)));
            }
        }
        bay.lock();
        try {
            bay.requireWritable();
            Disk disk = new Disk(bay.path(), label);
            calls.call(() -> {
                if (!label.isIntactIn(disk.root()) || DiskSet.readRoster(disk).isEmpty()) {
                    LOG.warn("disk {} has damaged files, and is being repaired", disk);
                    if (!bay.metadataOnly()) {
                        disk.markSuspect();
                    }
                }
                return disk;
            });
            bay.label(label);
            copyFilesTo(disk);
        } catch (IOException e) {
            if (!DiskCalls.isFull(e)) {
                throw e;
            }
        }
        fill(bay, label, formatted.mount());
        return Optional.empty();
    }

    private Optional<String> wrongRole(Bay bay, DiskLabel label) {
        String advice = bay.metadataOnly() ? "shards. List it without" : "metadata. List it with";
        return entry(label)
                .filter(disk -> disk.metadataOnly() != bay.metadataOnly() && !isRetired(label))
                .map(_ ->
                        "is %s, a disk for %s --metadata-dir. To change its role, drain, remove and empty it"
                                .formatted(label.name(), advice));
    }

    /**
     * Finds a disk that would fail together with a new one, if either is for metadata. A machine
     * with a single file system has no tolerance to lose.
     */
    private Optional<Bay> sharingWithMetadata(Bay bay, Mount mount) {
        List<Bay> sharing =
                filled().stream()
                        .filter(one -> fileSystem(one).equals(mount.fileSystem()))
                        .toList();
        return sharing.stream()
                .filter(_ -> sharing.size() < filled().size())
                .filter(other -> bay.metadataOnly() || other.metadataOnly())
                .findFirst();
    }

    private Optional<Path> missingMount(Bay bay, Inspection.Blank blank) {
        List<DiskEntry> known = new ArrayList<>(atStart);
        known.addAll(roster.self().disks());
        return blank.mount().missing(bay.path(), known);
    }

    private List<DiskEntry> absent() {
        return roster.self().memberDisks().stream().filter(old -> find(old).isEmpty()).toList();
    }

    private Optional<String> format(Bay bay, Inspection.Blank blank) throws IOException {
        Optional<Path> missing = missingMount(bay, blank);
        if (missing.isPresent()) {
            return Optional.of("is not used, because %s is not mounted".formatted(missing.get()));
        }
        // Several empty disks are more likely to be wrongly mounted than new. At other paths, they
        // would widen the erasure code beyond the disks that work.
        List<DiskEntry> absent = absent();
        if (absent.size() > 1) {
            return Optional.of(
                    ("is empty, but is not used, because several disks are missing: %s. Bring them"
                                    + " back, or declare them lost: with 'cyxcloud machine remove --lost' if the"
                                    + " server is ready, and otherwise with the option --resume that it prints")
                            .formatted(absent.stream().map(roster.self()::nameOf).toList()));
        }
        Optional<Bay> sharing = sharingWithMetadata(bay, blank.mount());
        if (sharing.isPresent()) {
            return Optional.of(
                    "is not used, because it shares a file system with %s. A metadata directory needs its own disk"
                            .formatted(sharing.get().path()));
        }
        var _ = bay.prepare(blank);
        UUID random = UUID.randomUUID();
        UUID id = DiskLabel.digest(random);
        roster.updateSelf(self -> withNewDisk(self, id, bay, blank.mount()));
        int number =
                roster.self().disks().stream()
                        .filter(disk -> disk.id().equals(id))
                        .findFirst()
                        .orElseThrow()
                        .number();
        DiskLabel label =
                new DiskLabel(DataFormat.LAYOUT.version(), roster.identity(), number, random);
        copyFilesTo(new Disk(bay.path(), label));
        bay.label(label);
        LOG.info("formatted {} as disk {}", bay.path(), label.name());
        fill(bay, label, blank.mount());
        return Optional.empty();
    }

    /** Replaces the absent disks that were last seen at a path with a new one. */
    private MachineEntry withNewDisk(MachineEntry self, UUID id, Bay bay, Mount mount) {
        Path path = bay.path();
        MachineEntry next = self;
        for (DiskEntry old : self.memberDisks()) {
            if (old.path().equals(path.toString()) && find(old).isEmpty()) {
                next = next.withDisk(old.withState(DiskState.REPLACED));
            }
        }
        return next.withDisk(
                new DiskEntry(
                        next.nextDiskNumber(),
                        id,
                        DiskState.ACTIVE,
                        mount.fileSystem(),
                        path.toString(),
                        mount.point().toString(),
                        DiskEntry.NO_LOG_SLOT,
                        0,
                        bay.metadataOnly()));
    }

    private void fill(Bay bay, DiskLabel label, Mount mount) throws IOException {
        Disk disk = new Disk(bay.path(), label);
        bay.fill(disk);
        mounts.put(disk, mount);
        healthy = working();
    }

    private void copyFilesTo(Disk disk) throws IOException {
        calls.call(() -> {
            copier.copyTo(disk.shared());
            return disk;
        });
        synchronized (roster) {
            calls.call(() -> {
                roster.copyTo(disk);
                return disk;
            });
        }
    }

    private void recordStates() throws IOException {
        MachineEntry self = roster.self();
        if (!withStates(self).equals(self)) {
            roster.updateSelf(this::withStates);
        }
    }

    private MachineEntry withStates(MachineEntry self) {
        MachineEntry next = self;
        for (DiskEntry entry : self.disks()) {
            if (!entry.state().isMember() && find(entry).isEmpty()) {
                continue;
            }
            next =
                    next.withDisk(
                            find(entry)
                                    .map(found -> located(entry, found.getKey(), found.getValue()))
                                    .orElseGet(() -> entry.withState(DiskState.FAILED)));
        }
        return next;
    }

    private static DiskEntry located(DiskEntry entry, Disk disk, Mount mount) {
        return entry.withState(entry.state().isWorking() ? entry.state() : DiskState.ACTIVE)
                .withLocation(mount.fileSystem(), disk.root().toString(), mount.point().toString());
    }

    private Optional<Map.Entry<Disk, Mount>> find(DiskEntry entry) {
        return mounts.entrySet().stream()
                .filter(working -> working.getKey().id().equals(entry.id()))
                .findFirst();
    }

    private Optional<DiskEntry> entry(DiskLabel label) {
        return roster.self()
                .disk(label.number())
                .filter(entry -> entry.id().equals(DiskLabel.digest(label.id())))
                .filter(_ -> label.machine().equals(roster.identity()));
    }

    private boolean isRetired(DiskLabel label) {
        return entry(label).filter(entry -> entry.state() == DiskState.RETIRED).isPresent();
    }

    private List<Disk> working() {
        return mounts.keySet().stream().sorted(Comparator.comparingInt(Disk::number)).toList();
    }
}
