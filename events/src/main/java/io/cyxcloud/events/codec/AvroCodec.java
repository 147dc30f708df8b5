package io.cyxcloud.events.codec;

import io.cyxcloud.events.value.RulesRange;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.IndexedRecord;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes one record class, or one sealed interface of records. The format is that of
 * Apicurio's Kafka serde: a zero byte, the schema id as 4 bytes big-endian, and the Avro binary.
 *
 * <p>Writes all topics, state store rows and query bodies, and reads them for the folds. Data in
 * the current schema is decoded directly into Java records, without Avro's intermediate objects.
 * Other versions go through Avro's schema resolution. {@link EventSerde} produces the same bytes
 * with Apicurio's library. A record class is mapped to its schema on first use, because a process
 * uses few of them before it is ready. Thread-safe.
 */
public final class AvroCodec<T> {
    static final byte MAGIC = 0;
    static final int HEADER_BYTES = 5;

    /**
     * Caches the schema, id and mapping of a class. The id is a fingerprint, which is slow to
     * compute.
     */
    private record WriterSchema(Schema schema, int id, RecordMapping mapping, int since) {}

    private record Earlier(Class<?> type, int rules) {}

    private final Class<T> type;
    private final SchemaBundle bundle;

    private final Map<String, Class<?>> classByName = new HashMap<>();
    private final Map<Class<?>, WriterSchema> writerSchemaByClass = new ConcurrentHashMap<>();
    private final Map<Integer, RecordMapping> currentById = new ConcurrentHashMap<>();
    private final Map<Earlier, Optional<SchemaDowngrade>> downgrades = new ConcurrentHashMap<>();
    private final Map<Integer, GenericDatumReader<GenericRecord>> readers =
            new ConcurrentHashMap<>();

    /** Creates a codec whose schemas come from the given bundle. */
    public AvroCodec(Class<T> type, SchemaBundle bundle) {
        this.type = type;
        this.bundle = bundle;

        addRecords(type);
    }

    /** Creates a codec for a type of the event log. */
    public static <T> AvroCodec<T> forEvents(Class<T> type) {
        return new AvroCodec<>(type, SchemaBundle.events());
    }

    /**
     * Creates a codec for state and for the records that are folded into it. It throws {@link
     * UnknownSchemaException} for records from newer software even if a registry has their schema,
     * because the state would lose the unknown fields.
     */
    public static <T> AvroCodec<T> strict(Class<T> type) {
        return new AvroCodec<>(type, SchemaBundle.events().bundledOnly());
    }

    /**
     * Encodes a value in the schema of the {@link RulesInEffect}.
     *
     * @throws RulesException if the value needs a schema that is not finalized
     */
    public byte[] encode(T value) {
        WriterSchema writer = writerSchema(value);
        return writer.since == RulesRange.FIRST
                ? write(value, writer)
                : encode(
                        value,
                        new RulesRange(RulesInEffect.current(), RulesInEffect.cluster().newest()));
    }

    /**
     * Uses the oldest version that can carry the value. A fold needs a later one than its record's
     * for a row that came from another input or partition.
     */
    byte[] encode(T value, RulesRange allowed) {
        WriterSchema writer = writerSchema(value);
        byte[] newest = write(value, writer);
        for (int rules = allowed.oldest(); rules <= allowed.newest(); rules++) {
            if (rules >= writer.since) {
                return newest;
            }
            Optional<byte[]> earlier =
                    downgrades
                            .computeIfAbsent(new Earlier(value.getClass(), rules), this::downgrade)
                            .flatMap(downgrade -> downgrade.apply(newest));
            if (earlier.isPresent()) {
                return earlier.get();
            }
        }
        throw new RulesException(
                "this %s needs rules version %d. Run 'cyxcloud upgrade --finalize' first"
                        .formatted(writer.schema.getName(), writer.since));
    }

    private Optional<SchemaDowngrade> downgrade(Earlier to) {
        return bundle.under(to.type, to.rules)
                .map(earlier -> new SchemaDowngrade(bundle.current(to.type), earlier));
    }

