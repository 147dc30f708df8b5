package io.cyxcloud.placement.projection.core;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import java.util.List;

/**
 * The topics from which the tables are built. A newly added topic is read from its beginning.
 */
public final class Sources {
    /**
 * Translates an event into row changes.
 */
    public interface Writer<T> {
        void write(T event, RecordAt at, Changes out);
    }

    /**
 * A topic and the writer for its events.
 */
    public record Source<T>(Topic<T> topic, Writer<T> writer) {
        /**
 * Writes an event, which must be of the topic's value type.
 */
        public void write(Object event, RecordAt at, Changes out) {
            writer.write(topic.valueType().cast(event), at, out);
        }
    }

    public static final List<Source<?>> ALL =
            List.of(
                    new Source<>(Topics.CLUSTER_MAP, NodeRows::write),
                    new Source<>(Topics.HEARTBEATS, NodeRows::write),
                    new Source<>(Topics.NODE_EVENTS, NodeRows::write),
                    new Source<>(Topics.IDENTITY_EVENTS, BucketRows::write),
                    new Source<>(Topics.BUCKET_EVENTS, BucketRows::write),
                    new Source<>(Topics.OBJECT_EVENTS, ObjectRows::write),
                    new Source<>(Topics.PLACEMENTS, ChunkRows::write),
                    new Source<>(Topics.SHARD_EVENTS, ChunkRows::write),
                    new Source<>(Topics.CHUNK_EVENTS, ChunkRows::write),
                    new Source<>(Topics.REPAIR_COMMANDS, RepairRows::write),
                    new Source<>(Topics.REPAIR_EVENTS, RepairRows::write),
                    new Source<>(Topics.USAGE_EVENTS, UsageRows::write),
                    new Source<>(Topics.ACCESS_LOG, AccessRows::write));

    private Sources() {}
}
