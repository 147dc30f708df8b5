package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.topic.Topics;

/** The decoders of the three topics that a chunk partition folds. Thread-safe. */
record ChunkInputs(
        RecordDecoder<PlacementEvent> placements,
        RecordDecoder<ShardEvent> shards,
        RecordDecoder<StreamEvent> streams) {
    static ChunkInputs of(int partitionCount) {
        return new ChunkInputs(
                RecordDecoder.strict(Topics.PLACEMENTS, () -> partitionCount),
                RecordDecoder.strict(Topics.SHARD_EVENTS, () -> partitionCount),
                RecordDecoder.strict(Topics.STREAM_EVENTS, () -> partitionCount));
    }
}
