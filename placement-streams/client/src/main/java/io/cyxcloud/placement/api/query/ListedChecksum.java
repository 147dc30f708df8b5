package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.object.ChecksumType;
import io.cyxcloud.events.object.ObjectVersion;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The algorithm and type of a listed object's checksum.
 *
 * @param algorithm S3's name of the algorithm, such as CRC64NVME
 */
public record ListedChecksum(String algorithm, ChecksumType type) {
    /** Describes the version's checksum, or returns null if it has none. */
    public static @Nullable ListedChecksum of(ObjectVersion version) {
        return version.checksums().entrySet().stream()
                .min(Map.Entry.comparingByKey())
                .map(one -> new ListedChecksum(one.getKey(), ChecksumType.of(one.getValue())))
                .orElse(null);
    }
}
