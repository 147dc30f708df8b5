package io.cyxcloud.runtime.log;

import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.log.LoggedSchemas;
import io.cyxcloud.events.topic.ArchivedTopics;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.placement.integrity.DerivedTopics;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.server.PlacementService;
import io.cyxcloud.repair.RepairService;
import io.cyxcloud.repair.streams.RepairTopology;
import io.cyxcloud.runtime.config.ByteSize;
import io.cyxcloud.runtime.config.CyxConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * A topic that a cluster needs on the brokers: one of the catalogue, or a changelog.
 *
 * @param name the name on the brokers, including the topic prefix
 * @param settings the Kafka settings with which it is created, sorted by name
 * @param bound a description of the limit on its size
 */
public record RequiredTopic(
        String name,
        int partitionCount,
        int replicaCount,
        Map<String, String> settings,
        String bound) {
    private static final String TRUNCATED = "truncated: log.retention, log.retentionSize";

    private static final Map<Topic<?>, String> OWN_BOUNDS =
            Map.of(
                    Topics.SCHEMAS,
                    "limited: " + new ByteSize(LoggedSchemas.BYTES_MAX),
                    Topics.LOG_BINDINGS,
                    "limited: one record",
                    Topics.LOG_INTEGRITY,
                    "truncated: %s before the last incident"
                            .formatted(Plural.of(IntegrityState.RECORDS_KEPT, "record")));

    public RequiredTopic {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    }

    /** Returns the catalogue's topics, followed by the {@link #changelogs}. */
    public static List<RequiredTopic> all(CyxConfig.Kafka config) {
        TopicPrefix.install(config.topicPrefix());
        List<RequiredTopic> all = new ArrayList<>();
        for (Topic<?> topic : Topics.ALL) {
            NewTopic defined = TopicDefinition.of(topic, config);
            all.add(
                    new RequiredTopic(
                            defined.name(),
                            defined.numPartitions(),
                            config.replicationFactor(),
                            defined.configs(),
                            bound(topic, defined)));
        }
        all.addAll(changelogs(config));
        return all;
    }

    /** Returns the changelogs. Kafka Streams creates those that are missing when it starts. */
    public static List<RequiredTopic> changelogs(CyxConfig.Kafka config) {
        TopicPrefix.install(config.topicPrefix());
        List<RequiredTopic> all = new ArrayList<>();
        for (AggregateKind kind : AggregateKind.values()) {
            Topic<?> input =
                    Topics.ALL.stream()
                            .filter(topic -> topic.name().equals(kind.inputs().getFirst()))
                            .findFirst()
                            .orElseThrow();
            String name = DerivedTopics.changelog(PlacementService.applicationId(), kind.store());
            all.add(changelog(name, input, kind.changelogSettings(), config));
        }
        String repairs =
                DerivedTopics.changelog(RepairService.applicationId(), RepairTopology.REPAIR_STORE);
        all.add(changelog(repairs, Topics.CHUNK_EVENTS, Topics.COMPACTED_SETTINGS, config));
        return all;
    }

    private static RequiredTopic changelog(
            String name, Topic<?> input, Map<String, String> own, CyxConfig.Kafka config) {
        Map<String, String> settings =
                new HashMap<>(TopicDefinition.commonSettings(config.replicationFactor()));
        settings.put(TopicDefinition.TIMESTAMP_TYPE, TopicDefinition.CREATE_TIME);
        settings.putAll(own);
        return new RequiredTopic(
                name,
                TopicDefinition.partitions(input, config),
                config.replicationFactor(),
                settings,
                own.equals(Topics.COMPACTED_SETTINGS)
                        ? "compacted: one record per row"
                        : TRUNCATED);
    }

    private static String bound(Topic<?> topic, NewTopic defined) {
        List<String> bounds = new ArrayList<>();
        if (ArchivedTopics.ALL.contains(topic)) {
            bounds.add(TRUNCATED);
        }
        if (TopicDefinition.expiresBySize(topic)) {
            long bytes =
                    Long.parseLong(
                            defined.configs().getOrDefault(TopicDefinition.RETENTION_BYTES, ""));
            String age =
                    topic.retention() == Topic.TopicRetention.DAYS
                            ? TopicDefinition.SHORT_RETENTION.toDays() + " days, "
                            : "";
            bounds.add("expires: " + age + new ByteSize(bytes * defined.numPartitions()));
        }
        if (OWN_BOUNDS.containsKey(topic)) {
            bounds.add(OWN_BOUNDS.get(topic));
        }
        if (bounds.isEmpty()) {
            throw new IllegalStateException("nothing bounds the size of " + topic);
        }
        return String.join("; ", bounds);
    }
}
