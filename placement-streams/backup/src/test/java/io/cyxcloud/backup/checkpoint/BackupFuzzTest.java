package io.cyxcloud.backup.checkpoint;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.backup.format.EncryptedBackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.Offsets;
import io.cyxcloud.backup.format.SampleExport;
import io.cyxcloud.backup.format.UnsupportedFormatException;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.backup.restore.RestorePlan;
import io.cyxcloud.backup.restore.RestorePlanner;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.codec.RandomRecords;
import io.cyxcloud.events.codec.SchemaBundle;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.ArchivedRecords;
import io.cyxcloud.events.log.LogArchive;
import io.cyxcloud.events.log.LoggedHeader;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.log.StateRow;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.testkit.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;
import org.apache.avro.file.CodecFactory;
import org.apache.avro.file.DataFileStream;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzz targets for the files of checkpoints, exports and the archive. */
class BackupFuzzTest {
    private static final LogId LOG = new LogId(0, "a");
    private static final List<Class<?>> ERRORS =
            List.of(
                    OperatorException.class,
                    UnreadableRecordException.class,
                    UnsupportedFormatException.class);
    private static final Bytes EVENT =
            Bytes.copyOf(
                    AvroCodec.forEvents(ObjectCommand.class)
                            .encode(
                                    (ObjectCommand)
                                            new RandomRecords(new Random(1))
                                                    .of(ObjectCommand.CommitObject.class)));
    private static final LoggedRecord RECORD =
            new LoggedRecord(
                    Topics.OBJECT_COMMANDS.baseName(),
                    0,
                    0,
                    1,
                    null,
                    EVENT,
                    List.of(ArchivedRecords.OMITTED_MARKER));
    private static final StateRow ROW = new StateRow(Bytes.ofHex("01"), Bytes.ofHex("02"));

    /** An input is the JSON of a step or a checkpoint, in a backup that is then restored. */
    static FuzzTarget manifests() throws IOException {
        MemoryFiles valid = new MemoryFiles();
        LogBackup original = new LogBackup(valid, LOG);
        var step = new SampleExport(original.files().under("steps/")).add(1, true, List.of(RECORD));
        var checkpoint =
                SampleExport.addCheckpoint(
                        original,
                        1,
                        List.of(RECORD),
                        List.of(ROW),
                        Map.of("g", Map.of("t", List.of(1L))));
        String parts =
                Json.text(
                        Map.of(
                                "format",
                                checkpoint.format(),
                                "parts",
                                List.of(
                                        store(
                                                original,
                                                "data/",
                                                gzip(Json.MAPPER.writeValueAsBytes(checkpoint)),
                                                ".part"))));
        original.files().delete(original.checkpoints().getFirst());
        String json = Json.text(checkpoint);
        List<byte[]> seeds =
                FuzzTarget.bytes(
                        Json.text(step.manifest()), json, json.replace("false", "true"), parts);
        return new FuzzTarget(
                16,
                seeds,
                ERRORS,
                input -> {
                    MemoryFiles files = new MemoryFiles();
                    files.contents.putAll(valid.contents);
                    files.contents.replaceAll((name, old) -> name.endsWith(".json") ? input : old);
                    LogBackup backup = new LogBackup(files, LOG);
                    store(backup, "checkpoints/", gzip(input), ".json.gz");
                    RestorePlan plan = RestorePlanner.choose(files, null, _ -> {});
                    assertThat(plan.startOffsets()).doesNotContainValue(null);
                    assertThat(Offsets.byPartition(plan.endOffsets())).doesNotContainValue(null);
                    plan.readRecords(_ -> {});
                    for (StoreImage image : plan.stores()) {
                        backup.readRows(image, (_, _) -> {});
                    }
                });
    }

    private static String store(LogBackup backup, String directory, byte[] content, String suffix)
            throws IOException {
        String name =
                directory + "0000000001-" + Blake3.hash(content).toHex().substring(0, 16) + suffix;
        var _ = backup.files().create(name, content);
        return name;
    }

    private static byte[] gzip(byte[] content) throws IOException {
        var out = new ByteArrayOutputStream();
        try (var zip = new GZIPOutputStream(out)) {
            zip.write(content);
        }
        return out.toByteArray();
    }

