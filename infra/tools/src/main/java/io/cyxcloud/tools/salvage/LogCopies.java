package io.cyxcloud.tools.salvage;

import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.backup.BackupStore;
import io.cyxcloud.server.backup.DirectoryBackupStore;
import io.cyxcloud.server.backup.ManifestChain;
import io.cyxcloud.server.backup.core.StepManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Finds the copies of the event log that nodes store next to their shards. */
final class LogCopies {
    private record Copy(BackupStore archive, StepManifest last) {}

    private LogCopies() {}

    /** Reads the newest intact copy, or returns empty if there is none. */
    static Optional<LoggedObjects> read(List<Path> disks, Consumer<String> progress)
            throws IOException {
        for (Copy copy : newestFirst(disks, progress)) {
            try {
                LoggedObjects read = LoggedObjects.read(copy.archive(), copy.last());
                progress.accept(
                        "inline objects are restored as of %s, from the log copy in %s"
                                .formatted(
                                        Instant.ofEpochMilli(copy.last().createdMs()),
                                        copy.archive()));
                return Optional.of(read);
            } catch (IOException | RuntimeException e) {
                progress.accept("skipped: " + copy.archive() + ": " + e.getMessage());
            }
        }
        progress.accept(
                "no copy of the log found (node.logCopyMax): objects up to ingest.inlineSizeMax"
                        + " exist only in the log and cannot be restored");
        return Optional.empty();
    }

    private static List<Copy> newestFirst(List<Path> disks, Consumer<String> progress)
            throws IOException {
        List<Copy> copies = new ArrayList<>();
        for (Path directory : directories(disks)) {
            BackupStore archive = new DirectoryBackupStore(directory);
            try {
                copies.add(new Copy(archive, new ManifestChain(archive).lastConsistent()));
            } catch (IOException | OperatorException e) {
                progress.accept("skipped: " + e.getMessage());
            }
        }
        copies.sort(Comparator.comparingLong((Copy copy) -> copy.last().createdMs()).reversed());
        return copies;
    }

    private static List<Path> directories(List<Path> disks) throws IOException {
        List<Path> directories = new ArrayList<>();
        for (Path disk : disks) {
            Path copies = disk.resolve("log-copy");
            if (Files.isDirectory(copies)) {
                try (Stream<Path> clusters = Files.list(copies)) {
                    directories.addAll(clusters.filter(Files::isDirectory).toList());
                }
            }
        }
        return directories;
    }
}
