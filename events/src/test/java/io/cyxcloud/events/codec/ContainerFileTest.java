package io.cyxcloud.events.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.log.LogArchive;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.log.StateRow;
import io.cyxcloud.events.value.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.file.CodecFactory;
import org.apache.avro.file.DataFileStream;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.junit.jupiter.api.Test;

class ContainerFileTest {
    private static final AvroCodec<LoggedRecord> CODEC = AvroCodec.forEvents(LoggedRecord.class);

    private final long seed = Long.getLong("seed", System.nanoTime());

    @Test
    void roundTripsRecords() {
        List<LoggedRecord> records = records();
        assertThat(read(file(records))).as("-Dseed=%d", seed).isEqualTo(records);
        assertThat(read(file(List.of()))).isEmpty();
    }

    @Test
    void isReadableByGenericAvroReader() throws Exception {
        List<LoggedRecord> records = records();
        try (DataFileStream<GenericRecord> generic =
                new DataFileStream<>(
                        new ByteArrayInputStream(file(records)), new GenericDatumReader<>())) {
            for (LoggedRecord record : records) {
                assertThat(generic.next().get("offset")).isEqualTo(record.offset());
            }
        }
    }

    @Test
    void rejectsTruncatedFile() {
        byte[] file = file(records());
        assertThatThrownBy(() -> read(Arrays.copyOf(file, file.length - 1)))
                .isInstanceOf(UnreadableRecordException.class);
        assertThatThrownBy(() -> read(new byte[100])).isInstanceOf(UnreadableRecordException.class);
    }

    @Test
    void readsPairsOnlyFromFilesOfTheirType() {
        AvroCodec<StateRow> codec = AvroCodec.forEvents(StateRow.class);
        Random random = new Random(seed);
        List<StateRow> rows = new ArrayList<>();
        byte[] file;
        try (ContainerFile<StateRow> out = new ContainerFile<>(codec)) {
            for (int length = 0; length < 1_000; length++) {
                byte[] value = new byte[length];
                random.nextBytes(value);
                rows.add(
                        new StateRow(
                                Bytes.copyOf(new byte[length % 7]),
                                length % 5 == 1 ? null : Bytes.copyOf(value)));
                out.add(rows.getLast());
            }
            file = out.finish();
        }
        List<StateRow> read = pairs(file, codec);
        assertThat(read).as("-Dseed=%d", seed).isEqualTo(rows);

        for (byte[] bad : List.of(Arrays.copyOf(file, file.length - 1), file(records()))) {
            assertThatThrownBy(() -> pairs(bad, codec))
                    .isInstanceOf(UnreadableRecordException.class);
        }
        assertThatThrownBy(() -> pairs(file, CODEC)).isInstanceOf(IllegalArgumentException.class);
    }

    private List<LoggedRecord> records() {
        RandomRecords any = new RandomRecords(new Random(seed));
        List<LoggedRecord> records = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            records.add((LoggedRecord) any.of(LoggedRecord.class));
        }
        return records;
    }

    private static byte[] file(List<LoggedRecord> records) {
        try (ContainerFile<LoggedRecord> file = new ContainerFile<>(CODEC)) {
            records.forEach(file::add);
            return file.finish();
        }
    }

    private static List<LoggedRecord> read(byte[] file) {
        List<LoggedRecord> read = new ArrayList<>();
        ContainerFile.read(file, CODEC, read::add);
        return read;
    }

    private static List<StateRow> pairs(byte[] file, AvroCodec<?> codec) {
        return Stream.generate(ContainerFile.pairs(file, codec))
                .takeWhile(Objects::nonNull)
                .map(pair ->
                        new StateRow(
                                Bytes.copyOf(pair[0]),
                                pair[1] == null ? null : Bytes.copyOf(pair[1])))
                .toList();
    }

    @Test
    void limitsWhatABlockAndAnArchiveFileExpandTo() {
        Bytes half = Bytes.copyOf(new byte[ContainerEntries.BLOCK_BYTES_MAX / 2]);
        assertThatThrownBy(() ->
                        read(file(List.of(new LoggedRecord("t", 0, 0, 0, half, half, List.of())))))
                .hasMessageContaining("a block is too large");
        byte[] file =
                file(Collections.nCopies(3, new LoggedRecord("t", 0, 0, 0, half, null, List.of())));
        assertThatThrownBy(new LogArchive.Segment(0, 1, Bytes.copyOf(file))::records)
                .hasMessage("an archive file is too large");
    }

    @Test
    void readsAnAddedFieldUnlessItIsRecursiveOrEmpty() throws IOException {
        assertThat(read(withField("\"int\""))).hasSize(1);
        for (String type :
                List.of("[\"null\",\"LoggedRecord\"]", "{\"type\":\"array\",\"items\":\"null\"}")) {
            assertThatThrownBy(() -> read(withField(type))).hasMessageContaining("its schema");
        }
    }

    /** Returns a file with one record, whose additional first field is a zero byte. */
    private byte[] withField(String type) throws IOException {
        String schema =
                CODEC.schema()
                        .toString()
                        .replaceFirst(
                                "\"fields\":\\[", "$0{\"name\":\"added\",\"type\":" + type + "},");
        var out = new ByteArrayOutputStream();
        try (var file = new DataFileWriter<>(new GenericDatumWriter<>())) {
            file.setCodec(CodecFactory.zstandardCodec(1))
                    .create(new Schema.Parser().parse(schema), out);
            file.appendEncoded(
                    ByteBuffer.wrap(CODEC.encode(records().getFirst()))
                            .put(4, (byte) 0)
                            .position(4));
        }
        return out.toByteArray();
    }
}
