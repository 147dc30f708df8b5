package io.cyxcloud.backup.format;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.log.StateRow;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The checkpoints and steps of one log. The cluster's own backup and an export have this layout:
 *
 * <pre>
 * logs/LOG/checkpoints/NUMBER-DIGEST.json   a checkpoint's manifest, written last
 * logs/LOG/data/NUMBER-DIGEST.avro          its rows and records
 * logs/LOG/steps/                           see {@link ManifestChain}
 * </pre>
 *
 * <p>Every file is verified when it is read. Blocking and thread-safe.
 */
public final class LogBackup {
    public static final AvroCodec<StateRow> ROWS = AvroCodec.forEvents(StateRow.class);
    public static final AvroCodec<LoggedRecord> RECORDS = AvroCodec.forEvents(LoggedRecord.class);

    private static final String LOGS = "logs/";
    private static final String CHECKPOINTS = "checkpoints/";

    private final LogId id;
    private final BackupStore files;

    public LogBackup(BackupStore root, LogId id) {
        this.id = id;
        this.files = root.under(LOGS + id + "/");
    }

    /** Returns the logs that have files in a store, oldest generation first. */
    public static List<LogId> logs(BackupStore root) throws IOException {
        return root.list(LOGS).stream()
                .map(name -> name.split("/", 3)[1])
                .distinct()
                .flatMap(name -> LogId.parse(name).stream())
                .toList();
    }

    public LogId id() {
        return id;
    }

    /** Returns this log's directory. */
    public BackupStore files() {
        return files;
    }

    /** Returns this log's steps. The result is not thread-safe. */
    public ManifestChain steps() {
        return new ManifestChain(files.under("steps/"));
    }

    /** Returns the names of the checkpoints' manifests, newest first. */
    public List<String> checkpoints() throws IOException {
        return files.list(CHECKPOINTS).reversed();
    }

    /** Returns the highest number of a checkpoint, intact or not; 0 if there is none. */
    public long lastCheckpointNumber() throws IOException {
        return files.under(CHECKPOINTS).list("").stream()
                .filter(name -> name.matches("\\d{1,18}-.*"))
                .map(ManifestChain::number)
                .reduce(0L, Math::max);
    }

    /**
     * Reads a checkpoint's manifest.
     *
     * @throws OperatorException if it is missing, damaged, or in another format
     */
    public CheckpointManifest checkpoint(String name) throws IOException {
        byte[] content = require(name);
        if (!name.endsWith(shortDigest(content) + ".json")) {
            throw damaged(name, "its digest does not match its name");
        }
        try {
            JsonNode json = Json.MAPPER.readTree(content);
            ManifestChain.requireFormat(files, json.path("format").asInt());
            return Json.MAPPER.treeToValue(json, CheckpointManifest.class);
        } catch (JsonProcessingException e) {
            throw damaged(name, e.getOriginalMessage());
        }
    }

    /** Stores a checkpoint's manifest after its data files, and returns its name. */
    public String add(CheckpointManifest manifest) throws IOException {
        if (manifest.format() != StepManifest.FORMAT) {
            throw new IllegalArgumentException("format " + manifest.format());
        }
        byte[] content = Json.MAPPER.writeValueAsBytes(manifest);
        String name = name(CHECKPOINTS, manifest.number(), content, "json");
        var _ = files.create(name, content); // An existing file has the same content.
        return name;
    }

    /**
     * Stores a data file of a checkpoint.
     *
     * @param content a finished {@link ContainerFile} of {@link #ROWS} or {@link #RECORDS}
     */
    public BackupFile add(long checkpoint, byte[] content, long entryCount) throws IOException {
        String name = name("data/", checkpoint, content, "avro");
        var _ = files.create(name, content);
        return new BackupFile(name, ManifestChain.digest(content), content.length, entryCount);
    }

    /** Deletes the data files of a checkpoint that has no manifest. */
    public void deleteData(long checkpoint) throws IOException {
        for (String name : files.list(String.format(Locale.ROOT, "data/%010d-", checkpoint))) {
            files.delete(name);
        }
    }

    /**
     * Passes the entries of a data file to the sink, after verifying the whole file.
     *
     * @throws OperatorException if it is missing or damaged
     */
    public <T extends Record> void read(BackupFile file, AvroCodec<T> codec, Consumer<T> sink)
            throws IOException {
        ContainerFile.read(content(file), codec, sink);
    }

    /**
     * Passes the key and value of each row of an image to the sink, in key order. Each file is
     * verified first.
     *
     * @throws OperatorException if a file is missing or damaged
     */
    public void readRows(StoreImage image, BiConsumer<byte[], byte[]> sink) throws IOException {
        for (BackupFile file : image.files()) {
            ContainerFile.readPairs(content(file), ROWS, sink);
        }
    }

    /**
     * Returns the verified content of a data file.
     *
     * @throws OperatorException if it is missing or damaged
     */
    public byte[] content(BackupFile file) throws IOException {
        byte[] content = require(file.name());
        if (!ManifestChain.digest(content).equals(file.blake3())) {
            throw damaged(file.name(), "its digest does not match the manifest");
        }
        return content;
    }

    private byte[] require(String name) throws IOException {
        return files.find(name)
                .orElseThrow(() -> new OperatorException(name + " is missing in " + files));
    }

    private OperatorException damaged(String name, String reason) {
        return new OperatorException("%s in %s is damaged: %s".formatted(name, files, reason));
    }

    private static String name(String directory, long number, byte[] content, String suffix) {
        return String.format(
                Locale.ROOT, "%s%010d-%s.%s", directory, number, shortDigest(content), suffix);
    }

    private static String shortDigest(byte[] content) {
        return ManifestChain.digest(content).substring(0, 16);
    }
}
