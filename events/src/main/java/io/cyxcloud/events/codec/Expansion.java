package io.cyxcloud.events.codec;

/**
 * Limits what a reader decompresses at once by the size of the file. A writer pads the rare file
 * that compresses better, so these numbers are part of the backup's format.
 */
public final class Expansion {
    private static final long FREE_BYTES = 64 << 10;
    private static final long FACTOR = 16;

    private Expansion() {}

    public static long bytesMax(int fileBytes) {
        return FREE_BYTES + FACTOR * fileBytes;
    }

    /** Returns how much a file must grow to be readable; usually 0. */
    public static int paddingBytes(long expandedBytes, int fileBytes) {
        return (int) Math.max(0, Math.ceilDiv(expandedBytes - bytesMax(fileBytes), FACTOR));
    }
}
