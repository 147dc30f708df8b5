package io.cyxcloud.ingest.keys;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.object.EncryptedLabel;
import io.cyxcloud.events.object.StreamLabel;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.crypto.EncryptedSegment;
import io.cyxcloud.ingest.crypto.KeyProvider;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Encrypts and decrypts stream labels. Labels always use the cluster's master key, so that streams
 * encrypted with a client's key can still be identified. Thread-safe.
 */
public final class LabelCipher {
    private static final AvroCodec<EncryptedLabel> ENCRYPTED_LABELS =
            AvroCodec.forEvents(EncryptedLabel.class);
    private static final AvroCodec<StreamLabel> LABELS = AvroCodec.forEvents(StreamLabel.class);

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
        EncryptedSegment encrypted =
                EncryptedSegment.encrypt(keys, associatedData(stream), LABELS.encode(label));
        return ENCRYPTED_LABELS.encode(new EncryptedLabel(encrypted.key(), encrypted.ciphertext()));
    }

    /**
     * Decrypts the output of {@link #encrypt} for this stream. Returns empty if the bytes are not
     * such a label.
     *
     * @throws io.cyxcloud.ingest.error.IngestException {@code KEY} if the label was encrypted with
     *     an unknown key
     */
    public Optional<StreamLabel> decrypt(StreamId stream, byte[] bytes) {
        try {
            EncryptedLabel encrypted = ENCRYPTED_LABELS.decode(bytes);
            byte[] label =
                    new EncryptedSegment(encrypted.key(), encrypted.ciphertext())
                            .decrypt(keys, associatedData(stream));
            return label == null ? Optional.empty() : Optional.of(LABELS.decode(label));
        } catch (UnreadableRecordException e) {
            return Optional.empty();
        }
    }

    private static byte[] associatedData(StreamId stream) {
        return ("cyx-label " + stream).getBytes(StandardCharsets.US_ASCII);
    }
}
