package io.cyxcloud.machine.disk;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.machine.core.Roster;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The roster as checksummed JSON, in the run directory. Disks have {@link RosterCopies}.
 * Thread-safe.
 */
public final class RosterFile {
    public static final String NAME = "roster.json";

    private RosterFile() {}

    /** Throws {@link IOException} if the file is missing or damaged. */
    public static Roster read(Path file) throws IOException {
        return CheckedJson.read(file, Roster.class);
    }

    /** Replaces the file durably. Its directory must exist. */
    public static void write(Path file, Roster roster) throws IOException {
        DurableFiles.replace(file, CheckedJson.encode(roster));
    }
}
