package io.cyxcloud.server.machine.disk;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.server.machine.core.DiskName;
import io.cyxcloud.server.machine.core.MachineIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/**
 * The content of {@code disk.json}. It is written once, as the last step of formatting.
 *
 * @param format the data format version
 * @param number the disk's number on its machine
 */
public record DiskLabel(int format, MachineIdentity machine, int number, UUID id) {
    public static final String FILE_NAME = "disk.json";

    public DiskLabel {
        requireNonNull(machine, "machine");
        requireNonNull(id, "id");
    }

    /** Returns whether a directory is a server's disk. */
    public static boolean existsIn(Path directory) {
        return Files.isRegularFile(directory.resolve(FILE_NAME));
    }

    /** Throws {@link IOException} if the label is missing or damaged. */
    public static DiskLabel read(Path directory) throws IOException {
        return CheckedJson.read(directory.resolve(FILE_NAME), DiskLabel.class);
    }

    /** Returns the machine that a disk belongs to; empty if its label is missing or damaged. */
    public static Optional<MachineIdentity> ownerOf(Path directory) {
        try {
            return Optional.of(
                    CheckedJson.read(directory.resolve(FILE_NAME), DiskLabel::machineIn));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Maps the field {@code machine} of a label or a {@link ServerInfo}. */
    static MachineIdentity machineIn(JsonNode fields) {
        JsonNode machine = fields.required("machine");
        return new MachineIdentity(
                UUID.fromString(machine.required("cluster").asText()),
                machine.required("number").asInt(),
                UUID.fromString(machine.required("id").asText()));
    }

    void write(Path directory) throws IOException {
        DurableFiles.replace(directory.resolve(FILE_NAME), CheckedJson.encode(this));
    }

    public DiskName name() {
        return new DiskName(machine.number(), number);
    }
}
