package io.cyxcloud.server.machine.disk;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.server.process.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * One listed directory, which holds a working disk or waits for one. Time is counted in rounds of
 * {@link DiskSet}'s monitor, so a pause of the whole process does not look like a hanging disk. For
 * the monitor's thread.
 */
final class Bay {
    /** A saturated disk can take seconds for one read, and has not failed. */
    private static final int HANG_ROUNDS = 8;

    /** After an I/O error a disk is tried again, at intervals that double up to the maximum. */
    private static final int RETRY_ROUNDS_MIN = 15;

    private static final int RETRY_ROUNDS_MAX = 900;

    private final Path path;
    private final DiskCalls calls;
    private @Nullable DiskLock lock;
    private @Nullable DeviceProbe device;
    private Future<Path> released;
    private @Nullable Disk disk;
    private @Nullable Future<Boolean> probe;
    private @Nullable Future<Inspection> inspection;
    private @Nullable Inspection previous;
    private int probeRounds;
    private int retryRounds = RETRY_ROUNDS_MIN;
    private int roundsUntilRetry;
    private int workingRounds;

    Bay(Path path, DiskCalls calls) {
        this.path = path;
        this.calls = calls;
        this.released = CompletableFuture.completedFuture(path);
    }

    Path path() {
        return path;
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
        calls.call(() -> {
            Path shared =
                    DurableFiles.createDirectories(path.resolve(Disk.SHARED), RunDirectory.PRIVATE);
            DurableFiles.replace(shared.resolve("probe"), "probe\n");
            return Files.deleteIfExists(shared.resolve("probe"));
        });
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
            return DurableFiles.createDirectories(shared, RunDirectory.PRIVATE);
        });
    }

    void label(DiskLabel label) throws IOException {
        calls.call(() -> {
            label.write(path);
            return label;
        });
    }

    void fill(Disk working) throws IOException {
        device = calls.call(() -> new DeviceProbe(path));
        disk = working;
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

    /** Runs a round for a working disk, and returns why it has failed. */
    Optional<String> probe(Duration patience) throws InterruptedException {
        DiskLock held = requireNonNull(lock);
        DeviceProbe reader = requireNonNull(device);
        if (probe == null) {
            probe =
                    calls.submit(() ->
                            held.isInPlace() && DiskLabel.existsIn(path) && reader.isReadable());
            probeRounds = 0;
        }
        if (++workingRounds > RETRY_ROUNDS_MAX) {
            retryRounds = RETRY_ROUNDS_MIN;
        }
        Optional<Boolean> present = DiskCalls.poll(probe, patience);
        if (present.isEmpty()) {
            return ++probeRounds >= HANG_ROUNDS
                    ? Optional.of("it does not respond")
                    : Optional.empty();
        }
        probe = null;
        return present.get()
                ? Optional.empty()
                : Optional.of("its directory was deleted or unmounted, or cannot be read");
    }

    /**
     * Runs a round for an empty bay. Returns the content once it has been the same twice in a row,
     * so that a directory is left alone while it is being deleted or mounted.
     */
    Optional<Inspection> inspect(Duration patience) throws InterruptedException {
        roundsUntilRetry = Math.max(0, roundsUntilRetry - 1);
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
