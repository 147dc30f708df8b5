package io.cyxcloud.machine.disk;

import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.format.DataFormat;
import io.cyxcloud.runtime.process.FileOwners;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The content of a directory that was given as a disk. Inspecting writes nothing. */
sealed interface Inspection {
    /** The entries of a disk that hold the roles' data. */
    Set<String> ROLE_ENTRIES = Set.of(Disk.SHARDS, Disk.LOG, Disk.STATE);

    /** A disk, not necessarily this machine's. */
    record Formatted(DiskLabel label, Mount mount) implements Inspection {}

    /**
     * Absent, empty, or left by formatting that did not finish.
     *
     * @param hasRemnants whether it has files that roles wrote after their disk was deleted
     */
    record Blank(Mount mount, boolean hasRemnants) implements Inspection {}

    /** Possibly a broken disk. */
    record Unreadable(String reason) implements Inspection {}

    /** Something else, which must not be changed. */
    record Foreign(String reason) implements Inspection {}

    /** Blocks for as long as the device does. */
    static Inspection of(Path directory) {
        try {
            FileOwners.requireTrusted(directory);
            Mount mount = Mount.of(directory);
            List<String> entries = entries(directory);
            Optional<String> problem = Disk.formatProblem(directory);
            if (problem.isPresent()) {
                return new Foreign(problem.get());
            }
            Optional<DiskLabel> spare = DiskLabel.ofSpare(entries);
            if (spare.isPresent()) {
                return new Formatted(
                        Disk.in(directory).map(Disk::label).orElse(spare.get()), mount);
            }
            return entries.contains(DiskLabel.FILE_NAME)
                    ? new Formatted(DiskLabel.read(directory), mount)
                    : unlabelled(directory, entries, mount);
        } catch (OperatorException e) {
            return new Foreign("cannot be used: " + e.getMessage());
        } catch (NotDirectoryException e) {
            return new Unreadable("is not a directory");
        } catch (IOException e) {
            return new Unreadable("cannot be read: " + describe(e));
        } catch (UncheckedIOException e) {
            return new Unreadable("cannot be read: " + e.getMessage());
        }
    }

    /** Returns a short reason for an error message. */
    static String describe(IOException e) {
        return switch (e) {
            case AccessDeniedException denied -> "permission denied for " + denied.getFile();
            case NoSuchFileException missing -> missing.getFile() + " does not exist";
            case FileSystemException failure when failure.getReason() != null ->
                    failure.getReason();
            default -> String.valueOf(e.getMessage()).lines().findFirst().orElse("I/O error");
        };
    }

    private static Inspection unlabelled(Path directory, List<String> entries, Mount mount)
            throws IOException {
        if (Files.exists(directory.resolve(".minio.sys"))) {
            return new Foreign(
                    "holds MinIO's data, which CyxCloud cannot use in place. Start on empty directories, keep MinIO running, and copy its buckets with 'cyxcloud migrate'");
        }
        boolean hasRemnants = false;
        for (String entry : entries) {
            if (ROLE_ENTRIES.contains(entry) && isOfRoles(directory.resolve(entry))) {
                hasRemnants = true;
            } else if (!isOfFormatting(entry, entries)) {
                return new Foreign(
                        "is not empty (it contains '%s') and is not a CyxCloud disk. Use an empty directory"
                                .formatted(entry));
            }
        }
        // Deleting a disk also deletes these. With them, it may only have lost its label.
        if (hasRemnants && (entries.contains(DiskLock.FILE_NAME) || hasMarkedData(directory))) {
            return new Unreadable(
                    "has data but no %s. Empty it to use it as a new disk"
                            .formatted(DiskLabel.FILE_NAME));
        }
        return new Blank(mount, hasRemnants);
    }

    /** Formatting creates the lock first, then the shared files, then the label. */
    private static boolean isOfFormatting(String entry, List<String> entries) {
        return entry.equals("lost+found")
                || entry.equals(DiskLock.FILE_NAME)
                || (entries.contains(DiskLock.FILE_NAME)
                        && (entry.equals(Disk.SHARED) || entry.matches("\\.[0-9a-f-]{36}\\.part")));
    }

    private static boolean isOfRoles(Path directory) throws IOException {
        return Files.isDirectory(directory)
                && entries(directory).stream().allMatch(entry -> entry.matches("m\\d+-d\\d+.*"));
    }

    private static boolean hasMarkedData(Path directory) throws IOException {
        Path shards = directory.resolve(Disk.SHARDS);
        return entries(shards).stream()
                .map(disk -> shards.resolve(disk).resolve(DataFormat.SHARDS.fileName()))
                .anyMatch(Files::exists);
    }

    private static List<String> entries(Path directory) throws IOException {
        try (Stream<Path> listing = Files.list(directory)) {
            return listing.limit(1_000)
                    .map(entry -> String.valueOf(entry.getFileName()))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }
}
