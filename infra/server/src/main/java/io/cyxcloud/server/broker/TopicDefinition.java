package io.cyxcloud.server.broker;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.server.config.CyxConfig;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;

/** Defines the Kafka configuration of the catalogue's topics. Pure. */
public final class TopicDefinition {
    /** The topic setting for the maximum record size. */
    public static final String RECORD_SIZE = "max.message.bytes";

    /** The topic setting that selects broker or producer timestamps. */
    public static final String TIMESTAMP_TYPE = "message.timestamp.type";

    /** The {@link #TIMESTAMP_TYPE} value with which records keep their producer's timestamps. */
    public static final String CREATE_TIME = "CreateTime";

    /**
     * The base name of a marker topic that exists during an import and after an interrupted one. It
     * keeps all roles from starting.
     */
    public static final String IMPORT_UNFINISHED = "cyx.import-unfinished";

    /** The advice for an operator whose brokers hold a partially imported log. */
    public static final String RETRY_IMPORT_ADVICE =
            "stop the brokers, delete their data directories, start them, and import again";

    static final Duration SHORT_RETENTION = Duration.ofDays(3);

    private TopicDefinition() {}

    /** Returns the definition of a topic for a new cluster. */
    static NewTopic of(Topic<?> topic, CyxConfig.Kafka config) {
        int partitions =
                switch (topic.partitioning()) {
                    case ONE -> 1;
                    case OBJECTS -> config.objectPartitions();
                    case CHUNKS, NODES -> config.chunkPartitions();
                };
        return of(topic, partitions, timestampType(topic), config);
    }

    /** Returns a topic's {@link #TIMESTAMP_TYPE} value in normal operation. */
    public static String timestampType(Topic<?> topic) {
        return Topics.isStampedByBroker(topic) ? "LogAppendTime" : CREATE_TIME;
    }

    /** Returns the definition of a topic that preserves imported timestamps. */
    public static NewTopic forImport(Topic<?> topic, int partitions, CyxConfig.Kafka config) {
        return of(topic, partitions, CREATE_TIME, config);
    }

    private static NewTopic of(
            Topic<?> topic, int partitions, String timestampType, CyxConfig.Kafka config) {
        return new NewTopic(topic.name(), partitions, (short) config.replicationFactor())
                .configs(settings(topic, timestampType, config.replicationFactor()));
    }

    /** Returns a topic's Kafka settings in normal operation. */
    public static Map<String, String> settings(Topic<?> topic, int replicas) {
        return settings(topic, timestampType(topic), replicas);
    }

    private static Map<String, String> settings(
            Topic<?> topic, String timestampType, int replicas) {
        String retentionMs =
                switch (topic.retention()) {
                    case FOREVER -> "-1";
                    case DAYS -> String.valueOf(SHORT_RETENTION.toMillis());
                };
        return Map.of(
                "retention.ms",
                retentionMs,
                "retention.bytes",
                "-1",
                "cleanup.policy",
                "delete",
                TIMESTAMP_TYPE,
                timestampType,
                // derived records carry their source's broker timestamp, even if that broker's
                // clock was ahead
                "message.timestamp.after.max.ms",
                String.valueOf(Long.MAX_VALUE),
                "min.insync.replicas",
                String.valueOf(replicas / 2 + 1),
                RECORD_SIZE,
                String.valueOf(Topics.RECORD_BYTES_MAX));
    }
}
