package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.Bytes;
import java.util.List;

/**
 * A digest of a partition's rows after folding exactly the records up to the given positions.
 *
 * @param positions one position per input topic, starting with the topic that defines the partition
 *     numbers
 * @param rowCount number of rows that the digest covers
 * @param rowBytes total size of the rows' keys and values
 * @param digest 32 bytes: the sum of the rows' SHA-256 hashes in four 64-bit words, which is
 *     independent of row order
 */
public record PartitionDigest(
        MetadataTable table,
        int partition,
        List<AppliedPosition> positions,
        long rowCount,
        long rowBytes,
        Bytes digest) {
    public PartitionDigest {
        positions = List.copyOf(positions);
    }
}
