package io.cyxcloud.events.topic;

/**
 * An entry of the topic catalogue.
 *
 * @param baseName topic name without the {@link TopicPrefix}, for everything that is stored
 * @param description human-readable description of the contents
 * @param valueType the sealed type or record of the values, each of which has an Avro schema
 * @param partitioning partitioning scheme, which selects one of the configured partition counts
 * @param retention how long records are retained
 */
public record Topic<T>(
        String baseName,
        String description,
        Class<T> valueType,
        Partitioning partitioning,
        TopicRetention retention) {
    /** How a topic is partitioned. */
    public enum Partitioning {
        /** A single partition, which gives a total order. */
        ONE,
        /** By object key. */
        OBJECTS,
        /** By stream id. */
        CHUNKS,
        /** By disk id, with the same partition count as {@link #CHUNKS}. */
        DISKS
    }

    /** How long records are retained. */
    public enum TopicRetention {
        FOREVER,
        DAYS
    }

    /** Returns the topic's name on the brokers. Do not keep it in a static field. */
    public String name() {
        return TopicPrefix.add(baseName);
    }

    @Override
    public String toString() {
        return name();
    }
}
