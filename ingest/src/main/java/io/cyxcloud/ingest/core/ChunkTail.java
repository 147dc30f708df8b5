package io.cyxcloud.ingest.core;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Finds the label or pack index at the end of a chunk. The padding precedes this tail and depends
 * on k, so re-encoding must know where it is.
 */
public final class ChunkTail {
    /** The length of a pack's footer, which is the longer one. */
    public static final int FOOTER_BYTES_MAX = 16;

    /** The last four bytes of a pack, "CYXP". */
    public static final int PACK_MAGIC = 0x43595850;

    private ChunkTail() {}

    /**
     * Returns the length of the tail with its footer. That is 0 unless the lengths in a footer add
     * up to the chunk's, so ciphertext is not mistaken for one.
     *
     * @param end the last {@link #FOOTER_BYTES_MAX} bytes of the data shards
     * @param chunkBytes the length of the chunk without padding
     */
    public static int lengthBytes(byte[] end, int chunkBytes) {
        ByteBuffer pack = ByteBuffer.wrap(end);
        if (pack.getInt(3 * Integer.BYTES) == PACK_MAGIC) {
            long tailBytes = (long) pack.getInt(2 * Integer.BYTES) + FOOTER_BYTES_MAX;
            return checked(pack.getInt(0), tailBytes, chunkBytes);
        }
        return LabelFooter.read(Arrays.copyOfRange(end, end.length - LabelFooter.BYTES, end.length))
                .filter(footer ->
                        footer.plainBytes() > 0
                                && footer.plainBytes() <= ChunkPlan.CHUNK_SIZE_BYTES_MAX)
                .map(footer ->
                        checked(
                                new ChunkGeometry(footer.plainBytes()).encryptedBytes(),
                                (long) footer.labelBytes() + LabelFooter.BYTES,
                                chunkBytes))
                .orElse(0);
    }

    private static int checked(int dataBytes, long tailBytes, int chunkBytes) {
        return dataBytes >= 0 && tailBytes > 0 && dataBytes + tailBytes == chunkBytes
                ? (int) tailBytes
                : 0;
    }
}
