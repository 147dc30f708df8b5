package io.cyxcloud.infra.salvage;

import io.cyxcloud.infra.OperatorException;
import io.cyxcloud.infra.archive.Archive;
import io.cyxcloud.infra.archive.ArchiveFolder;
import io.cyxcloud.infra.archive.CutChain;
import io.cyxcloud.infra.archive.LogCopy;
import io.cyxcloud.infra.archive.core.Cut;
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

/**
 * Finds the copies of the event log that nodes store next to their shards.
 */
final class LogCopies {
    private record Copy(Archive archive, Cut last) {}

    private LogCopies() {}

    /**
 * Reads the newest intact copy, or returns empty if there is none.
 */
    static Optional<LoggedObjects> read(List<Path> disks, Consumer<String> says)
            throws IOException {
        for (Copy copy : newestFirst(disks, says)) {
            try {
                LoggedObjects read = LoggedObjects.read(copy.archive(), copy.last());
                says.accept(
                        "inline objects are restored as of %s, from the log copy in %s".formatted(Instant.ofEpochMilli(copy.last().madeMs()), copy.archive()));
                return Optional.of(read);
            } catch (IOException | RuntimeException e) {
                says.accept("skipped: " + copy.archive() + ": " + e.getMessage());
            }
        }
        says.accept(
                "no copy of the log found (node.logCopyMax): objects up to ingest.inlineSizeMax exist only in the log and cannot be restored");
        return Optional.empty();
    }

    private static List<Copy> newestFirst(List<Path> disks, Consumer<String> says)
            throws IOException {
        List<Copy> copies = new ArrayList<>();
        for (Path folder : folders(disks)) {
            Archive archive = new ArchiveFolder(folder);
            try {
                copies.add(new Copy(archive, new CutChain(archive).lastWhole()));
            } catch (IOException | OperatorException e) {
                says.accept("skipped: " + e.getMessage());
            }
        }
        copies.sort(Comparator.comparingLong((Copy copy) -> copy.last().madeMs()).reversed());
        return copies;
    }

    private static List<Path> folders(List<Path> disks) throws IOException {
        List<Path> folders = new ArrayList<>();
        for (Path disk : disks) {
            Path copies = disk.resolve(LogCopy.FOLDER);
            if (Files.isDirectory(copies)) {
                try (Stream<Path> clusters = Files.list(copies)) {
                    folders.addAll(clusters.filter(Files::isDirectory).toList());
                }
            }
        }
        return folders;
    }
}
