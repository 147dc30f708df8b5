package io.cyxcloud.events.object;

import io.cyxcloud.events.value.StreamManifest;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One part of a multipart upload.
 *
 * @param etag 32 hex digits: the MD5 of its bytes, unless it was copied without reading them
 * @param stream its stream, or the first slice of a copied part
 * @param rest the further slices of a copied part, in content order
 */
public record UploadPart(
        int number,
        String etag,
        long modifiedMs,
        Map<String, String> checksums,
        StreamManifest stream,
        List<StreamManifest> rest) {
    public static final int NUMBER_MAX = 10_000;

    /** The minimum size of every part except the last. */
    public static final long SIZE_BYTES_MIN = 5L << 20;

    public UploadPart {
        checksums = Map.copyOf(checksums);
        rest = List.copyOf(rest);
        if (stream.continuesPart() || !rest.stream().allMatch(StreamManifest::continuesPart)) {
            throw new IllegalArgumentException("the streams do not form exactly one part");
        }
        if (number < 1 || number > NUMBER_MAX) {
            throw new IllegalArgumentException("part number " + number + ": expected 1..10000");
        }
    }

    /** Returns a part without further slices. */
    public static UploadPart ofOneStream(
            int number,
            String etag,
            long modifiedMs,
            Map<String, String> checksums,
            StreamManifest stream) {
        return new UploadPart(number, etag, modifiedMs, checksums, stream, List.of());
    }

    /** Returns all of its streams, in content order. */
    public List<StreamManifest> streams() {
        return rest.isEmpty()
                ? List.of(stream)
                : Stream.concat(Stream.of(stream), rest.stream()).toList();
    }

    public long sizeBytes() {
        return stream.contentBytes() + rest.stream().mapToLong(StreamManifest::contentBytes).sum();
    }
}
