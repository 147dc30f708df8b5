package io.cyxcloud.shardstore.engine.api;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.RecordHeader;

/** A durable shard write or deletion, to be published to the event log. */
public sealed interface DurableChange permits StoredShard, DeletedShard {
    ShardId shard();

    /** Returns the time at which the node accepted the operation, in Unix ms. */
    long atMs();

    /** Returns the log position just after this change's record. */
    LogPoint end();

    static DurableChange of(RecordHeader header, LogPoint at) {
        return switch (header.kind()) {
            case SHARD -> StoredShard.of(header, at);
            case TOMBSTONE ->
                    new DeletedShard(header.shard(), header.atMs(), at.plus(header.recordBytes()));
        };
    }
}