    /** An input is a data file, or one encoded entry that is compressed into a data file. */
    static FuzzTarget containers() throws IOException {
        byte[] record = LogBackup.RECORDS.encode(RECORD);
        byte[] row = LogBackup.ROWS.encode(ROW);
        List<byte[]> seeds =
                List.of(
                        record,
                        row,
                        container(LoggedRecord.class, record),
                        container(StateRow.class, row));
        return new FuzzTarget(
                16,
                seeds,
                List.of(UnreadableRecordException.class),
                input -> {
                    boolean isEntry = input.length > 5 && input[0] == 0;
                    try {
                        var pairs =
                                ContainerFile.pairs(
                                        isEntry ? container(StateRow.class, input) : input,
                                        LogBackup.ROWS);
                        Stream.generate(pairs).takeWhile(Objects::nonNull).forEach(_ -> {});
                    } catch (UnreadableRecordException e) {
                        new LogArchive.Segment(
                                        0,
                                        9,
                                        Bytes.copyOf(
                                                isEntry
                                                        ? container(LoggedRecord.class, input)
                                                        : input))
                                .records();
                    }
                });
    }

    private static byte[] container(Class<?> type, byte[] encoded) throws IOException {
        var out = new ByteArrayOutputStream();
        try (var file = new DataFileWriter<>(new GenericDatumWriter<>())) {
            file.setCodec(CodecFactory.zstandardCodec(1))
                    .create(SchemaBundle.events().current(type), out, new byte[16]);
            file.appendEncoded(ByteBuffer.wrap(encoded, 5, encoded.length - 5));
        }
        return out.toByteArray();
    }

    /** An input is an encrypted file of an export, without its checksum. */
    static FuzzTarget exports() throws IOException {
        MemoryFiles files = new MemoryFiles();
        var export =
                new EncryptedBackupStore(files, FileKeyProvider.open(Path.of("target/fuzz.key")));
        var _ = export.create("a", new byte[9]);
        byte[] seed = files.find("a").orElseThrow();
        return new FuzzTarget(
                1,
                List.of(Arrays.copyOfRange(seed, 4, seed.length)),
                List.of(
                        OperatorException.class,
                        UnreadableRecordException.class,
                        IOException.class),
                input -> {
                    CRC32C crc = new CRC32C();
                    crc.update(input);
                    files.contents.put(
                            "a",
                            ByteBuffer.allocate(4 + input.length)
                                    .putInt((int) crc.getValue())
                                    .put(input)
                                    .array());
                    assertThat(export.find("a").orElseThrow()).isEqualTo(new byte[9]);
                });
    }

    @Test
    void targetsAcceptTheirSeeds() throws Exception {
        for (FuzzTarget target : List.of(manifests(), containers(), exports())) {
            target.checkSeeds();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "-1", "99999999", "9999999999", "\"a.piece0\""})
    void anyValueOfAManifestMayBeWrong(String value) throws IOException {
        FuzzTarget target = manifests();
        Pattern values = Pattern.compile("(?<=[:\\[])(\\w+|\"[^\"]*\")|^.");
        for (byte[] seed : target.seeds()) {
            String intact = new String(seed, UTF_8);
            for (String json : List.of(intact, intact.replace(".avro", ".piece0"))) {
                values.matcher(json)
                        .results()
                        .forEach(at ->
                                target.accepts(
                                        json.substring(0, at.start())
                                                + value
                                                + " "
                                                + json.substring(at.end())));
            }
        }
    }

    @Test
    void aManifestNamesAPartOnlyOnce() throws IOException {
        FuzzTarget target = manifests();
        assertThat(
                        target.accepts(
                                new String(target.seeds().getLast(), UTF_8)
                                        .replaceFirst("\\[(.*)]", "[$1,$1]")))
                .isFalse();
    }

    @Test
    void noLengthIsTrusted() throws IOException {
        for (FuzzTarget target : List.of(containers(), exports())) {

            for (byte[] seed : target.seeds()) {
                for (int at = 0; at + 4 <= seed.length; at++) {
                    // 20 MiB as an Avro number
                    var _ =
                            target.accepts(
                                    ByteBuffer.wrap(seed.clone()).putInt(at, 0x80808014).array());
                }
            }
        }
    }

    @Test
    void aDirectoryServesOnlyItsOwnFilesOfPossibleSizes(@TempDir Path directory)
            throws IOException {
        try (var sparse = new RandomAccessFile(directory.resolve("large").toFile(), "rw")) {
            sparse.setLength(BackupStore.EXPORTED_BYTES_MAX + 1);
        }
        for (String name : List.of("large", "../a", "/a", "\0")) {
            assertThatThrownBy(() -> new DirectoryBackupStore(directory).find(name))
                    .isInstanceOf(OperatorException.class);
        }
    }

