package io.cyxcloud.events.codec;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.avro.Schema;
import org.apache.avro.file.CodecFactory;
import org.apache.avro.file.DataFileConstants;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.BinaryData;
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
    private final Schema schema;
    private long blockBytes;
    private long expandedBytes;

    /** Starts an empty file. */
    public ContainerFile(AvroCodec<T> codec) {
        this.codec = codec;
        this.schema = codec.schema();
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
            long values = AvroLengths.check(schema, AvroCodec.body(encoded), encoded.length);
            blockBytes = Math.min(blockBytes, BLOCK_BYTES) + encoded.length; // an upper bound
            expandedBytes =
                    Math.max(
                            expandedBytes,
                            Math.max(blockBytes, values * ContainerEntries.VALUE_BYTES));
            writer.appendEncoded(
                    ByteBuffer.wrap(
                            encoded,
                            AvroCodec.HEADER_BYTES,
                            encoded.length - AvroCodec.HEADER_BYTES));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Closes the file and returns its bytes, padded as {@link Expansion} requires. */
    public byte[] finish() {
        close();
        byte[] file = out.toByteArray();
        int padding = Expansion.paddingBytes(expandedBytes, file.length);
        if (padding == 0) {
            return file;
        }
        // One more block of the header's map: a count of 1, the key "p", and zeros.
        byte[] entry = {2, 2, 'p', 0, 0, 0, 0, 0};
        int entryBytes = 3 + BinaryData.encodeInt(padding, entry, 3) + padding;
        int at = DataFileConstants.MAGIC.length;
        return ByteBuffer.allocate(file.length + entryBytes)
                .put(file, 0, at)
                .put(Arrays.copyOf(entry, entryBytes))
                .put(file, at, file.length - at)
                .array();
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
        ContainerEntries entries = guarded(codec, () -> new ContainerEntries(file));
        var datums = new GenericDatumReader<GenericRecord>(entries.schema(), codec.schema());
        Callable<Optional<T>> next =
                () -> {
                    Decoder in = entries.next();
                    return in == null
                            ? Optional.empty()
                            : Optional.of(codec.fromAvro(datums.read(null, in)));
                };
        for (var entry = guarded(codec, next); entry.isPresent(); entry = guarded(codec, next)) {
            sink.accept(entry.get());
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
        ContainerEntries entries = guarded(codec, () -> new ContainerEntries(file));
        if (!entries.schema().equals(schema)) {
            throw unreadable(
                    codec,
                    new IOException("it has another schema, " + entries.schema().getFullName()));
        }
        return () -> {
            try {
                Decoder in = entries.next();
                return in == null
                        ? null
                        : new byte[][] {
                            Mappings.bytes(in), in.readIndex() == 0 ? null : Mappings.bytes(in)
                        };
            } catch (IOException | RuntimeException e) {
                throw unreadable(codec, e);
            }
        };
    }

    /** Avro reports invalid input with many kinds of exception. */
    private static <R> R guarded(AvroCodec<?> codec, Callable<R> step) {
        try {
            return step.call();
        } catch (Exception e) {
            throw unreadable(codec, e);
        }
    }

    private static UnreadableRecordException unreadable(AvroCodec<?> codec, Exception cause) {
        return new UnreadableRecordException(
                "not a container file of " + codec.schema().getName() + ": " + cause.getMessage(),
                cause);
    }
}
