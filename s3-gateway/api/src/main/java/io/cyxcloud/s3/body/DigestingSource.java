package io.cyxcloud.s3.body;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.checksum.RunningChecksum;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.Hashes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Hashes the bytes of a copy as they are read. Not thread-safe. */
public final class DigestingSource implements BodySource {
    private final BodySource source;
    private final MessageDigest md5 = MessageDigests.md5();
    private final Map<ChecksumAlgorithm, RunningChecksum> checksums =
            new EnumMap<>(ChecksumAlgorithm.class);

    public DigestingSource(BodySource source, Set<ChecksumAlgorithm> algorithms) {
        this.source = source;
        algorithms.forEach(algorithm -> checksums.put(algorithm, algorithm.start()));
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        int before = into.position();
        int count = source.read(into);
        if (count > 0) {
            ByteBuffer piece = into.duplicate().flip().position(before);
            md5.update(piece.duplicate());
            checksums.values().forEach(running -> running.update(piece));
        }
        return count;
    }

    /** Returns the digests of all bytes read. May be called only once. */
    public Upload.Digests digests() {
        return new Upload.Digests(
                Hashes.hex(md5.digest()),
                checksums.entrySet().stream()
                        .collect(
                                Collectors.toMap(
                                        e -> e.getKey().name(), e -> e.getValue().base64())));
    }
}
