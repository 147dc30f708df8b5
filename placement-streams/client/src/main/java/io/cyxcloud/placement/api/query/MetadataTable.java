package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;

/** The partitioned metadata tables. */
public enum MetadataTable {
    BUCKETS,
    OBJECTS,
    CHUNKS,
    IDENTITY;

    /** Returns the topic that is folded into this table, which has the same partitions. */
    public Topic<?> input() {
        return switch (this) {
            case BUCKETS -> Topics.BUCKET_COMMANDS;
            case OBJECTS -> Topics.OBJECT_COMMANDS;
            case CHUNKS -> Topics.PLACEMENTS;
            case IDENTITY -> Topics.IDENTITY_COMMANDS;
        };
    }
}
