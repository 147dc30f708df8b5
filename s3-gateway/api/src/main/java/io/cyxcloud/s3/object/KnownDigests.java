package io.cyxcloud.s3.object;

import io.cyxcloud.events.checksum.Crc;
import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.checksum.PartsChecksum;
import io.cyxcloud.events.object.ChecksumType;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.UploadChecksum;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Derives the digests of a range of a stored version from its metadata, without reading it. Pure.
 */
record KnownDigests(ObjectVersion version, long offset, long length) {
    /** Consecutive parts, by zero-based index. */
    private record PartRun(int first, List<Long> lengths) {}

    /**
     * Returns an ETag of 32 hex digits: the MD5 of the range if that is known, and otherwise a
     * value that depends only on the version's ETag and the range.
     */
    String etag() {
        if (isWhole() && version.etag().matches("[0-9a-f]{32}")) {
            return version.etag();
        }
        PartRun run = parts();
        String known =
                run != null && run.lengths().size() == 1
                        ? version.content().partEtag(run.first())
                        : null;
        String identity = version.etag() + " " + offset + " " + length;
        return known != null
                ? known
                : Hashes.hex(
                        MessageDigests.md5().digest(identity.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the checksum of the range's bytes in Base64, or null if it takes a read. */
    @Nullable String checksum(String algorithm) {
        String stored = version.checksums().get(algorithm);
        if (stored == null
                || (isWhole() && ChecksumAlgorithm.type(stored) == ChecksumType.FULL_OBJECT)) {
            return stored;
        }
        PartRun run = parts();
        if (run == null || version.content().partChecksums().size() == 0) {
            return null;
        }
        if (run.lengths().size() == 1) {
            return version.content().partChecksum(run.first());
        }
        if (!UploadChecksum.isSupported(algorithm, ChecksumType.FULL_OBJECT)) {
            return null;
        }
        byte[] all = version.content().partChecksums().toArray();
        Crc crc = Crc.valueOf(algorithm);
        List<byte[]> values = new ArrayList<>();
        for (int i = run.first(); i < run.first() + run.lengths().size(); i++) {
            values.add(Arrays.copyOfRange(all, i * crc.sizeBytes(), (i + 1) * crc.sizeBytes()));
        }
        return PartsChecksum.combined(crc, values, run.lengths());
    }

    private boolean isWhole() {
        return length == version.sizeBytes();
    }

    /** Returns the parts that make up exactly the range, or null if it cuts through one. */
    private @Nullable PartRun parts() {
        List<Long> lengths =
                version.body() instanceof Streamed body ? body.partLengths() : List.of();
        int first = -1;
        long position = 0;
        for (int i = 0; i < lengths.size(); i++) {
            if (position == offset) {
                first = i;
            }
            position += lengths.get(i);
            if (position == offset + length) {
                return first < 0 ? null : new PartRun(first, lengths.subList(first, i + 1));
            }
        }
        return null;
    }
}