    @Test
    void invalidTextIsDamageAndNotAnOutage() throws IOException {
        assertThat(manifests().accepts("\0\0\0{\177\177\177\177")).isFalse();
    }

    @Test
    void aHeaderHasFewEntries() throws IOException {
        FuzzTarget target = containers();
        var file = new StringBuilder(new String(target.seeds().getLast(), ISO_8859_1));
        String entry = "\2\0\0"; // a block with an empty key and value

        assertThat(target.accepts(file.insert(4, entry.repeat(62)).toString())).isTrue();
        assertThat(target.accepts(file.insert(4, entry).toString())).isFalse();
    }

    @Test
    void emptyBlocksAreRejected() throws IOException {
        FuzzTarget target = containers();
        byte[] file = target.seeds().getLast();
        // Each is a count, a length and the seed's marker, all zero.
        assertThat(target.accepts(Arrays.copyOf(file, file.length + 2 * 18))).isFalse();
    }

    @Test
    void aSmallFileCannotExpandButAWritersFileIsAlwaysReadable() throws IOException {
        var headers = Collections.nCopies(20_000, new LoggedHeader("", null));
        for (var record :
                List.of(
                        new LoggedRecord(
                                "t", 0, 0, 0, Bytes.copyOf(new byte[12 << 20]), null, List.of()),
                        new LoggedRecord("t", 0, 0, 0, null, null, headers))) {
            assertThat(
                            containers()
                                    .accepts(
                                            container(
                                                    LoggedRecord.class,
                                                    LogBackup.RECORDS.encode(record))))
                    .isFalse();
            try (var file = new ContainerFile<>(LogBackup.RECORDS)) {
                file.add(record);
                byte[] padded = file.finish();
                assertThat(new LogArchive.Segment(0, 1, Bytes.copyOf(padded)).records())
                        .containsExactly(record);
                try (var avro =
                        new DataFileStream<>(
                                new ByteArrayInputStream(padded), new GenericDatumReader<>())) {
                    assertThat(avro.next()).isNotNull();
                }
            }
        }
    }

    @Test
    void theSameHoldsForJson() throws IOException {
        var backup = new LogBackup(new MemoryFiles(), LOG);
        var value = Map.of("a", Collections.nCopies(1 << 18, Map.of()));
        String bomb =
                store(backup, "data/", gzip(Json.MAPPER.writeValueAsBytes(value)), ".json.gz");
        assertThatThrownBy(() -> backup.document(bomb, Object.class))
                .hasMessageContaining("expands too much");
        assertThat(backup.document(backup.addDocument(1, value), Object.class)).isEqualTo(value);
        assertThat(manifests().accepts(Json.text(value))).as("as a step").isFalse();
    }

    @Test
    void anImageCannotMultiplyItsFiles() throws IOException {
        var backup = new LogBackup(new MemoryFiles(), LOG);
        List<StoreImage.Run> many = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            many.add(new StoreImage.Run(0, List.of(RunWriter.store(backup, 1, List.of(), false))));
        }
        for (var runs : List.of(many, Collections.nCopies(2, many.getFirst()))) {
            var image = new StoreImage("s", 0, 0, runs, List.of(), StoreImage.Sample.EMPTY);
            assertThatThrownBy(() -> backup.rows(image)).hasMessageContaining("is damaged");
        }
    }

    @Test
    void noFlippedBitOfAnExportPassesForANewerFormat(@TempDir Path directory) throws IOException {
        MemoryFiles files = new MemoryFiles();
        var backup =
                new LogBackup(
                        new EncryptedBackupStore(
                                files, FileKeyProvider.open(directory.resolve("key"))),
                        LOG);
        for (int step = 1; step <= 2; step++) {
            var _ = new SampleExport(backup.files().under("steps/")).add(step, true, List.of());
        }
        String name = "logs/" + LOG + "/steps/0000000002.json";
        byte[] intact = files.find(name).orElseThrow();
        for (int at = 0; at < intact.length; at++) {
            byte[] flipped = intact.clone();
            flipped[at] ^= 2;
            files.contents.put(name, flipped);
            assertThat(RestorePlanner.plan(backup, _ -> {}).loss()).contains("is damaged");
        }

        intact[12]++; // the schema id of the key
        CRC32C crc = new CRC32C();
        crc.update(intact, 4, intact.length - 4);
        files.contents.put(name, ByteBuffer.wrap(intact).putInt((int) crc.getValue()).array());
        assertThatThrownBy(() -> RestorePlanner.plan(backup, _ -> {}))
                .isInstanceOf(UnsupportedFormatException.class);
    }
}
