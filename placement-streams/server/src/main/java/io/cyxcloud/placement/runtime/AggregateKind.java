package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.api.query.MetadataTable;
import java.util.List;
import java.util.Map;

/** The aggregates of the placement service, with the store and the topics of each. */
@SuppressWarnings("ImmutableEnumChecker") // The lists and topics are immutable.
public enum AggregateKind {
    BUCKETS("buckets", List.of(Topics.BUCKET_COMMANDS), List.of(Topics.BUCKET_EVENTS)),
    OBJECTS(
            "objects",
            List.of(Topics.OBJECT_COMMANDS),
            List.of(Topics.OBJECT_EVENTS, Topics.NOTIFICATIONS, Topics.STREAM_EVENTS)),
    CHUNKS(
            "chunks",
            List.of(Topics.PLACEMENTS, Topics.SHARD_EVENTS, Topics.STREAM_EVENTS),
            List.of(
                    Topics.CHUNK_EVENTS,
                    Topics.DISK_COMMANDS,
                    Topics.SHARD_EVENTS,
                    Topics.MEMBERSHIP_COMMANDS)),
    MEMBERSHIP(
            "disks",
            List.of(Topics.HEARTBEATS, Topics.MEMBERSHIP_COMMANDS),
            List.of(Topics.DISK_EVENTS, Topics.CLUSTER_MAP, Topics.STREAM_EVENTS)),
    IDENTITY("identity", List.of(Topics.IDENTITY_COMMANDS), List.of(Topics.IDENTITY_EVENTS));

    private final String store;
    private final List<Topic<?>> inputs;
    private final List<Topic<?>> outputs;

    AggregateKind(String store, List<Topic<?>> inputs, List<Topic<?>> outputs) {
        this.store = store;
        this.inputs = inputs;
        this.outputs = outputs;
    }

    /** Returns the aggregate that folds a table. */
    public static AggregateKind of(MetadataTable table) {
        return switch (table) {
            case BUCKETS -> BUCKETS;
            case OBJECTS -> OBJECTS;
            case CHUNKS -> CHUNKS;
            case IDENTITY -> IDENTITY;
        };
    }

    /** Returns the name of the state store, which is also part of its changelog's name. */
    public String store() {
        return store;
    }

    /**
     * Returns the names of the input topics. A topic's index identifies its position in the store.
     * The first topic determines the partition count.
     */
    public List<String> inputs() {
        return inputs.stream().map(Topic::name).toList();
    }

    /** Returns the output topics, starting with the aggregate's own events. */
    public List<Topic<?>> outputs() {
        return outputs;
    }

    /** Returns the name of the topology disk that writes one of the {@link #outputs}. */
    public String sink(Topic<?> output) {
        return store + "-to-" + output.baseName();
    }

    /**
     * Returns whether the store can be rebuilt from the log. The membership store cannot, because
     * it depends on timeouts and on topics with short retention.
     */
    public boolean isReplayable() {
        return this != MEMBERSHIP;
    }

    /**
     * Returns the Kafka settings of the store's changelog. A changelog that checkpoints cover loses
     * records only by truncation, so that it is complete if it starts at offset 0.
     */
    public Map<String, String> changelogSettings() {
        return isReplayable()
                ? Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1")
                : Topics.COMPACTED_SETTINGS;
    }

    /** Returns whether the only input is a topic of commands whose senders wait for the replies. */
    public boolean repliesToCommands() {
        return this == BUCKETS || this == OBJECTS || this == IDENTITY;
    }
}
