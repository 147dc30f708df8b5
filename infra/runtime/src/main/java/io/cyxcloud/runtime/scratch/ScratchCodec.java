package io.cyxcloud.runtime.scratch;

import io.cyxcloud.events.codec.AvroCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Function;

/** The encoding of a table's values. Only the process that wrote them reads them. */
public record ScratchCodec<V>(Writer<V> writer, Reader<V> reader) {
    public static final ScratchCodec<Long> LONG =
            new ScratchCodec<>(DataOutput::writeLong, DataInput::readLong);
    public static final ScratchCodec<Boolean> FLAG =
            new ScratchCodec<>(DataOutput::writeBoolean, DataInput::readBoolean);

    /** Appends a value. */
    public interface Writer<V> {
        void write(DataOutput out, V value) throws IOException;
    }

    /** Reads what the writer has appended. */
    public interface Reader<V> {
        V read(DataInput in) throws IOException;
    }

    /** Returns the codec of a type that has an Avro schema. */
    public static <V> ScratchCodec<V> of(Class<V> type) {
        AvroCodec<V> avro = AvroCodec.strict(type);
        return of(avro::encodeNewest, avro::decode);
    }

    public static <V> ScratchCodec<V> of(Function<V, byte[]> encode, Function<byte[], V> decode) {
        return new ScratchCodec<>(
                (out, value) -> {
                    byte[] bytes = encode.apply(value);
                    out.writeInt(bytes.length);
                    out.write(bytes);
                },
                in -> {
                    byte[] bytes = new byte[in.readInt()];
                    in.readFully(bytes);
                    return decode.apply(bytes);
                });
    }

    byte[] encode(V value) {
        var bytes = new ByteArrayOutputStream();
        try {
            writer.write(new DataOutputStream(bytes), value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    V decode(byte[] bytes) {
        try {
            return reader.read(new DataInputStream(new ByteArrayInputStream(bytes)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
