package io.cyxcloud.events.value;

/**
 * The plaintext sizes of a stream's chunks, except the last. Sizes are uniform if the stream's
 * length was known in advance. Otherwise they double every {@link #CHUNKS_PER_SIZE} chunks, up to a
 * maximum.
 *
 * <pre>
 * chunk      | 0 .. 63 | 64 .. 127 | 128 .. 191 | 192 ...
 * bytes      |  first  | 2 * first | 4 * first  | largest     (first = largest / 8)
 * </pre>
 *
 * @param firstBytes size of the first chunks; 0 if the stream is empty
 * @param largestBytes {@code firstBytes} for uniform sizes, otherwise that times a power of two
 */
public record ChunkSizes(int firstBytes, int largestBytes) {
    /** Number of chunks after which the size doubles. */
    public static final int CHUNKS_PER_SIZE = 64;

    public ChunkSizes {
        boolean valid =
                firstBytes == 0
                        ? largestBytes == 0
                        : largestBytes % firstBytes == 0
                                && Integer.bitCount(largestBytes / firstBytes) == 1;
        if (firstBytes < 0 || largestBytes < firstBytes || !valid) {
            throw new IllegalArgumentException(
                    "chunks of %d bytes do not double to %d".formatted(firstBytes, largestBytes));
        }
    }

    public static ChunkSizes uniform(int bytes) {
        return new ChunkSizes(bytes, bytes);
    }

    /** Returns the size of a chunk that is not the last one. */
    public int sizeBytes(long index) {
        return firstBytes << Math.min(doublings(), index / CHUNKS_PER_SIZE);
    }

    /** Returns the offset of a chunk within the stream. */
    public long startBytes(long index) {
        long start = 0;
        long remaining = index;
        for (int size = firstBytes; size < largestBytes && remaining > 0; size <<= 1) {
            long count = Math.min(remaining, CHUNKS_PER_SIZE);
            start += count * size;
            remaining -= count;
        }
        return start + remaining * largestBytes;
    }

    /** Returns the index of the chunk that contains a byte offset. The stream must not be empty. */
    public long indexOf(long offset) {
        long index = 0;
        long remaining = offset;
        for (int size = firstBytes; size < largestBytes; size <<= 1) {
            long span = (long) size * CHUNKS_PER_SIZE;
            if (remaining < span) {
                return index + remaining / size;
            }
            remaining -= span;
            index += CHUNKS_PER_SIZE;
        }
        return index + remaining / largestBytes;
    }

    /** Returns the number of chunks in a stream of the given length. */
    public long count(long lengthBytes) {
        return lengthBytes == 0 ? 0 : indexOf(lengthBytes - 1) + 1;
    }

    private int doublings() {
        return firstBytes == 0 ? 0 : Integer.numberOfTrailingZeros(largestBytes / firstBytes);
    }
}
