package io.cyxcloud.events.codec;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.IndexedRecord;
import org.apache.avro.io.Decoder;
import org.apache.avro.io.Encoder;
import org.jspecify.annotations.Nullable;

/** Maps the components of a Java record to the fields of its schema. */
final class RecordMapping implements Mapping {
    /**
     * The mapping of one record component.
     *
     * @param index position among the record's components
     * @param position position of the field in the schema
     */
    private record FieldMapping(MethodHandle accessor, int index, int position, Mapping mapping) {}

    private static final MethodHandle READ = Accessors.method(Mapping.class, "read", Decoder.class);
    private static final MethodHandle WRITE =
            Accessors.method(Mapping.class, "write", Object.class, Encoder.class);
    private static final MethodHandle CONSTRUCT =
            Accessors.method(
                    RecordMapping.class,
                    "construct",
                    MethodHandle.class,
                    Class.class,
                    Object[].class);

    private final Class<?> type;
    private final Schema schema;
    private final MethodHandle constructor;

    /** Sorted by position in the schema. */
    private final FieldMapping[] fields;

    // Built lazily. Racing threads may each build one, which is harmless.
    private @Nullable MethodHandle reader;
    private @Nullable MethodHandle writer;

    private RecordMapping(
            Class<?> type, Schema schema, MethodHandle constructor, FieldMapping[] fields) {
        this.type = type;
        this.schema = schema;
        this.constructor = constructor;
        this.fields = fields;
    }

    static RecordMapping of(Class<?> type, Schema schema) {
        RecordComponent[] components = type.getRecordComponents();
        if (components == null || components.length != schema.getFields().size()) {
            throw new IllegalStateException(type + " does not have the fields of " + schema);
        }
        FieldMapping[] fields =
                IntStream.range(0, components.length)
                        .mapToObj(i -> fieldMapping(components[i], i, schema))
                        .sorted(Comparator.comparingInt(FieldMapping::position))
                        .toArray(FieldMapping[]::new);

        return new RecordMapping(type, schema, canonical(type), fields);
    }

    /** Returns a handle for the canonical constructor that takes its arguments as one array. */
    static MethodHandle canonical(Class<?> type) {
        Class<?>[] types =
                Arrays.stream(type.getRecordComponents())
                        .map(RecordComponent::getType)
                        .toArray(Class[]::new);
        return Accessors.constructor(type, types)
                .asSpreader(Object[].class, types.length)
                .asType(MethodType.methodType(Object.class, Object[].class));
    }

    private static FieldMapping fieldMapping(RecordComponent component, int index, Schema schema) {
        Schema.Field field = schema.getField(component.getName());
        if (field == null) {
            throw new IllegalStateException(schema + " lacks " + component);
        }
        return new FieldMapping(
                Accessors.accessor(component),
                index,
                field.pos(),
                Mappings.of(component.getGenericType(), field.schema()));
    }

    @Override
    public GenericRecord toAvro(Object value) {
        try {
            GenericRecord avro = new GenericData.Record(schema);
            for (FieldMapping part : fields) {
                @Nullable Object component = (@Nullable Object) part.accessor.invokeExact(value);
                if (component != null) {
                    avro.put(part.position, part.mapping.toAvro(component));
                }
            }
            return avro;
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(type + " does not fit its schema", e);
        }
    }

    @Override
    public Object fromAvro(Object value) {
        IndexedRecord avro = (IndexedRecord) value;
        @Nullable Object[] arguments = new @Nullable Object[fields.length];
        for (FieldMapping part : fields) {
            @Nullable Object field = avro.get(part.position);
            arguments[part.index] = field == null ? null : part.mapping.fromAvro(field);
        }
        return construct(constructor, type, arguments);
    }

    @Override
    public void write(@Nullable Object value, Encoder out) throws IOException {
        Object nonNullValue = Objects.requireNonNull(value);
        try {
            writer().invokeExact(nonNullValue, out);
        } catch (RuntimeException | IOException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(type + " does not fit its schema", e);
        }
    }

    @Override
    public Object read(Decoder in) throws IOException {
        try {
            return (Object) reader().invokeExact(in);
        } catch (RuntimeException | IOException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(type + " does not fit its schema", e);
        }
    }

    /**
     * Combines all fields into one method handle in which accessors and mappings are constants. The
     * JIT compiles it to straight-line code, whereas a loop needs three or four indirect calls per
     * field.
     */
    private MethodHandle writer() {
        MethodHandle all = writer;
        if (all == null) {
            all = MethodHandles.empty(WRITE.type().dropParameterTypes(0, 1));
            for (FieldMapping part : Arrays.asList(fields).reversed()) {
                all =
                        MethodHandles.foldArguments(
                                all,
                                MethodHandles.filterArguments(
                                        WRITE.bindTo(part.mapping), 0, part.accessor));
            }
            writer = all;
        }
        return all;
    }

    /** Like {@link #writer}, for reading each field into its constructor argument. */
    private MethodHandle reader() {
        MethodHandle all = reader;
        if (all == null) {
            all =
                    MethodHandles.dropArguments(
                            MethodHandles.insertArguments(CONSTRUCT, 0, constructor, type),
                            1,
                            Decoder.class);
            for (FieldMapping part : Arrays.asList(fields).reversed()) {
                MethodHandle set =
                        MethodHandles.insertArguments(
                                MethodHandles.arrayElementSetter(Object[].class), 1, part.index);
                all =
                        MethodHandles.foldArguments(
                                all,
                                MethodHandles.filterArguments(set, 1, READ.bindTo(part.mapping)));
            }
            all =
                    MethodHandles.foldArguments(
                            all,
                            MethodHandles.insertArguments(
                                    MethodHandles.arrayConstructor(Object[].class),
                                    0,
                                    fields.length));
            reader = all;
        }
        return all;
    }

    static Object construct(MethodHandle canonical, Class<?> type, @Nullable Object[] arguments) {
        try {
            return (Object) canonical.invokeExact(arguments);
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            throw new UnreadableRecordException(
                    type.getSimpleName() + " has invalid values: " + e, e);
        }
    }
}
