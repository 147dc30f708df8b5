package io.cyxcloud.ingest.core;

import io.cyxcloud.events.value.Bytes;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The footer at the end of a labelled chunk. The encrypted label directly precedes it.
 *
 * <pre>
 * encrypted segments | 0 .. k-1 zeros | label | plaintext length       | label length | "CYXL" |
 *                                             | 4, top bit: last chunk | 4            | 4      |
 * </pre>
 *
 * @param plainBytes the plaintext length of the chunk
 * @param last whether this is the last chunk of the stream
 * @param labelBytes the length of the encrypted label
 */
public record LabelFooter(int plainBytes, boolean last, int labelBytes) {
    public static final int BYTES = 12;

    private static final int MAGIC = 0x4359584C;
    private static final int LAST = 1 << 31;

    /** Returns the length of the label plus its footer, or 0 if the label is empty. */
    public static int tailBytes(Bytes label) {
        return label.size() == 0 ? 0 : label.size() + BYTES;
    }

    /** Returns the label followed by its footer, or no bytes if the label is empty. */
    public static byte[] tail(Bytes label, int plainBytes, boolean last) {
        return label.size() == 0
                ? new byte[0]
                : ByteBuffer.allocate(tailBytes(label))
                        .put(label.toBuffer())
                        .putInt(last ? plainBytes | LAST : plainBytes)
                        .putInt(label.size())
                        .putInt(MAGIC)
                        .array();
    }

    /**
     * Parses a footer.
     *
     * @param bytes the last {@link #BYTES} bytes of a chunk's data shards
     * @return empty if the chunk has no label
     */
    public static Optional<LabelFooter> read(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int plain = in.getInt();
        int labelBytes = in.getInt();
        return in.getInt() == MAGIC && labelBytes > 0
                ? Optional.of(new LabelFooter(plain & ~LAST, plain < 0, labelBytes))
                : Optional.empty();
    }
}
