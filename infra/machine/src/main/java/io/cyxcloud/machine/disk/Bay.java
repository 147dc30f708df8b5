package io.cyxcloud.machine.disk;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One listed directory, which holds a working disk or waits for one. Time is counted in rounds of
 * {@link DiskSet}'s monitor. For the monitor's thread.
 */
final class Bay {
    /**
     * The result of a probe. {@code writeError} is null if the write succeeded, or the disk is only
     * full.
     */
    private record Probe(
            boolean isPresent, @Nullable String writeError, boolean isSynced, long elapsedMs) {}

    private interface Write {
        void run() throws IOException;
    }

    /** After an I/O error a disk is tried again, at intervals that double up to the maximum. */
    private static final int RETRY_ROUNDS_MIN = 15;

    /** Below repair's default grace period, so that a disk is not rebuilt while it waits. */
    private static final int RETRY_ROUNDS_MAX = 600;

    private final Path path;
    private final boolean metadataOnly;
    private final DiskCalls calls;
    private @Nullable DiskLock lock;
    private @Nullable DeviceProbe device;
    private Future<Path> released;
    private @Nullable Disk disk;
    private @Nullable Future<Probe> probe;
    private @Nullable Future<Inspection> inspection;
    private @Nullable Inspection previous;
    private WritePace pace = new WritePace();
    private volatile @Nullable Disk stalled;
    private int retryRounds = RETRY_ROUNDS_MIN;
    private int roundsUntilRetry;
    private int workingRounds;

    Bay(Path path, boolean metadataOnly, DiskCalls calls) {
        this.path = path;
        this.metadataOnly = metadataOnly;
        this.calls = calls;
        this.released = CompletableFuture.completedFuture(path);
    }

    Path path() {
        return path;
    }

    /** Returns whether it was listed as a metadata directory. Thread-safe. */
    boolean metadataOnly() {
        return metadataOnly;
    }

    Optional<Disk> disk() {
        return Optional.ofNullable(disk);
    }

    /** Locks the directory unless it is locked, creating it if necessary. */
    void lock() throws IOException {
        if (lock == null) {
            DiskCalls.await(released);
            lock = calls.call(() -> DiskLock.acquire(path));
        }
    }

    /** Checks that the locked directory accepts a durable write. */
    void requireWritable() throws IOException {
        calls.call(this::writeFile);
    }

    private boolean writeFile() throws IOException {
        Path shared =
                DurableFiles.createDirectories(
                        path.resolve(Disk.SHARED), DurableFiles.PRIVATE_DIRECTORY);
        DurableFiles.replace(shared.resolve("probe"), "probe\n");
        return Files.deleteIfExists(shared.resolve("probe"));
    }

    /** Prepares a blank directory for the shared files, and returns the directory for them. */
    Path prepare(Inspection.Blank blank) throws IOException {
        if (blank.hasRemnants()) {
            // Before the lock is created: with both, the directory would look like a damaged disk.
            calls.call(() -> {
                for (String entry : Inspection.ROLE_ENTRIES) {
                    DirectoryTree.delete(path.resolve(entry));
                }
                return path;
            });
        }
        lock();
        Path shared = path.resolve(Disk.SHARED);
        return calls.call(() -> {
            if (DiskLabel.existsIn(path)) {
                throw new IOException("another process has just formatted it");
            }
            return DurableFiles.createDirectories(shared, DurableFiles.PRIVATE_DIRECTORY);
        });
    }

    void label(DiskLabel label) throws IOException {
        calls.call(() -> {
            label.write(path);
            Files.deleteIfExists(path.resolve(Disk.SHARED).resolve(Disk.RESERVED_ID));
            return label;
        });
    }

    void fill(Disk working) throws IOException {
        device = calls.call(() -> new DeviceProbe(path));
        disk = working;
        pace = new WritePace();
        workingRounds = 0;
        roundsUntilRetry = 0;
    }

    /** Gives up the disk and closes its files, so that the file system can be unmounted. */
    Future<Path> empty() {
        DiskLock held = lock;
        DeviceProbe reader = device;
        lock = null;
        device = null;
        disk = null;
        probe = null;
        previous = null;
        if (held == null) {
            return released;
        }
        released =
                calls.submit(() -> {
                    try (held;
                            reader) {
                        return path;
                    }
                });
        return released;
    }

