package io.cyxcloud.backup.format;

import io.cyxcloud.backup.format.RowCursor.Change;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.log.KeyRange;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.log.StateRow;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.format.DataFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checkpoints and steps of one log. The cluster's own backup and an export have this layout:
 *
 * <pre>
 * logs/LOG/checkpoints/NUMBER-DIGEST.json.gz   a checkpoint's manifest, written last
 * logs/LOG/data/NUMBER-DIGEST[-copy].avro      the rows and records that it added
 * logs/LOG/data/NUMBER-DIGEST.{pieceN,parity}  the same for a large shared file
 * logs/LOG/data/NUMBER-DIGEST.json.gz          an image, as its owner reported it
 * logs/LOG/data/NUMBER-DIGEST.part             a part of a large JSON file
 * logs/LOG/steps/                              see {@link ManifestChain}
 * </pre>
 *
 * <p>Every file is verified when it is read. Blocking and thread-safe.
 */
public final class LogBackup {
    public static final AvroCodec<StateRow> ROWS = AvroCodec.forEvents(StateRow.class);
    public static final AvroCodec<LoggedRecord> RECORDS = AvroCodec.forEvents(LoggedRecord.class);

    private static final Logger LOG = LoggerFactory.getLogger(LogBackup.class);

    /** The directory of a store that has all files. */
    public static final String LOGS = "logs/";

    private static final String CHECKPOINTS = "checkpoints/";
    private static final String JSON = "json.gz";
    private static final String PART = "part";

    /** Describes about 10,000 data files. A larger JSON file only lists its parts. */
    private static final int PART_BYTES_MAX = 2 << 20;

    /** For a smaller shared file, three more files would cost more than they save. */
    private static final int SPLIT_BYTES_MIN = 384 << 10;

    /** A merge holds a file of each run. A writer needs a billion checkpoints to reach this. */
    private static final int RUNS_MAX = 256;

    private final LogId id;
    private final BackupStore files;
    private final LongConsumer written;

    public LogBackup(BackupStore root, LogId id) {
        this(root, id, _ -> {});
    }

    /** Passes the size in bytes of each file of a checkpoint that it stores to {@code written}. */
    public LogBackup(BackupStore root, LogId id, LongConsumer written) {
        this.written = written;
        this.id = id;
        this.files = root.under(LOGS + id + "/");
    }

