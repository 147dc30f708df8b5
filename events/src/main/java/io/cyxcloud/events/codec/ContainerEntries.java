package io.cyxcloud.events.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import org.apache.avro.Schema;
import org.apache.avro.file.DataFileConstants;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.commons.compress.compressors.zstandard.ZstdCompressorInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Steps through the entries of an untrusted {@link ContainerFile}, with one block in memory. Unlike
 * Avro's reader, it checks each length before it allocates, and limits decompression. Not
 * thread-safe.
 *
 * @see <a
 *     href="https://avro.apache.org/docs/1.12.0/specification/#object-container-files">Format</a>
 */
final class ContainerEntries {
    /** A full block, and one more entry with the largest possible field. */
    static final int BLOCK_BYTES_MAX = 33 << 20;

    /** For all but the last block, because each one costs a decompressor. */
    private static final int BLOCK_BYTES_MIN = 4 << 10;

    /** About the heap that a decoded value takes, however few bytes encode it. */
    static final int VALUE_BYTES = 32;

    private static final int HEADER_ENTRIES_MAX = 64;
    private static final int SCHEMA_BYTES_MAX = 64 << 10;
    private static final int SCHEMA_TYPES_MAX = 256;

    private final BinaryDecoder file;
    private final Schema schema;
    private final byte[] sync;
    private final long bytesMax;
    private BinaryDecoder block = decoder(new byte[0]);
    private long remaining;

    ContainerEntries(byte[] content) throws IOException {
        file = decoder(content);
        bytesMax = Expansion.bytesMax(content.length);
        require(
                Arrays.equals(fixed(DataFileConstants.MAGIC.length), DataFileConstants.MAGIC),
                "it has no Avro header");
        String text = "";
        String codec = "";
        int entryCount = 0;
        for (long count = file.readMapStart();
                count != 0;
                count = count > 1 ? count - 1 : file.mapNext()) {
            require(++entryCount <= HEADER_ENTRIES_MAX, "its header has too many entries");
            String key = new String(Mappings.bytes(file), UTF_8);
            String value = new String(Mappings.bytes(file), UTF_8);
            text = key.equals(DataFileConstants.SCHEMA) ? value : text;
            codec = key.equals(DataFileConstants.CODEC) ? value : codec;
        }
        require(codec.equals(DataFileConstants.ZSTANDARD_CODEC), "it does not use Zstandard");
        require(text.length() <= SCHEMA_BYTES_MAX, "its schema is too large");
        schema = new Schema.Parser().setValidateDefaults(false).parse(text);
        var _ = AvroLengths.checkSchema(schema, SCHEMA_TYPES_MAX);
        sync = fixed(DataFileConstants.SYNC_SIZE);
    }

    Schema schema() {
        return schema;
    }

    /** Returns a decoder from which the caller must read one entry; null at the end. */
    @Nullable BinaryDecoder next() throws IOException {
        while (remaining <= 0) {
            if (file.isEnd()) {
                return null;
            }
            remaining = file.readLong();
            int plainMax = (int) Math.min(bytesMax, BLOCK_BYTES_MAX);
            byte[] plain;
            try (var in =
                    new ZstdCompressorInputStream(new ByteArrayInputStream(Mappings.bytes(file)))) {
                plain = in.readNBytes(plainMax + 1);
            }
            require(plain.length <= plainMax, "a block is too large");
            BinaryDecoder checked = decoder(plain);
            for (long i = 0; i < remaining; i++) {
                long values = AvroLengths.check(schema, checked, plain.length);
                require(values * VALUE_BYTES <= bytesMax, "an entry has too many values");
            }
            require(
                    checked.isEnd() && Arrays.equals(fixed(sync.length), sync),
                    "a block is corrupt");
            require(plain.length >= BLOCK_BYTES_MIN || file.isEnd(), "a block is too small");
            block = decoder(plain);
        }
        remaining--;
        return block;
    }

    private byte[] fixed(int count) throws IOException {
        byte[] bytes = new byte[count];
        file.readFixed(bytes);
        return bytes;
    }

    private static BinaryDecoder decoder(byte[] bytes) {
        return DecoderFactory.get().binaryDecoder(bytes, null);
    }

    private static void require(boolean condition, String problem) throws IOException {
        if (!condition) {
            throw new IOException(problem);
        }
    }
}
