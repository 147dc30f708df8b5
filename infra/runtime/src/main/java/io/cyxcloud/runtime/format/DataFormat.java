package io.cyxcloud.runtime.format;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The kinds of data directory, and the check that keeps this software from misreading or deleting
 * data in another format. Blocking and thread-safe.
 *
 * <p>A directory's format is recorded in the name of an empty file, such as {@code disk-format-14},
 * so that there is no content to tear or corrupt. Format 1 had no such file.
 */
public enum DataFormat {
    BROKER("meta.properties"),
    DISK("segments"),
    METADATA("cyx-placement"),
    REPAIR("cyx-repair");

    /** Raise this when stored data changes in a way that schema resolution cannot bridge. */
    public static final int VERSION = 14;

    /** An entry that every used directory of this kind has. */
    private final String dataEntry;

    DataFormat(String dataEntry) {
        this.dataEntry = dataEntry;
    }

    /**
     * Checks the format of a directory. Creates and marks the directory if it has no data yet.
     *
     * @throws OperatorException if it has another format; the directory is then unchanged
     */
    public void require(Path directory) throws IOException {
        DurableFiles.createDirectories(directory);
        String prefix = prefix();
        List<String> versions;
        try (Stream<Path> entries = Files.list(directory)) {
            versions =
                    entries.map(entry -> String.valueOf(entry.getFileName()))
                            .filter(entry -> entry.matches(prefix + "\\d+"))
                            .map(entry -> entry.substring(prefix.length()))
                            .toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        for (String version : versions) {
            if (!version.equals(String.valueOf(VERSION))) {
                throw mismatch(directory, version);
            }
        }
        if (versions.isEmpty()) {
            if (Files.exists(directory.resolve(dataEntry))) {
                throw mismatch(directory, "1");
            }
            try {
                Files.createFile(directory.resolve(fileName()));
            } catch (FileAlreadyExistsException _) {
                // Another process was faster. The role's directory lock admits only one of them.
            }
            DurableFiles.sync(directory);
        }
    }

    /** Restores the lost marker of a directory that is known to have the current format. */
    public void restore(Path directory) throws IOException {
        if (Files.exists(directory.resolve(dataEntry))
                && Files.notExists(directory.resolve(fileName()))) {
            DurableFiles.replace(directory.resolve(fileName()), "");
        }
    }

    /** Returns the name of the file that marks a directory as having the current format. */
    public String fileName() {
        return prefix() + VERSION;
    }

    private String prefix() {
        return name().toLowerCase(Locale.ROOT) + "-format-";
    }

    private OperatorException mismatch(Path directory, String found) {
        return new OperatorException(
                "%s has data format %s, but this version of CyxCloud reads only format %d. No data was changed. %s"
                        .formatted(directory, found, VERSION, advice()));
    }

    private String advice() {
        return switch (this) {
            case METADATA, REPAIR ->
                    "If the log has the current format, move the directory away: the state is"
                            + " rebuilt from the log. Otherwise run the version that wrote it.";
            case BROKER, DISK ->
                    "Use an empty directory. To keep the objects, run the version that wrote them,"
                            + " and copy them to a new cluster with an S3 client.";
        };
    }
}
