package io.cyxcloud.events.codec;

import io.cyxcloud.events.value.Bytes;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericFixed;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.Decoder;
import org.apache.avro.io.Encoder;
import org.jspecify.annotations.Nullable;

/** Builds the {@link Mapping} for a Java type and a schema. */
final class Mappings {
    /** Maximum field size. A corrupt length is rejected before memory is allocated for it. */
    private static final int FIELD_BYTES_MAX = 32 << 20;

    private static final int UUID_BYTES = 16;

    private interface Writer {
        void write(Object value, Encoder out) throws IOException;
    }

    private interface Reader {
        Object read(Decoder in) throws IOException;
    }

    private record Value(
            Function<Object, Object> to,
            Function<Object, Object> from,
            Writer writer,
            Reader reader)
            implements Mapping {
        @Override
        public Object toAvro(Object value) {
            return to.apply(value);
        }

        @Override
        public Object fromAvro(Object value) {
            return from.apply(value);
        }

        @Override
        public void write(@Nullable Object value, Encoder out) throws IOException {
            writer.write(Objects.requireNonNull(value), out);
        }

        @Override
        public Object read(Decoder in) throws IOException {
            return reader.read(in);
        }
    }

    private Mappings() {}

    static Mapping of(Type type, Schema schema) {
        Class<?> raw = raw(type);
        return switch (schema.getType()) {
            case RECORD -> RecordMapper.mapping(record(raw, schema.getName()), schema);
            case UNION -> union(type, schema);
            case ARRAY -> list(of(argument(type, 0), schema.getElementType()));
            case MAP -> map(of(argument(type, 1), schema.getValueType()));
            case ENUM -> enums(raw, schema);
            case BYTES ->
                    wrapped(
                            raw,
                            bytes -> ((Bytes) bytes).toBuffer(),
                            buffer -> Bytes.copyOf((ByteBuffer) buffer),
                            (bytes, out) -> out.writeBytes(((Bytes) bytes).toArray()),
                            in -> Bytes.copyOf(bytes(in)));
            case FIXED -> fixed(raw, schema);
            case STRING ->
                    wrapped(
                            raw,
                            text -> text,
                            Object::toString,
                            (text, out) -> writeText((String) text, out),
                            in -> new String(bytes(in), StandardCharsets.UTF_8));
            case INT -> plain(raw, (v, out) -> out.writeInt((Integer) v), Decoder::readInt);
            case LONG -> plain(raw, (v, out) -> out.writeLong((Long) v), Decoder::readLong);
            case FLOAT -> plain(raw, (v, out) -> out.writeFloat((Float) v), Decoder::readFloat);
            case DOUBLE -> plain(raw, (v, out) -> out.writeDouble((Double) v), Decoder::readDouble);
            case BOOLEAN ->
                    plain(raw, (v, out) -> out.writeBoolean((Boolean) v), Decoder::readBoolean);
            case NULL -> throw new IllegalStateException(type + " is always null");
        };
    }

    /** Reads a length-prefixed bytes or string value. The decoder must read from an array. */
    static byte[] bytes(Decoder in) throws IOException {
        long length = in.readLong();
        if (length < 0
                || length > FIELD_BYTES_MAX
                || length > ((BinaryDecoder) in).inputStream().available()) {
            throw new UnreadableRecordException("invalid field length: " + length + " bytes");
        }
        byte[] bytes = new byte[(int) length];
        in.readFixed(bytes);
        return bytes;
    }

