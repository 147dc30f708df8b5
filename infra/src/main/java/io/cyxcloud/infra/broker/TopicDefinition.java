package io.cyxcloud.infra.broker;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.infra.config.CyxConfig;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Defines the Kafka configuration of the catalogue's topics. Pure.
 */
public final class TopicDefinition {
    /**
 * The topic setting for the maximum record size.
 */
    static final String RECORD_SIZE = "max.message.bytes";

    /**
 * The topic setting that selects broker or producer timestamps.
 */
    public static final String STAMPED_BY = "message.timestamp.type";

    /**
 * The {@link #STAMPED_BY} value with which records keep their producer's timestamps.
 */
    public static final String BY_WRITER = "CreateTime";

    /**
 * A marker topic that exists during an import and after an interrupted one. It keeps all roles from starting.
 */
    public static final String IMPORT_UNFINISHED = "cyx.import-unfinished";

    /**
 * The advice for an operator whose brokers hold a partially imported log.
 */
    public static final String BEGIN_ANEW =
            "stop the brokers, delete their data directories, start them, and import again";

    static final Duration KEPT_DAYS = Duration.ofDays(3);

    private TopicDefinition() {}

    /**
 * Returns the definition of a topic for a new cluster.
 */
    static NewTopic of(Topic<?> topic, CyxConfig.Kafka config) {
        int partitions =
                switch (topic.spread()) {
                    case ONE -> 1;
                    case OBJECTS -> config.objectPartitions();
                    case CHUNKS, NODES -> config.chunkPartitions();
                };
        return of(topic, partitions, stampedBy(topic), config);
    }

    /**
 * Returns a topic's {@link #STAMPED_BY} value in normal operation.
 */
    public static String stampedBy(Topic<?> topic) {
        return Topics.isStampedByBroker(topic) ? "LogAppendTime" : BY_WRITER;
    }

    /**
 * Returns the definition of a topic that preserves imported timestamps.
 */
    public static NewTopic forImport(Topic<?> topic, int partitions, CyxConfig.Kafka config) {
        return of(topic, partitions, BY_WRITER, config);
    }

    private static NewTopic of(
            Topic<?> topic, int partitions, String stampedBy, CyxConfig.Kafka config) {
        return new NewTopic(topic.name(), partitions, (short) config.replicationFactor())
                .configs(settings(topic, stampedBy, config.replicationFactor()));
    }

    /**
 * Returns a topic's Kafka settings in normal operation.
 */
    public static Map<String, String> settings(Topic<?> topic, int replicas) {
        return settings(topic, stampedBy(topic), replicas);
    }

    private static Map<String, String> settings(Topic<?> topic, String stampedBy, int replicas) {
        String retentionMs =
                switch (topic.kept()) {
                    case FOREVER -> "-1";
                    case DAYS -> String.valueOf(KEPT_DAYS.toMillis());
                };
        return Map.of(
                "retention.ms",
                retentionMs,
                "retention.bytes",
                "-1",
                "cleanup.policy",
                "delete",
                STAMPED_BY,
                stampedBy,
                // derived records carry their source's broker timestamp, even if that broker's clock was ahead
                "message.timestamp.after.max.ms",
                String.valueOf(Long.MAX_VALUE),
                "min.insync.replicas",
                String.valueOf(replicas / 2 + 1),
                RECORD_SIZE,
                String.valueOf(Topics.RECORD_BYTES_MAX));
    }
}
