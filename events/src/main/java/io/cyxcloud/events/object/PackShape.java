package io.cyxcloud.events.object;

import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import java.util.List;

/**
 * The layout of a pack: a stream of one single-stripe chunk that holds many small objects. With it,
 * a reader can address an entry's shards without querying the chunk.
 *
 * @param datacenters datacenters that may store the shards; empty for all
 * @param lengthBytes size of the chunk
 * @param entryCount number of entries, 1 to {@link #ENTRIES_MAX}
 */
public record PackShape(
        String storageClass,
        List<String> datacenters,
        RedundancyScheme scheme,
        int lengthBytes,
        int entryCount) {
    /** Enough to fill 16 MiB with objects of 4 KiB. A pack's row has one bit per entry. */
    public static final int ENTRIES_MAX = 4_096;

    /**
     * Disks pad a shard by up to 4 KiB, which is 4% of this size. At 10+4 a pack then takes at most
     * 1.6 times the data.
     */
    private static final int SHARD_BYTES_MIN = 96 << 10;

    public PackShape {
        datacenters = List.copyOf(datacenters);
        if (lengthBytes < 1 || entryCount < 1 || entryCount > ENTRIES_MAX) {
            throw new IllegalArgumentException(
                    "a pack of %d bytes with %d entries: expected 1 to %d entries and at least one byte"
                            .formatted(lengthBytes, entryCount, ENTRIES_MAX));
        }
    }

    public int shardSizeBytes() {
        return scheme.shardSizeBytes(lengthBytes);
    }

    /** Returns whether the pack has small shards and room for another pack of its size. */
    public boolean isSmall() {
        return shardSizeBytes() < SHARD_BYTES_MIN && entryCount <= ENTRIES_MAX / 2;
    }

    /** Returns the placement rules that apply to the chunk. */
    public StorageClass placementRules() {
        return StorageClass.of(storageClass, scheme, datacenters);
    }
}
