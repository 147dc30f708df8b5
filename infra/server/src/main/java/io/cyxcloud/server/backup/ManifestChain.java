package io.cyxcloud.server.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.server.backup.core.StepManifest;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.shardstore.hash.Blake3;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The hash-linked manifests of an export. Each step is verified when it is read. Not thread-safe.
 */
public final class ManifestChain {

    private static final Pattern MANIFEST = Pattern.compile("\\d{10}\\.json");
    private static final Pattern FILE = Pattern.compile("\\d{10}(\\.json|-\\w+\\.avro)");
    private static final AvroCodec<LoggedRecord> CODEC = AvroCodec.forEvents(LoggedRecord.class);

    /**
     * A manifest and its digest.
     *
     * @param digest the BLAKE3 of the manifest file, in hex
     */
    public record Link(StepManifest manifest, String digest) {}

    private final BackupStore archive;

    public ManifestChain(BackupStore archive) {
        this.archive = archive;
    }

    /** Returns the numbers of the existing steps, in ascending order. */
    public List<Long> numbers() throws IOException {
        return archive.list("").stream()
                .filter(name -> MANIFEST.matcher(name).matches())
                .map(ManifestChain::number)
                .toList();
    }

    /** Returns the step with the highest number. */
    public Optional<Link> last() throws IOException {
        List<Long> numbers = numbers();
        return numbers.isEmpty() ? Optional.empty() : Optional.of(read(numbers.getLast()));
    }

    /**
     * Deletes the files of all steps before a number, oldest first.
     *
     * @return the names of the files
     */
    public List<String> deleteBefore(long number) throws IOException {
        List<String> names =
                archive.list("").stream()
                        .filter(name -> FILE.matcher(name).matches() && number(name) < number)
                        .toList();
        for (String name : names) {
            archive.delete(name);
        }
        return names;
    }

    private static long number(String name) {
        return Long.parseLong(name.split("[-.]", 2)[0]);
    }

    /**
     * Returns the last consistent step, at which an import stops.
     *
     * @throws OperatorException if there is none
     */
    public StepManifest lastConsistent() throws IOException {
        Link last =
                last().orElseThrow(() -> new OperatorException("there is no export in " + archive));
        while (!last.manifest().consistent()) {
            if (last.manifest().previousDigest().isEmpty()) {
                throw new OperatorException(archive + ": the first export never completed");
            }
            last = read(last.manifest().number() - 1);
        }
        return last.manifest();
    }

    /**
     * Reads all steps from the origin of the log up to the given one, in order.
     *
     * @param sink receives each manifest and its records
     * @throws OperatorException if a step is missing, damaged, or from another export
     */
    public void scan(StepManifest last, BiConsumer<StepManifest, List<LoggedRecord>> sink)
            throws IOException {
        scan(0, last, sink);
    }

    /**
     * Reads the steps after a number, up to the given one, in order.
     *
     * @param after a checkpoint's step, which need not exist; 0 to read from the origin of the log
     * @throws OperatorException if a step is missing, damaged, or does not continue the one before
     */
    public void scan(
            long after, StepManifest last, BiConsumer<StepManifest, List<LoggedRecord>> sink)
            throws IOException {
        Link previous = after > 0 && after < last.number() ? findIntact(after) : null;
        for (long number = after + 1; number <= last.number(); number++) {
            Link link = read(number);
            if (number == 1 && !link.manifest().isOrigin()) {
                throw new OperatorException(
                        archive + " begins in the middle of the log, and needs a checkpoint");
            }
            if (previous != null && !follows(link.manifest(), previous)) {
                throw new OperatorException(
                        "%s does not follow the previous manifest: one of them belongs to another export"
                                .formatted(StepManifest.manifestName(number)));
            }
            previous = link;
            sink.accept(link.manifest(), records(link.manifest()));
        }
    }

    /** A checkpoint replaces its own step, so that step may be lost. */
    private @Nullable Link findIntact(long number) {
        try {
            return read(number);
        } catch (IOException | OperatorException e) {
            return null;
        }
    }

    private static boolean follows(StepManifest step, Link previous) {
        return step.previousDigest().isEmpty()
                ? step.startOffsets().equals(previous.manifest().endOffsets())
                : step.previousDigest().equals(previous.digest());
    }

    /**
     * Reads a step's manifest.
     *
     * @throws OperatorException if it is missing, damaged, or in an unsupported format
     */
    public Link read(long number) throws IOException {
        String name = StepManifest.manifestName(number);
        byte[] content =
                archive.find(name)
                        .orElseThrow(() -> new OperatorException(name + " is missing: " + archive));
        try {
            JsonNode json = Json.MAPPER.readTree(content);
            if (!json.path("format").isInt()) {
                throw new OperatorException(name + " is damaged: it has no format version");
            }
            requireFormat(archive, json.path("format").asInt());
            StepManifest manifest =
                    Json.MAPPER
                            .reader()
                            .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                            .treeToValue(json, StepManifest.class);
            if (manifest.number() != number) {
                throw new OperatorException(
                        name + " is damaged: it describes step " + manifest.number());
            }
            return new Link(manifest, digest(content));
        } catch (JsonProcessingException e) {
            throw new OperatorException(name + " is damaged: " + e.getOriginalMessage(), e);
        }
    }

    /**
     * Reads a step's records.
     *
     * @throws OperatorException if its file is missing or damaged
     */
    public List<LoggedRecord> records(StepManifest manifest) throws IOException {
        byte[] content =
                archive.find(manifest.file())
                        .orElseThrow(() ->
                                new OperatorException(manifest.file() + " is missing: " + archive));
        if (!digest(content).equals(manifest.blake3())) {
            throw new OperatorException(
                    manifest.file() + " is damaged: its digest does not match the manifest");
        }
        List<LoggedRecord> records = new ArrayList<>();
        ContainerFile.read(content, CODEC, records::add);
        return records;
    }

    /**
     * Appends a manifest. Its records file must already be written.
     *
     * @throws OperatorException if another export has written the same step
     */
    public Link add(StepManifest manifest) throws IOException {
        byte[] content = Json.MAPPER.writerWithDefaultPrettyPrinter().writeValueAsBytes(manifest);
        String name = StepManifest.manifestName(manifest.number());
        // an existing manifest may be our own, from an attempt whose response was lost
        if (!archive.create(name, content)
                && !archive.find(name)
                        .filter(existing -> Arrays.equals(existing, content))
                        .isPresent()) {
            throw new OperatorException(
                    archive + ": another export writes to this location; stop one of them");
        }
        return new Link(manifest, digest(content));
    }

    static void requireFormat(BackupStore archive, int format) {
        if (format != StepManifest.FORMAT) {
            throw new OperatorException(
                    "%s has export format %d, but this version of CyxCloud reads only format %d. No data was changed. Import it with the version that wrote it, and write new exports to an empty location."
                            .formatted(archive, format, StepManifest.FORMAT));
        }
    }

    static String digest(byte[] content) {
        return Blake3.hash(content).toHex();
    }

    boolean exists(long number) throws IOException {
        return !archive.list(StepManifest.manifestName(number)).isEmpty();
    }
}
