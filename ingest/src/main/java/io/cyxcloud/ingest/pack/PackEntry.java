package io.cyxcloud.ingest.pack;

import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.StreamOrigin;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.Map;

/**
 * An encrypted object that is about to be written to a pack.
 *
 * @param ciphertext the readable bytes are the entry; the creator of the entry keeps ownership
 */
public record PackEntry(PackLabel label, ByteBuf ciphertext) {
    /** The numbers, the nonce prefix, an SSE-C fingerprint and the Avro framing, rounded up. */
    private static final int LABEL_FIXED_BYTES = 115;

    /** The length prefix of an Avro string below 1 MiB. */
    private static final int TEXT_PREFIX_BYTES = 3;

    public PackEntry {
        if (label.lengthBytes() < 1
                || ciphertext.readableBytes() != EntryCipher.encryptedBytes(label.lengthBytes())) {
            throw new IllegalArgumentException(
                    "%d bytes are not the ciphertext of a pack entry of %d bytes"
                            .formatted(ciphertext.readableBytes(), label.lengthBytes()));
        }
    }

    /** Returns an upper bound of the space that the entry and its label take in a pack. */
    public int sizeBytes() {
        int size = ciphertext.readableBytes() + LABEL_FIXED_BYTES;
        size += bytes(label.key().kekId()) + label.key().wrapped().size();
        StreamOrigin origin = label.origin();
        if (origin == null) {
            return size;
        }
        ObjectAttributes attributes = origin.attributes();
        size += bytes(origin.bucket()) + bytes(origin.key()) + bytes(attributes.storageClass());
        size += bytes(attributes.headers()) + bytes(attributes.userMetadata());
        size += bytes(attributes.tags());
        if (attributes.encryption() instanceof Encryption.KmsEncryption named) {
            size += bytes(named.name()) + bytes(named.context());
        }
        return size;
    }

    private static int bytes(Map<String, String> map) {
        int size = 0;
        for (Map.Entry<String, String> entry : map.entrySet()) {
            size += bytes(entry.getKey()) + bytes(entry.getValue());
        }
        return size;
    }

    private static int bytes(String text) {
        return TEXT_PREFIX_BYTES + ByteBufUtil.utf8Bytes(text);
    }
}
