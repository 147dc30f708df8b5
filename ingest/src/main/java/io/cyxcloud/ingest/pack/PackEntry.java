package io.cyxcloud.ingest.pack;

import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.StreamOrigin;
import io.netty.buffer.ByteBuf;
import java.util.Map;

/**
 * An encrypted object that is about to be written to a pack.
 *
 * @param ciphertext the readable bytes are the entry; the creator of the entry keeps ownership
 */
public record PackEntry(PackLabel label, ByteBuf ciphertext) {
    /** The wrapped key, the numbers, an SSE-C fingerprint and the Avro framing, rounded up. */
    private static final int LABEL_FIXED_BYTES = 192;

    public PackEntry {
        if (label.lengthBytes() < 1
                || ciphertext.readableBytes() != EntryCipher.encryptedBytes(label.lengthBytes())) {
            throw new IllegalArgumentException(
                    "%d bytes are not the ciphertext of a pack entry of %d bytes"
                            .formatted(ciphertext.readableBytes(), label.lengthBytes()));
        }
    }

    /**
     * Returns about the space that the entry and its label take in a pack. Text outside ASCII makes
     * a label up to three times as large.
     */
    public int sizeBytes() {
        StreamOrigin origin = label.origin();
        if (origin == null) {
            return ciphertext.readableBytes() + LABEL_FIXED_BYTES;
        }
        int chars = origin.bucket().length() + origin.key().length();
        chars += chars(origin.headers()) + chars(origin.userMetadata()) + chars(origin.tags());
        if (origin.encryption() instanceof Encryption.KmsEncryption named) {
            chars += named.name().length() + named.context().length();
        }
        return ciphertext.readableBytes() + LABEL_FIXED_BYTES + chars;
    }

    private static int chars(Map<String, String> map) {
        int chars = 0;
        for (Map.Entry<String, String> entry : map.entrySet()) {
            chars += entry.getKey().length() + entry.getValue().length() + 2;
        }
        return chars;
    }
}
