package io.cyxcloud.server.machine;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the disk that holds a machine's state stores. For one thread at a time. */
final class StateDisk {
    private static final Logger LOG = LoggerFactory.getLogger(StateDisk.class);

    private @Nullable Disk current;

    /**
     * Continues with the state that was last created, and moves it to a preferred disk. No store
     * may be open.
     */
    StateDisk(List<Disk> healthy, List<Disk> preferred) {
        current =
                healthy.stream()
                        .filter(disk -> Files.isDirectory(disk.state()))
                        .max(Comparator.comparingLong(disk -> disk.state().toFile().lastModified()))
                        .orElse(null);
        healthy.forEach(this::discardUnused);
        if (current != null && !preferred.isEmpty() && !preferred.contains(current)) {
            move(current, preferred.getLast());
            healthy.forEach(this::discardUnused);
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
            current = to;
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("failed to move the state stores to {}: {}", to, e.toString());
        }
    }

    /**
     * Keeps the current disk while it works. Otherwise takes the last preferred one, which is the
     * least likely to have a log replica.
     */
    Optional<Disk> choose(List<Disk> healthy, List<Disk> preferred) {
        if (!preferred.isEmpty() && (current == null || !healthy.contains(current))) {
            current = preferred.getLast();
        }
        return healthy.isEmpty() ? Optional.empty() : Optional.ofNullable(current);
    }

    /** Deletes the outdated state of a disk that has returned, which no purge would reach. */
    void discardUnused(Disk disk) {
        if (!disk.equals(current)) {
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