    /** Delays the next use of what is in the directory now. */
    void backOff() {
        roundsUntilRetry = retryRounds;
        retryRounds = Math.min(2 * retryRounds, RETRY_ROUNDS_MAX);
    }

    boolean isBackingOff() {
        return roundsUntilRetry > 0;
    }

    boolean isProbing() {
        return probe != null;
    }

    WritePace pace() {
        return pace;
    }

    /**
     * Keeps the disk from returning until its writes are quick again. Call it before {@link
     * #empty}.
     */
    void stall() {
        stalled = disk;
        pace = new WritePace();
    }

    /** Returns the disk that is out of service because of its writes. Thread-safe. */
    Optional<Disk> stalled() {
        return Optional.ofNullable(stalled);
    }

    /**
     * Runs a round for a working disk, and returns why it has failed. {@link #pace} shows whether
     * it hangs.
     */
    Optional<String> probe(Duration patience, boolean syncs) throws InterruptedException {
        DiskLock held = requireNonNull(lock);
        DeviceProbe reader = requireNonNull(device);
        if (++workingRounds > RETRY_ROUNDS_MAX) {
            retryRounds = RETRY_ROUNDS_MIN;
        }
        Probe result =
                advance(
                        () -> held.isInPlace() && DiskLabel.existsIn(path) && reader.isIntact(),
                        syncs ? held::write : held::checkWritable,
                        syncs,
                        patience);
        if (result != null && result.writeError() != null) {
            stall();
            return Optional.of("it cannot be written: " + result.writeError());
        }
        return result == null || result.isPresent()
                ? Optional.empty()
                : Optional.of("its directory was deleted or unmounted, or its label is unreadable");
    }

    /** Runs a round for a stalled disk, and returns whether it has recovered or is gone. */
    private boolean hasRecovered(Disk old, Duration patience, boolean mustBeQuick)
            throws InterruptedException {
        Probe result = advance(() -> old.label().isIntactIn(path), this::writeFile, true, patience);
        return result != null
                && (!result.isPresent() || (mustBeQuick ? pace.isQuick() : result.isSynced()));
    }

    /** Starts a probe unless one is running. Returns null if it takes long. */
    private @Nullable Probe advance(
            BooleanSupplier isPresent, Write write, boolean syncs, Duration patience)
            throws InterruptedException {
        if (probe == null) {
            probe =
                    calls.submit(() ->
                            isPresent.getAsBoolean()
                                    ? time(write, syncs)
                                    : new Probe(false, null, false, 0));
        }
        Probe result = DiskCalls.poll(probe, patience).orElse(null);
        if (result == null) {
            pace.onWaiting();
        } else {
            probe = null;
            pace.onWritten(result.isSynced(), result.elapsedMs());
        }
        return result;
    }

    private static Probe time(Write write, boolean syncs) {
        long startNs = System.nanoTime();
        try {
            write.run();
        } catch (IOException e) {
            if (!DiskCalls.isFull(e)) {
                return new Probe(true, Inspection.describe(e), false, 0);
            }
        }
        return new Probe(
                true, null, syncs, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
    }

    /**
     * Runs a round for an empty bay. Returns the content once it has been the same twice in a row,
     * so that a directory is left alone while it is being deleted or mounted.
     *
     * @param mustBeQuick whether a stalled disk needs more than one successful write to return
     */
    Optional<Inspection> inspect(Duration patience, boolean mustBeQuick)
            throws InterruptedException {
        roundsUntilRetry = Math.max(0, roundsUntilRetry - 1);
        Disk old = stalled;
        if (old != null && !(released.isDone() && hasRecovered(old, patience, mustBeQuick))) {
            return Optional.empty();
        }
        stalled = null;
        if (inspection == null) {
            inspection = calls.submit(() -> Inspection.of(path));
        }
        Optional<Inspection> found = DiskCalls.poll(inspection, patience);
        if (found.isEmpty()) {
            return found;
        }
        inspection = null;
        boolean isStable = found.get().equals(previous);
        if (!isStable && previous != null && found.get() instanceof Inspection.Blank) {
            roundsUntilRetry = 0; // a new file system deserves a new attempt
        }
        previous = found.get();
        return isStable ? found : Optional.empty();
    }
}