    /** Returns the logs that have files in a store, oldest generation first. */
    public static List<LogId> logs(BackupStore root) throws IOException {
        Set<String> directories = new TreeSet<>();
        root.forEachName(LOGS, name -> directories.add(name.split("/", 3)[1]));
        return directories.stream().flatMap(name -> LogId.parse(name).stream()).toList();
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
     * @throws OperatorException if it is missing or damaged
     */
    public CheckpointManifest checkpoint(String name) throws IOException {
        return document(name, CheckpointManifest.class);
    }

    /** Like {@link #checkpoint(String)}, given the checkpoint's number. */
    public CheckpointManifest checkpoint(long number) throws IOException {
        var names = files.list(String.format(Locale.ROOT, "%s%010d-", CHECKPOINTS, number));
        if (names.isEmpty()) {
            throw new OperatorException("checkpoint " + number + " is missing in " + files);
        }
        return checkpoint(names.getFirst());
    }

    /** Reads a JSON file. Throws like {@link #checkpoint(String)}. */
    public <T> T document(String name, Class<T> type) throws IOException {
        byte[] content = requireIntact(name, JSON);
        var head = parse(name, content, ManifestChain.Head.class);
        if (name.startsWith(CHECKPOINTS)) {
            ManifestChain.requireFormat(files, name, head);
        }
        if (head.parts() == null) {
            return parse(name, content, type);
        }
        var whole = new ByteArrayOutputStream();
        Set<String> seen = new TreeSet<>();
        for (String part : head.parts()) {
            if (part == null || !seen.add(part)) {
                throw damaged(name, "it lacks or repeats a part");
            }
            whole.write(requireIntact(part, PART));
        }
        return parse(name, whole.toByteArray(), type);
    }

    /** Stores a value as a JSON file that is deleted with a checkpoint, and returns its name. */
    public String addDocument(long checkpoint, Object value) throws IOException {
        return store("data/", checkpoint, value);
    }

    /** Stores a checkpoint's manifest after its data files, and returns its name. */
    public String add(CheckpointManifest manifest) throws IOException {
        if (DataFormat.LOG.problem(manifest.format()).isPresent()) {
            throw new IllegalArgumentException("format " + manifest.format());
        }
        return store(CHECKPOINTS, manifest.number(), manifest);
    }

    /**
     * Stores a data file of a checkpoint.
     *
     * @param content a finished {@link ContainerFile} of {@link #ROWS} or {@link #RECORDS}
     */
    public BackupFile add(long checkpoint, byte[] content, long entryCount) throws IOException {
        return add(checkpoint, content, entryCount, false, List.of());
    }

    /** Stores a data file and its parity. {@link BackupFile} describes the parameters. */
    public BackupFile add(
            long checkpoint, byte[] content, long entryCount, boolean shared, List<KeyRange> keys)
            throws IOException {
        String suffix =
                shared && content.length >= SPLIT_BYTES_MIN ? BackupFile.FIRST_PIECE : "avro";
        var file =
                new BackupFile(
                        name("data/", checkpoint, content, suffix),
                        ManifestChain.digest(content),
                        content.length,
                        entryCount,
                        shared,
                        keys);
        Iterator<byte[]> pieces = file.split(content).iterator();
        for (String name : file.names()) {
            create(name, pieces.next());
        }
        return file;
    }

    /** Returns the files that a checkpoint did not take over from an earlier one. */
    public static List<BackupFile> addedBy(CheckpointManifest checkpoint) {
        return addedBy(checkpoint.number(), checkpoint.files());
    }

    /** Returns those of the files that the checkpoint with this number wrote. */
    public static List<BackupFile> addedBy(long checkpoint, List<BackupFile> files) {
        String prefix = dataPrefix(checkpoint);
        return files.stream().filter(file -> file.name().startsWith(prefix)).toList();
    }

    /** Deletes the data files of a checkpoint that has no manifest. */
    public void deleteData(long checkpoint) throws IOException {
        for (String name : files.list(dataPrefix(checkpoint))) {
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
        RowCursor all = rows(image);
        for (var row = all.next(); row != null; row = all.next()) {
            byte[] value = row.value();
            if (value != null) {
                sink.accept(row.key(), value);
            }
        }
    }

    /** Reads an image in key order, including deletions. Throws like {@link #content}. */
    public RowCursor rows(StoreImage image) throws IOException {
        List<BackupFile> all = image.files();
        if (image.runs().size() > RUNS_MAX
                || all.stream().map(BackupFile::blake3).distinct().count() < all.size()) {
            throw damaged(image.store(), "its image has too many runs, or repeats a file");
        }
        return new RowMerge(image.runs().stream().map(run -> rows(run.files())).toList());
    }

    /** Reads files in turn, and holds one of them in memory. Throws like {@link #content}. */
    public RowCursor rows(List<BackupFile> run) {
        Iterator<BackupFile> rest = run.iterator();
        return new RowCursor() {
            private Supplier<byte @Nullable [][]> pairs = () -> null;

            @Override
            public @Nullable Change next() throws IOException {
                byte[][] pair = pairs.get();
                while (pair == null && rest.hasNext()) {
                    pairs = ContainerFile.pairs(content(rest.next()), ROWS);
                    pair = pairs.get();
                }
                return pair == null ? null : new Change(pair[0], pair[1]);
            }
        };
    }

    /**
     * Returns the verified content of a data file.
     *
     * @throws OperatorException if more is missing or damaged than its parity replaces
     */
    public byte[] content(BackupFile file) throws IOException {
        List<byte[]> pieces = new ArrayList<>();
        IOException unavailable = null;
        OperatorException damage = null;
        for (String name : file.names()) {
            try {
                pieces.add(require(name));
            } catch (IOException e) {
                unavailable = e;
                pieces.add(new byte[0]);
            } catch (OperatorException e) {
                damage = Objects.requireNonNullElse(damage, e);
                pieces.add(new byte[0]);
            }
            if (pieces.size() == file.pieceCount()) {
                byte[] content = file.join(pieces);
                if (matches(file, content)) {
                    return content;
                }
            }
        }
        for (int index = 0; file.shared() && index < file.pieceCount(); index++) {
            byte[] content = file.joinWithout(index, pieces);
            if (matches(file, content)) {
                LOG.warn(
                        "Using the parity of the unreadable {} in {}",
                        file.names().get(index),
                        files);
                return content;
            }
        }
        if (unavailable != null) {
            throw unavailable; // It is not damage while a piece may return.
        }
        throw damage == null ? mismatch(file.name()) : damage;
    }

    /**
     * Reads the pieces and the parity of a data file.
     *
     * @throws OperatorException if one is missing or damaged
     */
    public void verify(BackupFile file) throws IOException {
        List<byte[]> pieces = new ArrayList<>();
        for (String name : file.names()) {
            pieces.add(require(name));
        }
        byte[] content = file.join(pieces);
        if (!matches(file, content)
                || !Arrays.deepEquals(file.split(content).toArray(), pieces.toArray())) {
            throw mismatch(String.join(" or ", file.names()));
        }
    }

    private static boolean matches(BackupFile file, byte[] content) {
        return content.length == file.sizeBytes()
                && ManifestChain.digest(content).equals(file.blake3());
    }

    private OperatorException mismatch(String name) {
        return damaged(name, "its digest does not match the manifest");
    }

    private String store(String directory, long number, Object value) throws IOException {
        byte[] content = CompressedJson.encode(value);
        if (content.length <= PART_BYTES_MAX) {
            String name = name(directory, number, content, JSON);
            create(name, content);
            return name;
        }
        List<String> parts = new ArrayList<>();
        for (var rest = new ByteArrayInputStream(content); rest.available() > 0; ) {
            byte[] part = rest.readNBytes(PART_BYTES_MAX);
            parts.add(name("data/", number, part, PART));
            create(parts.getLast(), part);
        }
        return store(directory, number, Map.of("format", DataFormat.LOG.version(), "parts", parts));
    }

    private <T> T parse(String name, byte[] content, Class<T> type) {
        try {
            return Optional.ofNullable(CompressedJson.decode(content, type))
                    .orElseThrow(() -> damaged(name, "it is empty"));
        } catch (IOException e) { // The content is in memory, so this is not an outage.
            throw damaged(name, String.valueOf(e.getMessage()));
        }
    }

    private byte[] requireIntact(String name, String suffix) throws IOException {
        byte[] content = require(name);
        if (!name.endsWith(shortDigest(content) + "." + suffix)) {
            throw damaged(name, "its digest does not match its name");
        }
        return content;
    }

    private void create(String name, byte[] content) throws IOException {
        var _ = files.create(name, content); // An existing file has the same content.
        written.accept(content.length);
    }

    private static String dataPrefix(long checkpoint) {
        return String.format(Locale.ROOT, "data/%010d-", checkpoint);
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
