package io.cyxcloud.runtime.log;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.config.CyxConfig;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;

/** Defines the Kafka configuration of the catalogue's topics. Pure. */
public final class TopicDefinition {
    /** The tail that a broker may keep in memory: about five minutes of four disks' heartbeats. */
    public static final int UNSYNCED_BYTES_MAX = 256 << 10;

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
            "on servers, delete nothing and run 'cyxcloud recover --damaged'; with separate"
                    + " brokers, stop them, delete their data directories, start them, and run the command again";

    /** The topic setting for the size of a partition above which its oldest segment is deleted. */
    public static final String RETENTION_BYTES = "retention.bytes";

    static final Duration SHORT_RETENTION = Duration.ofDays(3);

    /** About ten million requests. It applies only if the archive has fallen that far behind. */
    private static final long ACCESS_LOG_PARTITION_BYTES = 2L << 30;

    /** The bound of role reports, and of topics with a few small records per incident. */
    private static final long SMALL_TOPIC_BYTES = 16L << 20;

    private static final int SEGMENTS_PER_BOUND = 8;
    private static final long SEGMENT_BYTES_MAX = 64L << 20;

    private static final Set<Topic<?>> TRANSIENT =
            Set.of(Topics.HEARTBEATS, Topics.DISK_COMMANDS, Topics.MEMBERSHIP_COMMANDS);

    private TopicDefinition() {}

    /** Returns the definition of a topic for a new cluster. */
    static NewTopic of(Topic<?> topic, CyxConfig.Kafka config) {
        return of(topic, partitions(topic, config), timestampType(topic), config);
    }

    /** Returns the partition count of a topic in a new cluster. */
    static int partitions(Topic<?> topic, CyxConfig.Kafka config) {
        return switch (topic.partitioning()) {
            case ONE -> 1;
            case OBJECTS, CHUNKS, DISKS -> config.partitions();
        };
    }

    /** Returns whether a topic's records are soon repeated or obsolete, given its full name. */
    public static boolean isTransient(String name) {
        return Topics.isUnsynced(name)
                || TRANSIENT.stream().anyMatch(topic -> topic.name().equals(name));
    }

    /** Returns whether Kafka deletes the topic's oldest records when it exceeds a size. */
    public static boolean expiresBySize(Topic<?> topic) {
        return topic.retention() == Topic.TopicRetention.DAYS || topic.equals(Topics.QUARANTINE);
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
        Map<String, String> settings =
                new HashMap<>(settings(topic, timestampType, config.replicationFactor()));
        if (expiresBySize(topic)) {
            settings.putAll(sizeSettings(topic, partitions, config));
        }
        if (Topics.isUnsynced(topic.name())) {
            // Each entry of the mapped index causes a write to an otherwise idle disk.
            settings.put("index.interval.bytes", String.valueOf(UNSYNCED_BYTES_MAX));
        }
        if (topic.equals(Topics.LOG_INTEGRITY)) { // A truncation frees only whole segments.
            settings.put("segment.bytes", String.valueOf(Topics.RECORD_BYTES_MAX));
        }
        return new NewTopic(topic.name(), partitions, (short) config.replicationFactor())
                .configs(settings);
    }

    /** Kafka deletes whole segments, so a partition exceeds its bound by up to one. */
    private static Map<String, String> sizeSettings(
            Topic<?> topic, int partitions, CyxConfig.Kafka config) {
        if (topic.equals(Topics.ACCESS_LOG)) { // The checkpoint leader sizes its segments.
            return Map.of(RETENTION_BYTES, String.valueOf(ACCESS_LOG_PARTITION_BYTES));
        }
        long topicBytes =
                TRANSIENT.contains(topic) ? config.transientSize().bytes() : SMALL_TOPIC_BYTES;
        long bytes = Math.max(Topics.RECORD_BYTES_MAX, topicBytes / partitions);
        long segmentBytes =
                Math.clamp(bytes / SEGMENTS_PER_BOUND, Topics.RECORD_BYTES_MAX, SEGMENT_BYTES_MAX);
        return Map.of(
                RETENTION_BYTES,
                String.valueOf(bytes),
                "segment.bytes",
                String.valueOf(segmentBytes));
    }

    /**
     * Returns a topic's Kafka settings in normal operation, except for sizes that an operator may
     * choose.
     */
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
        Map<String, String> settings = new HashMap<>(commonSettings(replicas));
        settings.putAll(
                Map.of(
                        "retention.ms",
                        retentionMs,
                        "cleanup.policy",
                        "delete",
                        TIMESTAMP_TYPE,
                        timestampType));
        if (!expiresBySize(topic)) {
            settings.put(RETENTION_BYTES, "-1");
        }
        return settings;
    }

    /** Returns the settings that all topics and changelogs share. */
    public static Map<String, String> commonSettings(int replicas) {
        return Map.of(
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
