package io.cyxcloud.server.machine;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the disk that holds a machine's state stores. They have only checksums, so no state is
 * used but that of the disk which the roster names. For one thread at a time.
 */
final class StateDisk {
    private static final Logger LOG = LoggerFactory.getLogger(StateDisk.class);

    /** One period in which a disk holds the state. Thread-safe. */
    final class Choice {
        private final Disk disk;
        private boolean isPrepared; // guarded by the disk's lock

        private Choice(Disk disk, boolean isPrepared) {
            this.disk = disk;
            this.isPrepared = isPrepared;
        }

        Disk disk() {
            return disk;
        }

        /**
         * Deletes the state that the disk had before. Call it before opening a store. Blocks.
         *
         * @throws IOException if that fails, or a later choice has replaced this one first
         */
        void prepare() throws IOException, InterruptedException {
            // A deletion that hung must end before a later choice of this disk creates its stores.
            synchronized (locks.computeIfAbsent(disk, _ -> new Object())) {
                if (!isPrepared && !equals(current)) {
                    throw new IOException("the state stores have left " + disk);
                }
                if (!isPrepared) {
                    discard(disk);
                    isPrepared = true;
                }
            }
            // On another thread, because an interrupted write could overtake a later one.
            Thread.startVirtualThread(() -> record(this)).join();
        }
    }

    private final RosterStore roster;
    private final Map<Disk, Object> locks = new ConcurrentHashMap<>();
    private volatile @Nullable Choice current;

    /**
     * Continues with the roster's disk, and moves the state to a preferred one. No store is open.
     */
    StateDisk(RosterStore roster, List<Disk> healthy, List<Disk> preferred) {
        this.roster = roster;
        Optional<Disk> named =
                healthy.stream()
                        .filter(disk -> disk.number() == roster.self().stateDisk())
                        .filter(disk -> Files.isDirectory(disk.state()))
                        .findFirst();
        current = named.map(disk -> new Choice(disk, true)).orElse(null);
        healthy.forEach(this::discardUnused);
        if (named.isPresent() && !preferred.isEmpty() && !preferred.contains(named.get())) {
            move(named.get(), preferred.getLast());
            healthy.forEach(this::discardUnused);
        }
    }

    /** If this fails, as on full disks, the next start rebuilds the state from the log. */
    private void record(Choice choice) {
        try {
            roster.updateSelf(self ->
                    choice.equals(current) ? self.withStateDisk(choice.disk.number()) : self);
        } catch (IOException e) {
            LOG.warn(
                    "failed to record that {} holds the state stores: {}",
                    choice.disk,
                    e.toString());
        }
    }

    /** A crash leaves the original, or two equal copies. After an error, the state stays. */
    private void move(Disk from, Disk to) {
        LOG.info("moving the state stores from {} to {}", from, to);
        try (Stream<Path> tree = Files.walk(from.state())) {
            DurableFiles.createDirectories(to.state().resolveSibling(""));
            for (Path path : tree.toList()) {
                Path copy = doomed(to).resolve(from.state().relativize(path));
                Files.copy(path, copy, StandardCopyOption.COPY_ATTRIBUTES);
            }
            DurableFiles.syncTree(doomed(to));
            DurableFiles.move(doomed(to), to.state());
            Choice moved = new Choice(to, true);
            current = moved;
            record(moved);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("failed to move the state stores to {}: {}", to, e.toString());
        }
    }

    /**
     * Keeps the current disk while it works. Otherwise takes the last preferred one, which is the
     * least likely to have a log replica.
     */
    Optional<Choice> choose(List<Disk> healthy, List<Disk> preferred) {
        if (!preferred.isEmpty() && healthy.stream().noneMatch(this::isCurrent)) {
            current = new Choice(preferred.getLast(), false);
        }
        return healthy.isEmpty() ? Optional.empty() : Optional.ofNullable(current);
    }

    private boolean isCurrent(Disk disk) {
        Choice choice = current;
        return choice != null && choice.disk.equals(disk);
    }

    /** Deletes the outdated state of a disk that has returned, which no purge would reach. */
    void discardUnused(Disk disk) {
        if (!isCurrent(disk)) {
            try {
                discard(disk);
            } catch (IOException | UncheckedIOException e) {
                LOG.warn("failed to delete {}: {}", disk.state(), e.toString());
            }
        }
    }

    /** Deletes a disk's state so that a crash leaves all of it or none. */
    static void discard(Disk disk) throws IOException {
        Path doomed = doomed(disk);
        DirectoryTree.delete(doomed);
        if (Files.exists(disk.state())) {
            DurableFiles.move(disk.state(), doomed);
            DirectoryTree.delete(doomed);
        }
    }

    static boolean isDiscarded(Disk disk) {
        return Files.notExists(disk.state()) && Files.notExists(doomed(disk));
    }

    private static Path doomed(Disk disk) {
        return disk.state().resolveSibling(disk.name() + ".deleted");
    }
}
