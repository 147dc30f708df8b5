package io.cyxcloud.machine.disk;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.MachineIdentity;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.core.SyncTimes;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directories that a machine was given as disks. Use {@link #open}, which validates and locks
 * them, then {@link #activate}, which formats the new ones, then {@link #watch}. Those three are
 * for one thread; the other methods are thread-safe.
 */
public final class DiskSet implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSet.class);
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final Duration PROBE_PATIENCE = Duration.ofMillis(100);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    /** Receives changes after {@link #activate}, one at a time. It must not block. */
    public interface Listener {
        /** A new disk was formatted, or a failed one has returned. The roster already has it. */
        void added(Disk disk);

        /** A disk has failed or was retired. Its users must close their files. */
        void failed(Disk disk, String reason);
    }

    /** Copies the shared files to a disk. */
    public interface SharedCopier {
        /** Creates or updates the copy in a {@link Disk#shared} directory, durably. */
        void copyTo(Path directory) throws IOException;
    }

    /** Writes to one disk. */
    public interface DiskAction {
        void run(Disk disk) throws IOException;
    }

    private final RosterCopies rosters;
    private final DiskCalls calls = new DiskCalls();
    private final Map<Bay, Inspection> found = new LinkedHashMap<>();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final Semaphore wakeups = new Semaphore(0);
    private final BackgroundThread thread = new BackgroundThread("disk-monitor");
    private Optional<MachineIdentity> identity = Optional.empty();
    private List<Disk> members = List.of();
    private volatile @Nullable DiskMonitor monitor;

    private DiskSet(RosterCopies rosters) {
        this.rosters = rosters;
    }

    /**
     * Validates all directories and locks the formatted ones. Nothing else is written.
     *
     * @param metadataDirectories further disks, which hold no shards
     * @throws OperatorException if a directory is foreign or in use, or they do not belong together
     */
    public static DiskSet open(
            List<Path> directories, List<Path> metadataDirectories, ClusterSecret secret)
            throws IOException {
        DiskSet disks = new DiskSet(new RosterCopies(secret));
        try {
            disks.inspect(
                    Stream.concat(directories.stream(), metadataDirectories.stream())
                            .map(DirectoryTree::absolute)
                            .toList(),
                    directories.size());
            return disks;
        } catch (IOException | RuntimeException e) {
            disks.close();
            throw e;
        }
    }

    private void inspect(List<Path> paths, int shardDiskCount) throws IOException {
        DiskChecks.requireSeparate(paths);
        Map<Path, Future<Inspection>> pending = new LinkedHashMap<>();
        paths.forEach(path -> pending.put(path, calls.submit(() -> Inspection.of(path))));
        Map<Path, Inspection> inspections = new LinkedHashMap<>();
        List<Path> realPaths = new ArrayList<>();
        for (Map.Entry<Path, Future<Inspection>> entry : pending.entrySet()) {
            Inspection inspection;
            try {
                inspection = DiskCalls.await(entry.getValue());
            } catch (IOException e) {
                inspection = unusable(e);
            }
            inspections.put(entry.getKey(), inspection);
            realPaths.add(
                    switch (inspection) {
                        case Inspection.Formatted formatted -> formatted.mount().directory();
                        case Inspection.Blank blank -> blank.mount().directory();
                        case Inspection.Unreadable _, Inspection.Foreign _ -> entry.getKey();
                    });
        }
        DiskChecks.requireSeparate(realPaths);
        identity = DiskChecks.requireOneMachine(inspections);
        inspections.forEach((path, inspection) ->
                found.put(new Bay(path, paths.indexOf(path) >= shardDiskCount, calls), inspection));
        for (Map.Entry<Bay, Inspection> entry : found.entrySet()) {
            if (entry.getValue() instanceof Inspection.Formatted) {
                try {
                    entry.getKey().lock();
                } catch (IOException e) {
                    entry.setValue(unusable(e));
                }
            }
        }
        if (formatted().isEmpty()) {
            requireAllReadable();
        }
        Optional<Roster> known =
                rosters.trusted(formatted()).values().stream().reduce(Roster::merge);
        members =
                formatted().stream().filter(disk -> known.filter(disk::hasLeft).isEmpty()).toList();
    }

    /** Without a usable disk, an unreadable directory may be all that is left of a machine. */
    private void requireAllReadable() {
        found.forEach((bay, inspection) -> {
            if (inspection instanceof Inspection.Unreadable(String reason)) {
                throw DiskChecks.reject(bay.path() + " " + reason);
            }
        });
    }

    private static Inspection unusable(IOException e) throws InterruptedIOException {
        if (e instanceof InterruptedIOException interrupted) {
            throw interrupted;
        }
        return new Inspection.Unreadable("cannot be used: " + Inspection.describe(e));
    }

    /** Returns the machine that the disks belong to; empty before its first start. */
    public Optional<MachineIdentity> identity() {
        return identity;
    }

    /** Returns the absolute paths of all listed directories. */
    public List<Path> directories() {
        return found.keySet().stream().map(Bay::path).toList();
    }

    /** Returns the file systems of the directories that {@link #open} could read. */
    List<Mount> mounts() {
        return found.values().stream()
                .<Mount>flatMap(inspection ->
                        switch (inspection) {
                            case Inspection.Formatted formatted -> Stream.of(formatted.mount());
                            case Inspection.Blank blank -> Stream.of(blank.mount());
                            case Inspection.Unreadable _, Inspection.Foreign _ -> Stream.empty();
                        })
                .toList();
    }

    /** Returns the disks that {@link #open} has found and locked, which may be retired. */
    private List<Disk> formatted() {
        List<Disk> disks = new ArrayList<>();
        found.forEach((bay, inspection) -> {
            if (inspection instanceof Inspection.Formatted formatted) {
                disks.add(new Disk(bay.path(), formatted.label()));
            }
        });
        disks.sort(Comparator.comparingInt(Disk::number));
        return disks;
    }

    /**
     * Merges the disks' copies of the roster.
     *
     * @throws OperatorException if none can be trusted
     */
    public Roster storedRoster() {
        return rosters.merge(formatted());
    }

    public RosterCopies rosters() {
        return rosters;
    }

    /** Returns a disk's copy of the roster, if it is intact. It may be forged. */
    public static Optional<Roster> readRoster(Disk disk) {
        try {
            return Optional.of(RosterFile.read(disk.rosterFile()))
                    .filter(roster -> roster.cluster().equals(disk.label().machine().cluster()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Runs an action on all working disks in parallel. A disk on which it fails or hangs is
     * reported, unless it is full. Does nothing before the first disk is formatted.
     *
     * @throws IOException if it succeeded on no disk
     */
    public void writeToAll(DiskAction action) throws IOException {
        Map<Disk, Future<Disk>> pending = new LinkedHashMap<>();
        for (Disk disk : healthy()) {
            pending.put(
                    disk,
                    calls.submit(() -> {
                        action.run(disk);
                        return disk;
                    }));
        }
        List<String> failures = new ArrayList<>();
        for (Map.Entry<Disk, Future<Disk>> write : pending.entrySet()) {
            try {
                DiskCalls.await(write.getValue(), () -> healthy().contains(write.getKey()));
            } catch (InterruptedIOException e) {
                throw e;
            } catch (IOException e) {
                String reason = Inspection.describe(e);
                failures.add(write.getKey() + ": " + reason);
                if (!DiskCalls.isFull(e)) {
                    reportFailure(write.getKey(), reason);
                }
            }
        }
        if (failures.size() == pending.size() && (!pending.isEmpty() || thread.hasStarted())) {
            throw new IOException("no disk can be written " + failures);
        }
    }

    /**
     * Locks the directories of a machine that has no {@link #identity} yet, and returns a random
     * machine id. The id is stored until the disks have labels, so that a join which is repeated
     * after a crash is recognized.
     *
     * @param remembered disks that servers on this host have had, whose mount points must be
     *     mounted
     * @throws OperatorException if a directory is unmounted, in use or not writable
     */
    public UUID reserveMachineId(List<DiskEntry> remembered) throws IOException {
        Map<Bay, Inspection.Blank> blanks = new LinkedHashMap<>();
        found.forEach((bay, inspection) -> blanks.put(bay, (Inspection.Blank) inspection));
        blanks.forEach((bay, blank) -> {
            Optional<Path> missing = blank.mount().missing(bay.path(), remembered);
            if (missing.isPresent()) {
                throw DiskChecks.reject(
                        "%s is empty because %s is not mounted. Mount it, or use another directory"
                                .formatted(bay.path(), missing.get()));
            }
        });
        List<Path> shared = new ArrayList<>();
        for (Map.Entry<Bay, Inspection.Blank> entry : blanks.entrySet()) {
            try {
                shared.add(entry.getKey().prepare(entry.getValue()));
            } catch (InterruptedIOException e) {
                throw e;
            } catch (IOException e) {
                String advice =
                        e instanceof AccessDeniedException
                                ? ". Use chown to give it to the server's user (10001 in the container image)"
                                : "";
                throw new OperatorException(
                        entry.getKey().path()
                                + " cannot be written: "
                                + Inspection.describe(e)
                                + advice,
                        e);
            }
        }
        found.replaceAll(
                (bay, _) -> new Inspection.Blank(requireNonNull(blanks.get(bay)).mount(), false));
        UUID id =
                shared.stream()
                        .flatMap(directory -> reservedId(directory).stream())
                        .findFirst()
                        .orElseGet(UUID::randomUUID);
        for (Path directory : shared) {
            DurableFiles.replace(directory.resolve(Disk.RESERVED_ID), id + "\n");
        }
        return id;
    }

    private static Optional<UUID> reservedId(Path shared) {
        try {
            return Optional.of(
                    UUID.fromString(Files.readString(shared.resolve(Disk.RESERVED_ID)).strip()));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * Formats the blank directories, and records the state of every disk in the roster.
     *
     * @throws OperatorException if a disk is unknown to the roster or listed in the wrong role, or
     *     none is usable
     */
    public void activate(RosterStore roster, SharedCopier copier) throws IOException {
        DiskMonitor started =
                new DiskMonitor(List.copyOf(found.keySet()), roster, copier, listeners, calls);
        monitor = started;
        started.start(found);
        roster.listen(_ -> wakeups.release());
    }

    /**
     * How the log uses the disks.
     *
     * @param writeMark stays the same only while the log is idle, in which case probes rarely sync
     * @param awaited the local disks whose syncs every write to the log waits for, with the time in
     *     ms that each of their replica's recent syncs has taken at least
     * @param indispensable the disks without which it would stop, however slow they are
     */
    public record LogUse(
            long writeMark, Map<DiskName, Long> awaited, Set<DiskName> indispensable) {}

    /**
     * Starts to detect failed, returning and replaced disks.
     *
     * @param eachRound runs about once a second, on the thread that calls the listeners
     */
    public void watch(Runnable eachRound, Supplier<LogUse> log) {
        thread.wakeWith(wakeups::release);
        thread.start(() -> monitorUntilClosed(eachRound, log));
    }

    /** Returns the working disks by number; before activation, all that are members. */
    public List<Disk> healthy() {
        DiskMonitor active = monitor;
        return active == null ? members : active.healthy();
    }

    /** Returns the sync times of the slowest disk that the log waits for. Does not block. */
    public SyncTimes logSyncs() {
        return monitor().logSyncs();
    }

    /** Returns the working disks that hold shards, by number. */
    public List<Disk> forShards() {
        return healthy().stream().filter(disk -> !isMetadataOnly(disk)).toList();
    }

    /** Returns the working metadata disks by number, or all working disks if there is none. */
    public List<Disk> forMetadata() {
        List<Disk> preferred = healthy().stream().filter(this::isMetadataOnly).toList();
        return preferred.isEmpty() ? healthy() : preferred;
    }

    /** Returns whether a disk is listed as a metadata directory. */
    public boolean isMetadataOnly(Disk disk) {
        return found.keySet().stream()
                .anyMatch(bay -> bay.metadataOnly() && bay.path().equals(disk.root()));
    }

    /** Returns a disk if it is working. */
    public Optional<Disk> disk(int number) {
        return healthy().stream().filter(disk -> disk.number() == number).findFirst();
    }

    /** Returns whether a disk is out of service because its writes hang, crawl or fail. */
    public boolean isStalled(Disk disk) {
        return found.keySet().stream().anyMatch(bay -> bay.stalled().equals(Optional.of(disk)));
    }

    /** Returns whether any disk {@link #isStalled}. */
    public boolean hasStalled() {
        return found.keySet().stream().anyMatch(bay -> bay.stalled().isPresent());
    }

    /** Returns why each listed directory without a working disk has none. */
    public List<String> problems() {
        return monitor().problems();
    }

    public void listen(Listener listener) {
        listeners.add(listener);
    }

    /**
     * Reports an I/O error, without blocking. The disk is taken out of service and tried again
     * later. A full disk has not failed.
     */
    public void reportFailure(Disk disk, String reason) {
        DiskMonitor active = monitor;
        if (active != null) {
            active.report(disk, reason);
            wakeups.release();
        }
    }

    DiskMonitor monitor() {
        return requireNonNull(monitor, "the disks are not activated");
    }

    private void monitorUntilClosed(Runnable eachRound, Supplier<LogUse> log) {
        long nextRoundNs = System.nanoTime() + ROUND.toNanos();
        while (!thread.isStopping()) {
            try {
                var _ = wakeups.tryAcquire(nextRoundNs - System.nanoTime(), TimeUnit.NANOSECONDS);
                var _ = wakeups.drainPermits();
                if (thread.isStopping()) {
                    return;
                }
                if (System.nanoTime() - nextRoundNs >= 0) {
                    nextRoundNs = System.nanoTime() + ROUND.toNanos();
                    eachRound.run();
                    monitor().runRound(PROBE_PATIENCE, log.get());
                } else {
                    monitor().applyReports();
                }
            } catch (InterruptedException e) {
                return;
            } catch (IOException | RuntimeException e) {
                LOG.warn("failed to update the state of the disks: {}", e.toString());
            }
        }
    }

    /** Stops watching, so that nothing is started or formatted while the roles stop. */
    public void stopWatching() {
        thread.stop(STOP_TIMEOUT);
    }

    /** Releases the locks. */
    @Override
    public void close() {
        boolean interrupted = Thread.interrupted(); // an abandoned start must still unlock
        stopWatching();
        for (Bay bay : found.keySet()) {
            try {
                DiskCalls.await(bay.empty(), () -> bay.stalled().isEmpty());
            } catch (IOException e) {
                LOG.warn("failed to unlock {}: {}", bay.path(), e.toString());
            }
        }
        calls.close();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
