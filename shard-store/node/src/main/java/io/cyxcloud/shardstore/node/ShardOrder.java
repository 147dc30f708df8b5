package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.value.ShardId;
import java.util.Comparator;

/**
 * The sort order of the shard index: by stream, chunk and shard index, each compared as unsigned.
 */
final class ShardOrder {
    static final Comparator<ShardId> BY_ID =
            Comparator.<ShardId, Long>comparing(
                            id -> id.chunk().stream().value().getMostSignificantBits(),
                            Long::compareUnsigned)
                    .thenComparing(
                            id -> id.chunk().stream().value().getLeastSignificantBits(),
                            Long::compareUnsigned)
                    .thenComparingInt(id -> id.chunk().index())
                    .thenComparingInt(ShardId::index);

    private ShardOrder() {}
}
