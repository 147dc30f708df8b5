package io.cyxcloud.machine.disk;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.MachineIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The content of {@code disk.json}. It is written as the last step of formatting. The name of an
 * empty directory repeats it, so that no damage to files makes a disk anonymous.
 *
 * @param format the version of the disk's layout
 * @param number the disk's number on its machine
 * @param id random. Other disks have only its {@link #digest}, so none can pose as this one.
 */
public record DiskLabel(int format, MachineIdentity machine, int number, UUID id) {
    public static final String FILE_NAME = "disk.json";

    private static final Pattern SPARE =
            Pattern.compile(
                    "label"
                            + "_(\\d{1,9})_(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){4}\\p{XDigit}{8})"
                                    .repeat(3));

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

    /** Returns the format of a label of any version; empty if it is missing or damaged. */
    static Optional<Integer> formatIn(Path directory) {
        try {
            return Optional.of(
                    CheckedJson.read(
                            directory.resolve(FILE_NAME),
                            fields -> fields.required("format").asInt()));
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

    /**
     * Returns the label that the spare copy among a directory's entries has, if there is exactly
     * one.
     */
    static Optional<DiskLabel> ofSpare(List<String> entries) {
        List<Matcher> spares =
                entries.stream().map(SPARE::matcher).filter(Matcher::matches).toList();
        if (spares.size() != 1) {
            return Optional.empty();
        }
        Matcher name = spares.getFirst();
        IntUnaryOperator number = group -> Integer.parseInt(name.group(group));
        IntFunction<UUID> id = group -> UUID.fromString(name.group(group));
        MachineIdentity machine =
                new MachineIdentity(id.apply(2), number.applyAsInt(3), id.apply(4));
        return Optional.of(
                new DiskLabel(number.applyAsInt(1), machine, number.applyAsInt(5), id.apply(6)));
    }

    /** Returns whether a directory's file has this label, possibly with added fields. */
    boolean isIntactIn(Path directory) {
        try {
            String text = Files.readString(directory.resolve(FILE_NAME));
            return text.equals(CheckedJson.encode(CheckedJson.verify(text)))
                    && equals(CheckedJson.decode(text, DiskLabel.class));
        } catch (IOException e) {
            return false;
        }
    }

    /** Writes those of the two copies that are missing or damaged. */
    void write(Path directory) throws IOException {
        if (!isIntactIn(directory)) {
            DurableFiles.replace(directory.resolve(FILE_NAME), CheckedJson.encode(this));
        }
        String spare =
                "label_%s_%s_%s_%s_%s_%s"
                        .formatted(
                                format,
                                machine.cluster(),
                                machine.number(),
                                machine.id(),
                                number,
                                id);
        DurableFiles.createDirectories(directory.resolve(spare));
    }

    static UUID digest(UUID id) {
        ByteBuffer hash =
                ByteBuffer.wrap(
                        MessageDigests.sha256()
                                .digest(id.toString().getBytes(StandardCharsets.UTF_8)));
        return new UUID(hash.getLong(), hash.getLong());
    }

    public DiskName name() {
        return new DiskName(machine.number(), number);
    }
}
