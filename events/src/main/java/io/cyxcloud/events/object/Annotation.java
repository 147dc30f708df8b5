package io.cyxcloud.events.object;

import io.cyxcloud.events.value.VersionId;
import java.util.Map;

/**
 * A named text that is attached to an object version.
 *
 * @param id identifies the text; a replacement has a new id
 * @param etag MD5 of the text, in hex
 * @param modifiedMs modification time from the gateway's clock, Unix ms
 * @param storageClass storage class of the version when the text was written
 * @param checksums S3 checksums in Base64, by algorithm
 */
public record Annotation(
        VersionId id,
        String name,
        String etag,
        long modifiedMs,
        String storageClass,
        Map<String, String> checksums,
        ObjectBody body) {
    public static final int COUNT_MAX = 1_000;
    public static final int NAME_BYTES_MAX = 512;
    public static final int SIZE_BYTES_MAX = 1 << 20;

    /**
     * The sequence that, with an annotation's id, addresses its text as if it were a version of the
     * key. Packs, relocation and rewrapping then need no second kind of member.
     */
    public static final long SEQUENCE = Long.MAX_VALUE;

    public Annotation {
        checksums = Map.copyOf(checksums);
    }

    public long sizeBytes() {
        return body.lengthBytes();
    }

    public Annotation withId(VersionId value) {
        return new Annotation(value, name, etag, modifiedMs, storageClass, checksums, body);
    }

    public Annotation withBody(ObjectBody value) {
        return new Annotation(id, name, etag, modifiedMs, storageClass, checksums, value);
    }

    /** Returns this annotation as events and rows have it. */
    public Annotation withoutInlineBytes() {
        return body instanceof ObjectBody.Inline inline
                ? withBody(inline.withoutCiphertext())
                : this;
    }
}
