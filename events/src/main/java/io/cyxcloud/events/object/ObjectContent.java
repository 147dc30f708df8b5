package io.cyxcloud.events.object;

import io.cyxcloud.events.value.Bytes;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a version and their digests.
 *
 * @param etag ETag without quotes: the MD5 in hex, or for a multipart object the MD5 of the part
 *     MD5s, a hyphen and the part count
 * @param checksums S3 checksums in Base64, by algorithm name, such as CRC64NVME
 * @param partChecksums concatenated part checksums of a multipart object, using the algorithm in
 *     {@code checksums}; empty if unknown
 * @param partEtags concatenated MD5s of the parts of a multipart upload; empty unless their numbers
 *     were consecutive from 1
 */
public record ObjectContent(
        long sizeBytes,
        String etag,
        Map<String, String> checksums,
        ObjectBody body,
        Bytes partChecksums,
        Bytes partEtags) {
    private static final int MD5_BYTES = 16;

    public ObjectContent {
        checksums = Map.copyOf(checksums);
        if (body.lengthBytes() != sizeBytes) {
            throw new IllegalArgumentException(
                    "size %d, but the body has %d bytes".formatted(sizeBytes, body.lengthBytes()));
        }
    }

    /** Returns content that was written in one piece. */
    public static ObjectContent withoutParts(
            String etag, Map<String, String> checksums, ObjectBody body) {
        return new ObjectContent(
                body.lengthBytes(), etag, checksums, body, Bytes.EMPTY, Bytes.EMPTY);
    }

    /** Returns the Base64 checksum of the part at a zero-based index, or null if it is unknown. */
    public @Nullable String partChecksum(int index) {
        if (partChecksums.size() == 0 || !(body instanceof ObjectBody.Streamed streamed)) {
            return null;
        }
        int size = partChecksums.size() / streamed.partLengths().size();
        byte[] checksum = new byte[size];
        partChecksums.toBuffer().get(index * size, checksum);
        return Base64.getEncoder().encodeToString(checksum);
    }

    /** Returns the hex ETag of the part at a zero-based index, or null if it is unknown. */
    public @Nullable String partEtag(int index) {
        if (index >= partEtags.size() / MD5_BYTES) {
            return null;
        }
        byte[] md5 = new byte[MD5_BYTES];
        partEtags.toBuffer().get(index * MD5_BYTES, md5);
        return HexFormat.of().formatHex(md5);
    }

    public ObjectContent withEtag(String value) {
        return new ObjectContent(sizeBytes, value, checksums, body, partChecksums, partEtags);
    }

    public ObjectContent withChecksums(Map<String, String> value) {
        return new ObjectContent(sizeBytes, etag, value, body, partChecksums, partEtags);
    }

    public ObjectContent withBody(ObjectBody value) {
        return new ObjectContent(sizeBytes, etag, checksums, value, partChecksums, partEtags);
    }
}
