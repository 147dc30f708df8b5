package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.value.ShardId;
import java.util.List;

/**
 * One page of an inventory, with at most {@link ShardLimits#PAGE_SHARDS_MAX} shards.
 *
 * @param shards sorted by {@link ShardRange#ORDER}
 * @param more whether the range has further shards
 */
public record ShardPage(List<Entry> shards, boolean more) {
    public ShardPage {
        shards = List.copyOf(shards);
        if (shards.size() > ShardLimits.PAGE_SHARDS_MAX) {
            throw new IllegalArgumentException("page of " + shards.size() + " shards");
        }
        if (more && shards.isEmpty()) {
            throw new IllegalArgumentException("an empty page cannot have further pages");
        }
    }

    /** One shard in the disk's inventory. */
    public record Entry(ShardId id, ShardStat stat) {}
}
