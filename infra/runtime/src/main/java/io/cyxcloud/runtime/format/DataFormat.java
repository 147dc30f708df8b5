package io.cyxcloud.runtime.format;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.FileOwners;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The separately versioned kinds of data that cannot be rebuilt, and the checks that keep this
 * software from misreading or deleting another version. Blocking and thread-safe.
 *
 * <p>A directory's version is in the name of an empty entry, such as {@code disk-format-15}, so
 * damage to content cannot pass for a newer version. The names must never change.
 * docs/internals/formats.md says when to raise a version.
 */
public enum DataFormat {
    /** A server's disk: its directories, and the machine's files. Its label is the marker. */
    LAYOUT("layout", 15, "label_", "disk.json"),
    SHARDS("shard", 15, "disk-format-", "segments"),
    /** A replica of the log, and also its checkpoints, steps, exports and archive. */
    LOG("log", 15, "broker-format-", "meta.properties");

    /** The version of every kind in the first release. All later ones must stay readable. */
    private static final int OLDEST = 15;

    private final String noun;
    private final int version;
    private final String prefix;
    private final Pattern marker;

    /** An entry that every used directory of this kind has. */
    private final String dataEntry;

    DataFormat(String noun, int version, String prefix, String dataEntry) {
        this.noun = noun;
        this.version = version;
        this.prefix = prefix;
        this.marker = Pattern.compile(prefix + "(\\d{1,9})(_.*)?");
        this.dataEntry = dataEntry;
    }

    /** Returns the version of new data. */
    public int version() {
        return version;
    }

    /** Returns why a version cannot be read, as words that follow the data's location. */
    public Optional<String> problem(int found) {
        if (found > version) {
            return Optional.of(
                    "has %s format %d from a newer version of CyxCloud; this one reads up to format %d. Run the version that wrote it, or a later one"
                            .formatted(noun, found, version));
        }
        return found >= OLDEST
                ? Optional.empty()
                : Optional.of(
                        "has data format %d from a development build, which no release reads. To keep the objects, run the version that wrote it, and copy them to a new cluster with 'cyxcloud migrate'"
                                .formatted(found));
    }

    private static Optional<String> problemOf(String entry) {
        return Stream.of(values())
                .flatMap(kind -> kind.versionOf(entry).flatMap(kind::problem).stream())
                .findFirst();
    }

    /**
     * Returns the {@link #problem} that a directory's markers show. One that cannot be listed has
     * none: its user gets the I/O error.
     */
    public static Optional<String> problemIn(Path directory) {
        return Stream.ofNullable(directory.toFile().list())
                .flatMap(Stream::of)
                .flatMap(entry -> problemOf(entry).stream())
                .findFirst();
    }

    /** Returns whether a directory is a server's disk, or holds shards or a replica of the log. */
    public static boolean isDataDirectory(Path directory) {
        List<String> entries =
                Stream.ofNullable(directory.toFile().list()).flatMap(Stream::of).toList();
        return Stream.of(values())
                .filter(kind -> entries.contains(kind.dataEntry))
                .anyMatch(kind -> entries.stream().anyMatch(kind.marker.asMatchPredicate()));
    }

    /** Throws {@link OperatorException} if there is a {@link #problemIn} a directory. */
    public static void requireReadable(Path directory) {
        reject(directory, problemIn(directory));
    }

    /**
     * Checks a directory of shards or of the log. Creates and marks it if it has no data yet.
     *
     * @throws OperatorException if its format is unknown, or root would take it over; the directory
     *     is then unchanged
     */
    public void require(Path directory) throws IOException {
        FileOwners.createTrusted(directory);
        FileOwners.requireNoTakeover(directory.resolve(dataEntry));
        if (checkMarkers(directory)) {
            return;
        }
        if (Files.exists(directory.resolve(dataEntry))) {
            throw new OperatorException(
                    "%s has data but no format marker. If this version of CyxCloud wrote it, create the empty file %s there. No data was changed"
                            .formatted(directory, fileName()));
        }
        try {
            Files.createFile(directory.resolve(fileName()));
        } catch (FileAlreadyExistsException _) {
            // Another process was faster. The role's directory lock admits only one of them.
        }
        DurableFiles.sync(directory);
    }

    /**
     * Restores the lost marker of a directory for which a disk's label vouches.
     *
     * @throws OperatorException if it has the marker of an unknown format
     */
    public void restore(Path directory) throws IOException {
        if (Files.exists(directory.resolve(dataEntry)) && !checkMarkers(directory)) {
            DurableFiles.replace(directory.resolve(fileName()), "");
        }
    }

    /** Returns the name of the file that marks a directory as having the current format. */
    public String fileName() {
        return prefix + version;
    }

    /** Returns whether the directory has a marker of this kind. */
    private boolean checkMarkers(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            List<Integer> versions =
                    entries.flatMap(entry ->
                                    versionOf(String.valueOf(entry.getFileName())).stream())
                            .toList();
            versions.forEach(found -> reject(directory, problem(found)));
            return !versions.isEmpty();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private Optional<Integer> versionOf(String entry) {
        Matcher name = marker.matcher(entry);
        return name.matches() ? Optional.of(Integer.valueOf(name.group(1))) : Optional.empty();
    }

    private static void reject(Path directory, Optional<String> problem) {
        if (problem.isPresent()) {
            throw new OperatorException(directory + " " + problem.get() + ". No data was changed");
        }
    }
}
