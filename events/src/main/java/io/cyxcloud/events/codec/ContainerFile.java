package io.cyxcloud.events.codec;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.file.CodecFactory;
import org.apache.avro.file.DataFileStream;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.specific.SpecificDatumReader;
import org.apache.avro.specific.SpecificDatumWriter;
import org.apache.avro.specific.SpecificRecordBase;

/**
 * Builds an in-memory Avro container file of one record class, compressed with Zstandard. The file
 * embeds its schema, so any Avro library can read it. Not thread-safe.
 */
public final class ContainerFile<T extends Record> implements AutoCloseable {
    private static final int ZSTD_LEVEL = 3;
    private static final int BLOCK_BYTES = 256 << 10;

    private final AvroCodec<T> codec;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final DataFileWriter<SpecificRecordBase> writer;

    /** Starts an empty file. */
    public ContainerFile(AvroCodec<T> codec) {
        this.codec = codec;
        Schema schema = codec.schema();
        this.writer =
                new DataFileWriter<SpecificRecordBase>(new SpecificDatumWriter<>(schema))
                        .setCodec(CodecFactory.zstandardCodec(ZSTD_LEVEL))
                        .setSyncInterval(BLOCK_BYTES);
        try {
            var _ = writer.create(schema, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void add(T value) {
        try {
            byte[] encoded = codec.encode(value);
            writer.appendEncoded(
                    ByteBuffer.wrap(
                            encoded,
                            AvroCodec.HEADER_BYTES,
                            encoded.length - AvroCodec.HEADER_BYTES));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Closes the file and returns its bytes. */
    public byte[] finish() {
        close();
        return out.toByteArray();
    }

    @Override
    public void close() {
        try {
            writer.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Passes each record of a file to the sink, in order. Accepts any version of the schema.
     *
     * @throws UnreadableRecordException if the bytes are not a container file of this type
     */
    public static <T extends Record> void read(byte[] file, AvroCodec<T> codec, Consumer<T> sink) {
        SpecificDatumReader<SpecificRecordBase> datums = new SpecificDatumReader<>();
        datums.setExpected(codec.schema());
        try (DataFileStream<SpecificRecordBase> records =
                new DataFileStream<>(new ByteArrayInputStream(file), datums)) {
            while (records.hasNext()) {
                sink.accept(codec.fromAvro(records.next()));
            }
        } catch (IOException | AvroRuntimeException e) {
            throw new UnreadableRecordException(
                    "not a container file of " + codec.schema().getName() + ": " + e.getMessage(),
                    e);
        }
    }
}
