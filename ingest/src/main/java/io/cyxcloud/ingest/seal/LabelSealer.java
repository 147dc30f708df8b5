package io.cyxcloud.ingest.seal;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.object.SealedLabel;
import io.cyxcloud.events.object.StreamLabel;
import io.cyxcloud.events.value.StreamId;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Encrypts and decrypts stream labels. Labels always use the cluster's master key, so that streams encrypted with a client's key can still be identified. Thread-safe.
 */
public final class LabelSealer {
    private static final AvroCodec<SealedLabel> SEALED = AvroCodec.ofEvents(SealedLabel.class);
    private static final AvroCodec<StreamLabel> LABELS = AvroCodec.ofEvents(StreamLabel.class);

    private final KeyProvider keys;

    public LabelSealer(KeyProvider keys) {
        this.keys = keys;
    }

    /**
 * Returns the encrypted label.
 * @throws io.cyxcloud.ingest.IngestException {@code KEY}
 */
    public byte[] seal(StreamId stream, StreamLabel label) {
        LoneSegment sealed = LoneSegment.seal(keys, associated(stream), LABELS.encode(label));
        return SEALED.encode(new SealedLabel(sealed.key(), sealed.sealed()));
    }

    /**
 * Decrypts the output of {@link #seal} for this stream. Returns empty if the bytes are not such a label.
 * @throws io.cyxcloud.ingest.IngestException {@code KEY} if the label was encrypted with an unknown key
 */
    public Optional<StreamLabel> open(StreamId stream, byte[] bytes) {
        try {
            SealedLabel sealed = SEALED.decode(bytes);
            byte[] label =
                    new LoneSegment(sealed.key(), sealed.sealed()).open(keys, associated(stream));
            return label == null ? Optional.empty() : Optional.of(LABELS.decode(label));
        } catch (UnreadableRecordException e) {
            return Optional.empty();
        }
    }

    private static byte[] associated(StreamId stream) {
        return ("cyx-label " + stream).getBytes(StandardCharsets.US_ASCII);
    }
}
