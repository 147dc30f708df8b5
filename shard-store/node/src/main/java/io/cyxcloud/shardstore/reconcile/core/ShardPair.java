package io.cyxcloud.shardstore.reconcile.core;

import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.reconcile.core.Difference.Absent;
import io.cyxcloud.shardstore.reconcile.core.Difference.SizeMismatch;
import io.cyxcloud.shardstore.reconcile.core.Difference.Uncounted;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The disk state and the metadata record of one shard on one node.
 *
 * @param onDisk null if no disk has the shard
 * @param known null if the metadata has no record of the shard on this node
 */
public record ShardPair(ShardId shard, @Nullable ShardStat onDisk, @Nullable HeldShard known) {
    /**
     * Returns the difference, if any. Released chunks are ignored, because delete commands are
     * resent until every node confirms them.
     */
    public Optional<Difference> difference() {
        if (known != null && known.released()) {
            return Optional.empty();
        }
        if (onDisk == null) {
            return known != null && known.isExpected()
                    ? Optional.of(new Absent(shard))
                    : Optional.empty();
        }
        if (known == null) {
            return Optional.of(new Uncounted(shard, onDisk, null));
        }
        if (known.sizeBytes() > 0 && known.sizeBytes() != onDisk.sizeBytes()) {
            return Optional.of(
                    new SizeMismatch(shard, onDisk, known.sizeBytes(), known.isExpected()));
        }
        return known.state() == ShardState.STORED
                ? Optional.empty()
                : Optional.of(new Uncounted(shard, onDisk, known.state()));
    }

    /** Returns whether the disk has a shard of a live chunk that the log has no report of. */
    public boolean isUnacknowledged() {
        return difference().orElse(null) instanceof Uncounted uncounted
                && uncounted.recordedState() == ShardState.NOT_SEEN;
    }
}
