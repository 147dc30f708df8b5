package io.cyxcloud.events.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.log.LoggedRecord;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.avro.file.DataFileStream;
import org.apache.avro.generic.GenericDatumReader;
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
}
