package io.cyxcloud.perf.kernel;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.crypto.SegmentCipher;
import java.nio.ByteBuffer;
import java.util.List;

/** Measures AES-256-GCM on one segment, between heap arrays. */
final class EncryptionFamily implements KernelFamily {
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int NONCE_PREFIX_BYTES = 8;

    @Override
    public List<KernelCase> cases() {
        return List.of(
                new KernelCase(
                        "AES-256-GCM encrypt",
                        "64 KiB",
                        "JDK",
                        false,
                        SEGMENT_BYTES,
                        EncryptionFamily::encrypting),
                new KernelCase(
                        "AES-256-GCM decrypt",
                        "64 KiB",
                        "JDK",
                        false,
                        SEGMENT_BYTES,
                        EncryptionFamily::decrypting));
    }

    private static Workload encrypting() {
        SegmentCipher cipher = cipher();
        ByteBuffer plain = ByteBuffer.wrap(KernelInput.array(SEGMENT_BYTES));
        ByteBuffer ciphertext = ByteBuffer.allocate(SEGMENT_BYTES + SegmentCipher.TAG_BYTES);
        long[] segment = {0};
        return () -> {
            // A segment number must never be reused with the same key.
            cipher.encrypt(segment[0]++, false, plain.rewind(), ciphertext.clear());
            return ciphertext;
        };
    }

    private static Workload decrypting() {
        SegmentCipher cipher = cipher();
        ByteBuffer plain = ByteBuffer.wrap(KernelInput.array(SEGMENT_BYTES));
        ByteBuffer ciphertext = ByteBuffer.allocate(SEGMENT_BYTES + SegmentCipher.TAG_BYTES);
        cipher.encrypt(0, false, plain, ciphertext);
        return () -> {
            if (!cipher.decrypt(0, false, ciphertext.rewind(), plain.clear())) {
                throw new IllegalStateException("decryption failed");
            }
            return plain;
        };
    }

    private static SegmentCipher cipher() {
        Bytes noncePrefix = Bytes.copyOf(KernelInput.array(NONCE_PREFIX_BYTES));
        return new SegmentCipher(DataKey.generate(), noncePrefix, KernelInput.array(16));
    }
}
