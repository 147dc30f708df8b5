package io.cyxcloud.events.codec;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.AvroTypeException;
import org.apache.avro.Schema;
import org.apache.avro.file.CodecFactory;
import org.apache.avro.file.DataFileStream;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DatumReader;
import org.apache.avro.io.Decoder;
import org.jspecify.annotations.Nullable;

/**
 * Builds an in-memory Avro container file of one record class, compressed with Zstandard. The file
 * embeds its schema, so any Avro library can read it. Not thread-safe.
 */
public final class ContainerFile<T extends Record> implements AutoCloseable {
    private static final int ZSTD_LEVEL = 3;
    private static final int BLOCK_BYTES = 256 << 10;

    private final AvroCodec<T> codec;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final DataFileWriter<GenericRecord> writer;

    /** Starts an empty file. */
    public ContainerFile(AvroCodec<T> codec) {
        this.codec = codec;
        Schema schema = codec.schema();
        this.writer =
                new DataFileWriter<GenericRecord>(new GenericDatumWriter<>(schema))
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
            byte[] encoded = codec.encodeNewest(value);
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
        GenericDatumReader<GenericRecord> datums = new GenericDatumReader<>();
        datums.setExpected(codec.schema());
        try (DataFileStream<GenericRecord> records =
                new DataFileStream<>(new ByteArrayInputStream(file), datums)) {
            while (records.hasNext()) {
                sink.accept(codec.fromAvro(records.next()));
            }
        } catch (IOException | AvroRuntimeException e) {
            throw unreadable(codec, e);
        }
    }

    /**
     * Returns the key and the value of each record, and then null, for a type that consists of a
     * byte string and an optional one. It creates no records, which makes it several times as fast
     * as {@link #read}, and decompresses one block at a time. The caller may keep the arrays.
     *
     * @throws UnreadableRecordException also from the result, if the bytes are not a container file
     *     with exactly the codec's schema
     * @throws IllegalArgumentException if the codec's type has other fields
     */
    public static Supplier<byte @Nullable [][]> pairs(byte[] file, AvroCodec<?> codec) {
        Schema schema = codec.schema();
        var types = schema.getFields().stream().map(field -> field.schema().getType()).toList();
        if (!types.equals(List.of(Schema.Type.BYTES, Schema.Type.UNION))) {
            throw new IllegalArgumentException(schema.getName() + " has the fields " + types);
        }
        try {
            var pairs =
                    new DataFileStream<>(new ByteArrayInputStream(file), new PairReader(schema));
            return () -> {
                try {
                    return pairs.hasNext() ? pairs.next() : null;
                } catch (AvroRuntimeException e) {
                    throw unreadable(codec, e);
                }
            };
        } catch (IOException | AvroRuntimeException e) {
            throw unreadable(codec, e);
        }
    }

    private static UnreadableRecordException unreadable(AvroCodec<?> codec, Exception cause) {
        return new UnreadableRecordException(
                "not a container file of " + codec.schema().getName() + ": " + cause.getMessage(),
                cause);
    }

    private record PairReader(Schema expected) implements DatumReader<byte[][]> {
        @Override
        public void setSchema(Schema written) {
            if (!written.equals(expected)) {
                throw new AvroTypeException("it has another schema, " + written.getFullName());
            }
        }

        @Override
        public byte[][] read(byte @Nullable [][] reuse, Decoder in) throws IOException {
            return new byte[][] {bytes(in), in.readIndex() == 0 ? null : bytes(in)};
        }

        @SuppressWarnings("ByteBufferBackingArray") // Avro allocates a buffer of the exact size.
        private static byte[] bytes(Decoder in) throws IOException {
            return in.readBytes(null).array();
        }
    }
}