    /**
     * Encodes in the first released schema that can carry the value, so that a finalization does
     * not change the bytes. Use it for keys, digests and other clusters.
     */
    public byte[] encodeOldest(T value) {
        return encode(value, new RulesRange(RulesRange.FIRST, RulesInEffect.cluster().newest()));
    }

    /** Encodes in the newest schema, for a temporary file or one that includes its schema. */
    public byte[] encodeNewest(T value) {
        return write(value, writerSchema(value));
    }

    private byte[] write(T value, WriterSchema writer) {
        Output out = new Output();
        out.write(MAGIC);
        out.write(writer.id >>> 24);
        out.write(writer.id >>> 16);
        out.write(writer.id >>> 8);
        out.write(writer.id);
        try {
            BinaryEncoder encoder = EncoderFactory.get().directBinaryEncoder(out, null);
            writer.mapping.write(value, encoder);
            encoder.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    /**
     * Decodes the output of {@link #encode} or of the Kafka serde.
     *
     * @throws UnreadableRecordException if the bytes are not a record of this type
     */
    public T decode(byte[] bytes) {
        return decode(bytes, false);
    }

    /**
     * Decodes bytes that may be arbitrary. Unlike {@link #decode}, it rejects trailing bytes and
     * allocates no more than the input justifies.
     *
     * @throws UnreadableRecordException for any input that is not exactly one record of this type
     */
    public T decodeExactly(byte[] bytes) {
        try {
            return decode(bytes, true);
        } catch (UnreadableRecordException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new UnreadableRecordException("the value is malformed: " + e, e);
        }
    }

    private T decode(byte[] bytes, boolean exactly) {
        int id = schemaId(bytes);
        BinaryDecoder decoder = body(bytes);
        try {
            RecordMapping current = currentMapping(id);
            if (exactly && current == null) {
                checkLengths(bytes);
            }
            T value =
                    current != null
                            ? type.cast(current.read(decoder))
                            : fromAvro(
                                    readers.computeIfAbsent(id, this::reader).read(null, decoder));
            if (exactly && !decoder.isEnd()) {
                throw new UnreadableRecordException(
                        "a record of schema id " + id + " has trailing bytes");
            }
            return value;
        } catch (IOException | IndexOutOfBoundsException | ArithmeticException e) {
            throw new UnreadableRecordException("a record of schema id " + id + " is truncated", e);
        } catch (org.apache.avro.AvroRuntimeException | UnsupportedOperationException e) {
            throw new UnreadableRecordException("a record of schema id " + id + " is corrupt", e);
        }
    }

    /**
     * Checks that the bytes are exactly one record in a schema of this type. Afterwards a library
     * can decode them without allocating more than the input justifies.
     *
     * @throws UnreadableRecordException if they are not
     */
    void checkLengths(byte[] bytes) {
        int id = schemaId(bytes);
        Schema written = readers.computeIfAbsent(id, this::reader).getSchema();
        BinaryDecoder decoder = body(bytes);
        try {
            AvroLengths.check(written, decoder, bytes.length);
            if (!decoder.isEnd()) {
                throw new IOException("trailing bytes");
            }
        } catch (IOException | RuntimeException e) {
            throw new UnreadableRecordException("a record of schema id " + id + " is corrupt", e);
        }
    }

    /** Returns whether a value was written in a current schema of this type. */
    boolean isCurrent(byte[] bytes) {
        return currentMapping(schemaId(bytes)) != null;
    }

    SchemaBundle bundle() {
        return bundle;
    }

    private static int schemaId(byte[] bytes) {
        if (bytes.length < HEADER_BYTES || bytes[0] != MAGIC) {
            throw new UnreadableRecordException(
                    "value of " + bytes.length + " bytes has no record header");
        }
        return ByteBuffer.wrap(bytes).getInt(1);
    }

    static BinaryDecoder body(byte[] bytes) {
        return DecoderFactory.get()
                .binaryDecoder(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES, null);
    }

    /** Returns the current schema. The type must be a single record class. */
    Schema schema() {
        Schema schema = currentSchema(type.getSimpleName());
        if (schema == null) {
            throw new IllegalStateException(type + " has more than one schema");
        }
        return schema;
    }

    /** Returns the current schema of each record class. */
    Collection<Schema> schemas() {
        return classByName.values().stream().map(of -> writerSchemaOf(of).schema).toList();
    }

    /** Returns the schema in which a value is encoded. */
    Schema schemaOf(byte[] encoded) {
        return bundle.byId(schemaId(encoded));
    }

    GenericRecord toAvro(T value) {
        return RecordMapper.toAvro(value, writerSchema(value).schema);
    }

    /** The record must have a current schema of this type. */
    T fromAvro(IndexedRecord avro) {
        return RecordMapper.fromAvro(avro, type);
    }

    private WriterSchema writerSchema(T value) {
        return writerSchemaOf(value.getClass());
    }

    /** Racing threads may each map the class, which is harmless. */
    private WriterSchema writerSchemaOf(Class<?> of) {
        WriterSchema known = writerSchemaByClass.get(of);
        if (known != null) {
            return known;
        }
        if (!of.equals(classByName.get(of.getSimpleName()))) {
            throw new IllegalArgumentException(of + " is not a " + type);
        }
        Schema schema = bundle.current(of);
        var writer =
                new WriterSchema(
                        schema,
                        SchemaBundle.idOf(schema),
                        RecordMapper.mapping(of, schema),
                        bundle.since(schema));
        // This order lets a thread that finds the class find its id too.
        currentById.put(writer.id, writer.mapping);
        writerSchemaByClass.put(of, writer);
        return writer;
    }

    /** Returns null unless the id is that of a current schema of this type. */
    private @Nullable RecordMapping currentMapping(int id) {
        RecordMapping known = currentById.get(id);
        if (known != null) {
            return known;
        }
        if (bundle.isBundled(id)) {
            var _ = currentSchema(bundle.byId(id).getName());
        }
        return currentById.get(id);
    }

    private @Nullable Schema currentSchema(String name) {
        Class<?> of = classByName.get(name);
        return of == null ? null : writerSchemaOf(of).schema;
    }

    private GenericDatumReader<GenericRecord> reader(int id) {
        Schema written = bundle.byId(id);
        Schema current = currentSchema(written.getName());
        if (current == null) {
            String reason = written.getName() + " is not a " + type.getSimpleName();
            throw bundle.isBundled(id)
                    ? new UnreadableRecordException(reason)
                    : new UnknownSchemaException(reason + " in this software version");
        }
        return new GenericDatumReader<>(written, current);
    }

    private void addRecords(Class<?> of) {
        if (of.isRecord()) {
            classByName.put(of.getSimpleName(), of);
            return;
        }
        Class<?>[] permitted = of.getPermittedSubclasses();
        if (permitted == null) {
            throw new IllegalArgumentException(of + " is neither a record nor sealed");
        }
        for (Class<?> option : permitted) {
            addRecords(option);
        }
    }

    /** A growable buffer. Unlike {@code ByteArrayOutputStream}, it does not lock on every write. */
    private static final class Output extends OutputStream {
        private static final int INITIAL_CAPACITY_BYTES = 256;

        private byte[] bytes = new byte[INITIAL_CAPACITY_BYTES];
        private int size;

        @Override
        public void write(int b) {
            ensureCapacity(1);
            bytes[size++] = (byte) b;
        }

        @Override
        public void write(byte[] from, int offset, int length) {
            ensureCapacity(length);
            System.arraycopy(from, offset, bytes, size, length);
            size += length;
        }

        byte[] toByteArray() {
            return Arrays.copyOf(bytes, size);
        }

        private void ensureCapacity(int additionalBytes) {
            if (bytes.length - size < additionalBytes) {
                bytes =
                        Arrays.copyOf(
                                bytes,
                                Math.max(2 * bytes.length, Math.addExact(size, additionalBytes)));
            }
        }
    }
}
