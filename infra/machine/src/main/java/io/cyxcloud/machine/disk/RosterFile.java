package io.cyxcloud.machine.disk;

import com.fasterxml.jackson.databind.JsonMappingException;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.machine.core.Roster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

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

    /** Says that a file is too new if it has a valid checksum, but values that are unknown here. */
    static Optional<String> problem(Path file) {
        try {
            var _ = read(file);
            return Optional.empty();
        } catch (JsonMappingException _) {
            return Optional.of(
                    "has a roster from a newer version of CyxCloud. Run that version, or a later one");
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Replaces the file durably. Its directory must exist. */
    public static void write(Path file, Roster roster) throws IOException {
        DurableFiles.replace(file, CheckedJson.encode(roster));
    }
}
