package io.cyxcloud.events.codec;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Optional;
import org.apache.avro.AvroTypeException;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.io.ResolvingDecoder;
import org.jspecify.annotations.Nullable;

/** Converts encoded values to exactly the bytes that an earlier release writes. Thread-safe. */
final class SchemaDowngrade {
    /** The fast reader would reorder the entries of maps. */
    private static final GenericData DATA = new GenericData().setFastReaderEnabled(false);

    private final Conversion down;
    private final Conversion up;

    SchemaDowngrade(Schema current, Schema earlier) {
        down = new Conversion(current, earlier);
        up = new Conversion(earlier, current);
    }

    /** Returns empty if the earlier schema would lose a part of the value. */
    Optional<byte[]> apply(byte[] value) {
        try {
            byte[] earlier = down.apply(value);
            return Arrays.equals(up.apply(earlier), value)
                    ? Optional.of(earlier)
                    : Optional.empty();
        } catch (AvroTypeException _) {
            return Optional.empty(); // a new branch of a union
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Conversion extends GenericDatumReader<Object> {
        private final byte[] header;

        /** Avro would otherwise resolve the schemas again on each virtual thread. */
        private @Nullable ResolvingDecoder resolver;

        Conversion(Schema from, Schema to) {
            super(from, to, DATA);
            header =
                    ByteBuffer.allocate(AvroCodec.HEADER_BYTES)
                            .put(AvroCodec.MAGIC)
                            .putInt(SchemaBundle.idOf(to))
                            .array();
        }

        synchronized byte[] apply(byte[] value) throws IOException {
            ResolvingDecoder in =
                    resolver != null
                            ? resolver
                            : DecoderFactory.get()
                                    .resolvingDecoder(getSchema(), getExpected(), null);
            resolver = in;
            in.configure(AvroCodec.body(value));
            var out = new ByteArrayOutputStream();
            out.write(header);
            new GenericDatumWriter<>(getExpected())
                    .write(
                            read(null, getExpected(), in),
                            EncoderFactory.get().directBinaryEncoder(out, null));
            return out.toByteArray();
        }

        @Override
        protected Object newMap(Object old, int size) {
            return new LinkedHashMap<>();
        }
    }
}
