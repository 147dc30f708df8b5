package io.cyxcloud.infra.broker;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.infra.config.CyxConfig;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;

/** How the catalogue's topics are made on the brokers. Pure. */
public final class TopicDefinition {
    /** How large a record may be. */
    static final String RECORD_SIZE = "max.message.bytes";

    /** Who stamps the records of a topic: the broker, or whoever writes them. */
    public static final String STAMPED_BY = "message.timestamp.type";

    /** Of {@link #STAMPED_BY}: records keep the times that they come with. */
    public static final String BY_WRITER = "CreateTime";

    /** There while the log is imported, and when that was cut off: no role starts then. */
    public static final String IMPORT_UNFINISHED = "cyx.import-unfinished";

    /** What an operator does with brokers that have half a log. */
    public static final String BEGIN_ANEW =
            "stop the brokers, delete their folders, start them, and import again";

    static final Duration KEPT_DAYS = Duration.ofDays(3);

    private TopicDefinition() {}

    /** A new cluster's. */
    static NewTopic of(Topic<?> topic, CyxConfig.Kafka config) {
        int partitions =
                switch (topic.spread()) {
                    case ONE -> 1;
                    case OBJECTS -> config.objectPartitions();
                    case CHUNKS, NODES -> config.chunkPartitions();
                };
        return of(topic, partitions, stampedBy(topic), config);
    }

    /** What {@link #STAMPED_BY} is in a topic that is in use. */
    public static String stampedBy(Topic<?> topic) {
        return Topics.isStampedByBroker(topic) ? "LogAppendTime" : BY_WRITER;
    }

    /** One that takes records with the times that they had. */
    public static NewTopic forImport(Topic<?> topic, int partitions, CyxConfig.Kafka config) {
        return of(topic, partitions, BY_WRITER, config);
    }

    private static NewTopic of(
            Topic<?> topic, int partitions, String stampedBy, CyxConfig.Kafka config) {
        return new NewTopic(topic.name(), partitions, (short) config.replicationFactor())
                .configs(settings(topic, stampedBy, config.replicationFactor()));
    }

    /** The settings of a topic that is in use, by Kafka's names. */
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
                // what is derived carries the time that a broker stamped, even if that broker's
                // clock was ahead
                "message.timestamp.after.max.ms",
                String.valueOf(Long.MAX_VALUE),
                "min.insync.replicas",
                String.valueOf(replicas / 2 + 1),
                RECORD_SIZE,
                String.valueOf(Topics.RECORD_BYTES_MAX));
    }
}
