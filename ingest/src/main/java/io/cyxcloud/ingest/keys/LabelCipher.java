package io.cyxcloud.ingest.keys;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RulesException;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.object.EncryptedLabel;
import io.cyxcloud.events.object.PackIndex;
import io.cyxcloud.events.object.StreamLabel;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.crypto.EncryptedSegment;
import io.cyxcloud.ingest.crypto.KeyProvider;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Encrypts and decrypts stream labels and pack indexes. They always use the cluster's master key,
 * so that streams encrypted with a client's key can still be identified. Thread-safe.
 */
public final class LabelCipher {
    private static final AvroCodec<EncryptedLabel> ENCRYPTED_LABELS =
            AvroCodec.forEvents(EncryptedLabel.class);
    private static final AvroCodec<StreamLabel> LABELS = AvroCodec.forEvents(StreamLabel.class);
    private static final AvroCodec<PackIndex> INDEXES = AvroCodec.forEvents(PackIndex.class);
    private static final String LABEL_PURPOSE = "cyx-label ";
    private static final String INDEX_PURPOSE = "cyx-pack ";

    private final KeyProvider keys;

    public LabelCipher(KeyProvider keys) {
        this.keys = keys;
    }

    /**
     * Returns the encrypted label.
     *
     * @throws io.cyxcloud.ingest.error.IngestException {@code KEY}
     */
    public byte[] encrypt(StreamId stream, StreamLabel label) {
        return encrypt(LABEL_PURPOSE + stream, LABELS.encode(label));
    }

    /**
     * Returns the encrypted index of a pack.
     *
     * @throws io.cyxcloud.ingest.error.IngestException {@code KEY}
     */
    public byte[] encrypt(StreamId pack, PackIndex index) {
        return encrypt(INDEX_PURPOSE + pack, INDEXES.encode(index));
    }

    /**
     * Decrypts the label of this stream. Returns empty if the bytes are not such a label.
     *
     * @throws io.cyxcloud.ingest.error.IngestException {@code KEY} if the label was encrypted with
     *     an unknown key
     * @throws RulesException if it has a newer schema
     */
    public Optional<StreamLabel> decrypt(StreamId stream, byte[] bytes) {
        return decrypt(LABEL_PURPOSE + stream, bytes, LABELS);
    }

    /** Decrypts the index of this pack, as {@link #decrypt(StreamId, byte[])} does a label. */
    public Optional<PackIndex> decryptIndex(StreamId pack, byte[] bytes) {
        return decrypt(INDEX_PURPOSE + pack, bytes, INDEXES);
    }

    /** Returns whether the bytes are a label or an index whose key an operator destroyed. */
    public boolean hasDestroyedKey(byte[] bytes) {
        try {
            return keys.isDestroyed(ENCRYPTED_LABELS.decode(bytes).key().kekId());
        } catch (UnreadableRecordException e) {
            return false;
        }
    }

    private byte[] encrypt(String associatedData, byte[] plain) {
        EncryptedSegment encrypted = EncryptedSegment.encrypt(keys, ascii(associatedData), plain);
        return ENCRYPTED_LABELS.encodeOldest(
                new EncryptedLabel(encrypted.key(), encrypted.ciphertext()));
    }

    private <T> Optional<T> decrypt(String associatedData, byte[] bytes, AvroCodec<T> codec) {
        EncryptedLabel encrypted;
        try {
            encrypted = ENCRYPTED_LABELS.decode(bytes);
        } catch (UnreadableRecordException e) {
            return Optional.empty();
        }
        byte[] plain =
                new EncryptedSegment(encrypted.key(), encrypted.ciphertext())
                        .decrypt(keys, ascii(associatedData));
        try {
            return Optional.ofNullable(plain).map(codec::decode);
        } catch (UnreadableRecordException e) { // It is authentic, so this is not damage.
            throw new RulesException(
                    associatedData
                            + " is from a newer version of CyxCloud. Run that version, or a later one");
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
