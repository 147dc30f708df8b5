package io.cyxcloud.placement.projection.core;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import java.util.List;

/** The topics from which the tables are built. A newly added topic is read from its beginning. */
public final class ProjectedTopics {
    /** Translates an event into row changes. */
    public interface Writer<T> {
        void write(T event, RecordCoordinates at, RowChanges out);
    }

    /** A topic and the writer for its events. */
    public record ProjectedTopic<T>(Topic<T> topic, Writer<T> writer) {
        /** Writes an event, which must be of the topic's value type. */
        public void write(Object event, RecordCoordinates at, RowChanges out) {
            writer.write(topic.valueType().cast(event), at, out);
        }
    }

    public static final List<ProjectedTopic<?>> ALL =
            List.of(
                    new ProjectedTopic<>(Topics.CLUSTER_MAP, DiskRows::write),
                    new ProjectedTopic<>(Topics.HEARTBEATS, DiskRows::write),
                    new ProjectedTopic<>(Topics.DISK_EVENTS, DiskRows::write),
                    new ProjectedTopic<>(Topics.IDENTITY_EVENTS, BucketRows::write),
                    new ProjectedTopic<>(Topics.BUCKET_EVENTS, BucketRows::write),
                    new ProjectedTopic<>(Topics.OBJECT_EVENTS, ObjectRows::write),
                    new ProjectedTopic<>(Topics.PLACEMENTS, ChunkRows::write),
                    new ProjectedTopic<>(Topics.SHARD_EVENTS, ChunkRows::write),
                    new ProjectedTopic<>(Topics.CHUNK_EVENTS, ChunkRows::write),
                    new ProjectedTopic<>(Topics.REPAIR_COMMANDS, RepairRows::write),
                    new ProjectedTopic<>(Topics.REPAIR_EVENTS, RepairRows::write),
                    new ProjectedTopic<>(Topics.USAGE_EVENTS, UsageRows::write),
                    new ProjectedTopic<>(Topics.ACCESS_LOG, AccessRows::write));

    /** The topics whose expired records are read from baselines. */
    public static final List<Topic<?>> STATE =
            List.of(
                    Topics.OBJECT_EVENTS,
                    Topics.SHARD_EVENTS,
                    Topics.CHUNK_EVENTS,
                    Topics.PLACEMENTS);

    /** The tables of current state that {@link #STATE} fills. Its other tables list events. */
    public static final List<Table> STATE_TABLES =
            List.of(
                    Tables.OBJECTS,
                    Tables.SHARED_SIZES,
                    Tables.UPLOADS,
                    Tables.UPLOAD_PARTS,
                    Tables.CHUNKS,
                    Tables.SHARDS);

    private ProjectedTopics() {}
}
