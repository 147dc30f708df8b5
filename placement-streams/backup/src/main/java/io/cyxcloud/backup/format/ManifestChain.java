package io.cyxcloud.backup.format;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.format.DataFormat;
import io.cyxcloud.shardstore.hash.Blake3;
import java.io.CharConversionException;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The hash-linked manifests of an export. Each step is verified when it is read. Not thread-safe.
 */
public final class ManifestChain {

    private static final Pattern MANIFEST = Pattern.compile("\\d{10}\\.json");

    private static final AvroCodec<LoggedRecord> CODEC = AvroCodec.forEvents(LoggedRecord.class);

    /** Five times the offsets of the largest cluster. */
    private static final int MANIFEST_BYTES_MAX = 4 << 20;

    /**
     * A manifest and its digest.
     *
     * @param digest the BLAKE3 of the manifest file, in hex
     */
    public record Link(StepManifest manifest, String digest) {}

    /** The fields that every format keeps. A JSON tree would take 30 times the text's size. */
    record Head(@Nullable Integer format, @Nullable List<String> parts) {}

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

    static long number(String name) {
        return Long.parseLong(name.split("[-.]", 2)[0]);
    }

    /**
     * Reads a step's manifest.
     *
     * @throws OperatorException if it is missing or damaged
     */
    public Link read(long number) throws IOException {
        String name = StepManifest.manifestName(number);
        byte[] content =
                archive.find(name)
                        .orElseThrow(() -> new OperatorException(name + " is missing: " + archive));
        if (content.length > MANIFEST_BYTES_MAX) {
            throw new OperatorException(name + " is damaged: it is too large");
        }
        try {
            requireFormat(archive, name, Json.STORED.readValue(content, Head.class));
            StepManifest manifest = Json.STORED.readValue(content, StepManifest.class);
            if (manifest.number() != number) {
                throw new OperatorException(
                        name + " is damaged: it describes step " + manifest.number());
            }
            return new Link(manifest, digest(content));
        } catch (JsonProcessingException e) {
            throw new OperatorException(name + " is damaged: " + e.getOriginalMessage(), e);
        } catch (CharConversionException e) {
            throw new OperatorException(name + " is damaged: it is not text", e);
        }
    }

    /**
     * Passes a step's records to the sink, after verifying its file. Decoded all at once, they
     * would take several times its size.
     *
     * @throws OperatorException if its file is missing or damaged
     */
    public void readRecords(StepManifest manifest, Consumer<LoggedRecord> sink) throws IOException {
        byte[] content =
                archive.find(manifest.file())
                        .orElseThrow(() ->
                                new OperatorException(manifest.file() + " is missing: " + archive));
        if (!digest(content).equals(manifest.blake3())) {
            throw new OperatorException(
                    manifest.file() + " is damaged: its digest does not match the manifest");
        }
        ContainerFile.read(content, CODEC, sink);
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

    /**
     * Callers take an {@link OperatorException} for damage, and would skip or replace the file. The
     * number itself is intact, because the disks' backup and an export authenticate every file.
     */
    static void requireFormat(BackupStore archive, String name, @Nullable Head head)
            throws IOException {
        if (head == null || head.format() == null) {
            throw new OperatorException(name + " is damaged: it has no format version");
        }
        Optional<String> problem = DataFormat.LOG.problem(head.format());
        if (problem.isPresent()) {
            throw new UnsupportedFormatException(archive + " " + problem.get());
        }
    }

    static String digest(byte[] content) {
        return Blake3.hash(content).toHex();
    }

    boolean exists(long number) throws IOException {
        return !archive.list(StepManifest.manifestName(number)).isEmpty();
    }
}