    /** Writes a string in bulk. Avro's own encoder writes one character at a time. */
    private static void writeText(String text, Encoder out) throws IOException {
        out.writeBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    private static Mapping plain(Class<?> type, Writer writer, Reader reader) {
        return wrapped(type, value -> value, value -> value, writer, reader);
    }

    /**
     * Returns the type itself if it is a record, and otherwise its permitted record with the given
     * name.
     */
    static Class<?> record(Class<?> type, String name) {
        Class<?> found = type.isRecord() ? type : permitted(type, name);
        if (found == null) {
            throw new UnreadableRecordException(name + " is not one of " + type.getSimpleName());
        }
        return found;
    }

    private static @Nullable Class<?> permitted(Class<?> sealed, String name) {
        for (Class<?> option : sealed.getPermittedSubclasses()) {
            Class<?> found =
                    option.isSealed()
                            ? permitted(option, name)
                            : option.getSimpleName().equals(name) ? option : null;
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private static Mapping union(Type type, Schema schema) {
        List<Mapping> options = new ArrayList<>();
        Map<Class<?>, Integer> byClass = new HashMap<>();
        Map<String, Integer> byName = new HashMap<>();
        boolean choice =
                schema.getTypes().stream().filter(s -> s.getType() != Schema.Type.NULL).count() > 1;
        for (Schema option : schema.getTypes()) {
            int index = options.size();
            if (option.getType() == Schema.Type.NULL) {
                options.add(UnionMapping.NULL_BRANCH);
                continue;
            }
            options.add(of(type, option));
            if (choice) {
                byClass.put(record(raw(type), option.getName()), index);
                byName.put(option.getName(), index);
            }
        }
        return new UnionMapping(options, byClass, byName);
    }

    private static Mapping list(Mapping element) {
        return new Value(
                list -> each((List<?>) list, element::toAvro),
                list -> each((List<?>) list, element::fromAvro),
                (list, out) -> {
                    out.writeArrayStart();
                    out.setItemCount(((List<?>) list).size());
                    for (Object each : (List<?>) list) {
                        out.startItem();
                        element.write(each, out);
                    }
                    out.writeArrayEnd();
                },
                in -> {
                    List<@Nullable Object> list = new ArrayList<>();
                    for (long blockCount = in.readArrayStart();
                            blockCount > 0;
                            blockCount = in.arrayNext()) {
                        for (long i = 0; i < blockCount; i++) {
                            list.add(element.read(in));
                        }
                    }
                    return list;
                });
    }

    private static List<Object> each(List<?> list, Function<Object, Object> mapping) {
        List<Object> out = new ArrayList<>(list.size());
        for (Object element : list) {
            out.add(mapping.apply(element));
        }
        return out;
    }

    private static Mapping map(Mapping element) {
        return new Value(
                map -> each(sorted((Map<?, ?>) map), element::toAvro),
                map -> sorted(each((Map<?, ?>) map, element::fromAvro)),
                (map, out) -> {
                    out.writeMapStart();
                    out.setItemCount(((Map<?, ?>) map).size());
                    for (Map.Entry<?, ?> each : sorted((Map<?, ?>) map).entrySet()) {
                        out.startItem();
                        writeText((String) each.getKey(), out);
                        element.write(each.getValue(), out);
                    }
                    out.writeMapEnd();
                },
                in -> readMap(in, element));
    }

    /**
     * Reads a map. Most maps have at most one entry and are built immutable, so that record
     * constructors need not copy them.
     */
    private static Map<String, ?> readMap(Decoder in, Mapping element) throws IOException {
        Map<String, Object> map = Map.of();
        for (long blockCount = in.readMapStart(); blockCount > 0; blockCount = in.mapNext()) {
            for (long i = 0; i < blockCount; i++) {
                String key = new String(bytes(in), StandardCharsets.UTF_8);
                Object value = Objects.requireNonNull(element.read(in));
                if (map.isEmpty()) {
                    map = Map.of(key, value);
                } else {
                    map = map instanceof LinkedHashMap ? map : new LinkedHashMap<>(map);
                    map.put(key, value);
                }
            }
        }
        return map;
    }

    /** Sorts the entries so that equal maps encode to equal bytes. */
    private static Map<?, ?> sorted(Map<?, ?> map) {
        return map.size() <= 1 ? map : new TreeMap<>(map);
    }

    private static Map<String, Object> each(Map<?, ?> map, Function<Object, Object> mapping) {
        Map<String, Object> out = new LinkedHashMap<>();
        map.forEach((key, value) -> out.put(key.toString(), mapping.apply(value)));
        return out;
    }

    private static Mapping enums(Class<?> javaEnum, Schema schema) {
        Map<Object, Integer> ordinals = new HashMap<>();
        @Nullable Object[] constants = new @Nullable Object[schema.getEnumSymbols().size()];
        for (Object constant : javaEnum.getEnumConstants()) {
            int ordinal = schema.getEnumOrdinal(((Enum<?>) constant).name());
            ordinals.put(constant, ordinal);
            constants[ordinal] = constant;
        }
        IntFunction<Object> byOrdinal =
                index -> {
                    Object constant =
                            index < 0 || index >= constants.length ? null : constants[index];
                    if (constant == null) {
                        throw new UnreadableRecordException(
                                schema.getName() + " has no symbol " + index);
                    }
                    return constant;
                };
        return new Value(
                value -> new GenericData.EnumSymbol(schema, ((Enum<?>) value).name()),
                symbol -> byOrdinal.apply(schema.getEnumOrdinal(symbol.toString())),
                (value, out) -> out.writeEnum(Objects.requireNonNull(ordinals.get(value))),
                in -> byOrdinal.apply(in.readEnum()));
    }

    private static Mapping fixed(Class<?> type, Schema schema) {
        return wrapped(
                type,
                value -> new GenericData.Fixed(schema, bytes((UUID) value)),
                value -> uuid(((GenericFixed) value).bytes()),
                (value, out) -> out.writeFixed(bytes((UUID) value)),
                in -> {
                    byte[] bytes = new byte[UUID_BYTES];
                    in.readFixed(bytes);
                    return uuid(bytes);
                });
    }

    private static byte[] bytes(UUID uuid) {
        return ByteBuffer.allocate(UUID_BYTES)
                .putLong(uuid.getMostSignificantBits())
                .putLong(uuid.getLeastSignificantBits())
                .array();
    }

    private static UUID uuid(byte[] bytes) {
        ByteBuffer both = ByteBuffer.wrap(bytes);
        return new UUID(both.getLong(), both.getLong());
    }

    /**
     * Maps a value directly or, if the Java type is a wrapper record, through its only component.
     */
    private static Mapping wrapped(
            Class<?> type,
            Function<Object, Object> to,
            Function<Object, Object> from,
            Writer writer,
            Reader reader) {
        if (!type.isRecord()) {
            return new Value(to, from, writer, reader);
        }
        RecordComponent[] components = type.getRecordComponents();
        if (components.length != 1) {
            throw new IllegalStateException(type + " must have exactly one component");
        }
        MethodHandle accessor = Accessors.accessor(components[0]);
        MethodHandle canonical = RecordMapping.canonical(type);
        return new Value(
                value -> to.apply(read(accessor, value)),
                value -> RecordMapping.construct(canonical, type, new Object[] {from.apply(value)}),
                (value, out) -> writer.write(read(accessor, value), out),
                in -> RecordMapping.construct(canonical, type, new Object[] {reader.read(in)}));
    }

    private static Object read(MethodHandle accessor, Object value) {
        try {
            return (Object) accessor.invokeExact(value);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot read the component of " + value, e);
        }
    }

    private static Class<?> raw(Type type) {
        return (Class<?>) (type instanceof ParameterizedType p ? p.getRawType() : type);
    }

    private static Type argument(Type type, int index) {
        return ((ParameterizedType) type).getActualTypeArguments()[index];
    }
}
