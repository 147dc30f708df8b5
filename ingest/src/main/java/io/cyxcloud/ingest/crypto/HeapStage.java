package io.cyxcloud.ingest.crypto;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.concurrent.ArrayBlockingQueue;
import javax.crypto.Cipher;
import javax.crypto.ShortBufferException;

/**
 * Runs a cipher on arrays, whatever the kind of the caller's buffers. The JDK's AES-GCM processes
 * direct buffers 512 bytes at a time, which is up to 2.3 times slower than copying a whole segment
 * to the heap and back. Thread-safe.
 */
final class HeapStage {
    /** A segment with its tag. Longer messages get arrays of their own. */
    private static final int POOLED_BYTES = (64 << 10) + SegmentCipher.TAG_BYTES;

    /** Arrays are held only while a thread computes, so the pool grows to about two per core. */
    private static final ArrayBlockingQueue<byte[]> POOL = new ArrayBlockingQueue<>(128);

    private HeapStage() {}

    /**
     * Does the same as {@link Cipher#doFinal(ByteBuffer, ByteBuffer)}. After a failure, both
     * positions are unchanged.
     */
    @SuppressWarnings("ReferenceEquality") // the arrays are compared by identity
    static void doFinal(Cipher cipher, ByteBuffer in, ByteBuffer out)
            throws GeneralSecurityException {
        int inBytes = in.remaining();
        int outBytes = cipher.getOutputSize(inBytes);
        if (out.remaining() < outBytes) {
            throw new ShortBufferException(outBytes + " bytes do not fit in " + out.remaining());
        }
        boolean stagesOut = !out.hasArray();
        // Given the same array twice, the JDK may allocate another of the same size.
        boolean stagesIn = !in.hasArray() || (!stagesOut && in.array() == out.array());
        byte[] from = stagesIn ? borrow(inBytes) : in.array();
        byte[] to = stagesOut ? borrow(outBytes) : out.array();
        try {
            if (stagesIn) {
                in.get(in.position(), from, 0, inBytes);
            }
            int fromAt = stagesIn ? 0 : in.arrayOffset() + in.position();
            int toAt = stagesOut ? 0 : out.arrayOffset() + out.position();
            int written = cipher.doFinal(from, fromAt, inBytes, to, toAt);
            if (stagesOut) {
                out.put(out.position(), to, 0, written);
            }
            in.position(in.limit());
            out.position(out.position() + written);
        } finally {
            if (stagesIn) {
                release(from);
            }
            if (stagesOut) {
                release(to);
            }
        }
    }

    private static byte[] borrow(int bytes) {
        byte[] pooled = bytes <= POOLED_BYTES ? POOL.poll() : null;
        return pooled == null ? new byte[Math.max(bytes, POOLED_BYTES)] : pooled;
    }

    private static void release(byte[] array) {
        if (array.length == POOLED_BYTES) {
            var _ = POOL.offer(array);
        }
    }
}
