package io.cyxcloud.shardstore.engine.api;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.RecordHeader;

/** A durable shard write or deletion, to be published to the event log. */
public sealed interface DurableChange permits StoredShard, DeletedShard {
    ShardId shard();

    /** Returns the time at which the node accepted the operation, in Unix ms. */
    long atMs();

    /**
     * Returns a log position before which every record belongs to this change or an earlier one:
     * the end of this change's record, unless streamed records are committed out of log order.
     */
    LogPoint end();

    static DurableChange of(RecordHeader header, LogPoint end) {
        return switch (header.kind()) {
            case SHARD ->
                    new StoredShard(
                            header.shard(),
                            header.sizeBytes(),
                            header.blake3(),
                            header.atMs(),
                            end);
            case TOMBSTONE -> new DeletedShard(header.shard(), header.atMs(), end);
        };
    }
}
