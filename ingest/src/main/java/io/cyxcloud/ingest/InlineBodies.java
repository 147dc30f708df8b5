package io.cyxcloud.ingest;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.ingest.core.ChunkPlan;
import io.cyxcloud.ingest.seal.KeyChoice;
import io.cyxcloud.ingest.seal.KeyProvider;
import io.cyxcloud.ingest.seal.KeyRing;
import io.cyxcloud.ingest.seal.LoneSegment;
import java.nio.charset.StandardCharsets;

/**
 * Encrypts and decrypts bodies that are stored inline in the event log. An inline body is a single segment whose associated data marks it as inline. Thread-safe.
 */
public final class InlineBodies {
    private static final byte[] ASSOCIATED = "cyx-inline".getBytes(StandardCharsets.US_ASCII);

    private final KeyRing ring;
    private final KeyProvider keys;

    public InlineBodies(KeyRing ring) {
        this(ring, KeyChoice.USUAL);
    }

    private InlineBodies(KeyRing ring, KeyChoice choice) {
        this.ring = ring;
        this.keys = choice.of(ring);
    }

    /**
 * Returns an instance that wraps data keys with the chosen key.
 * @throws IngestException {@code NO_SUCH_KEY} or {@code KEY_DISABLED}
 */
    public InlineBodies with(KeyChoice choice) {
        return new InlineBodies(ring, choice);
    }

    /**
 * Encrypts a body of at most 64 KiB with a new data key.
 * @throws IngestException {@code KEY}
 */
    public ObjectBody.Inline seal(byte[] body) {
        if (body.length > ChunkPlan.SEGMENT_BYTES) {
            throw new IllegalArgumentException("body of " + body.length + " bytes is too large to store inline");
        }
        LoneSegment sealed = LoneSegment.seal(keys, ASSOCIATED, body);
        return new ObjectBody.Inline(sealed.key(), sealed.sealed(), body.length);
    }

    /**
 * Decrypts a body produced by {@link #seal}.
 * @throws IngestException {@code KEY} or {@code CORRUPT}
 */
    public byte[] open(ObjectBody.Inline body) {
        byte[] plain = new LoneSegment(body.key(), body.sealed()).open(keys, ASSOCIATED);
        if (plain == null || plain.length != body.lengthBytes()) {
            throw new IngestException(
                    IngestException.Kind.CORRUPT, "inline body does not match its authentication tag");
        }
        return plain;
    }
}
