package io.cyxcloud.backup.restore;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.AdminFutures;
import io.cyxcloud.runtime.log.PartitionLeaders;
import io.cyxcloud.runtime.log.TopicDefinition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Prepares a Kafka cluster for a restore: verifies that it has no log and creates the topics.
 * Existing empty topics are kept and reconfigured. During the restore the marker topic {@link
 * TopicDefinition#IMPORT_UNFINISHED} exists. It keeps all roles from starting, and makes the next
 * restore reject the remains of a crash. Blocking.
 */
final class RestoreTarget {
    /** The prefixes of the state topics and consumer groups that the roles keep beside the log. */
    private static final List<String> STATE_PREFIXES = List.of("cyx-placement", "cyx-repair");

    private final Admin admin;
    private final CyxConfig.Kafka config;

    RestoreTarget(Admin admin, CyxConfig.Kafka config) {
        this.admin = admin;
        this.config = config;
    }

    /**
     * Creates the topics, configured to accept records with their original timestamps.
     *
     * @param partitionCounts the partition count of each topic
     * @throws OperatorException if the brokers hold all or part of a log
     */
    void begin(Map<Topic<?>, Integer> partitionCounts) throws InterruptedException {
        Set<String> existing = AdminFutures.get(admin.listTopics().names());
        if (existing.contains(marker())) {
            throw notEmpty("a previous restore was interrupted");
        }
        requireNoState(existing);
        requireEmpty(existing, partitionCounts);
        setTimestampType(existing, _ -> TopicDefinition.CREATE_TIME);
        createTopics(List.of(new NewTopic(marker(), 1, (short) config.replicationFactor())));
        createTopics(
                partitionCounts.entrySet().stream()
                        .filter(e -> !existing.contains(e.getKey().name()))
                        .map(e -> TopicDefinition.forImport(e.getKey(), e.getValue(), config))
                        .toList());
        var _ = ends(partitionCounts.keySet());
    }

    /** Restores the normal topic settings and removes the marker. All topics must exist. */
    void finish() throws InterruptedException {
        setTimestampType(
                Topics.ALL.stream().map(Topic::name).collect(Collectors.toSet()),
                TopicDefinition::timestampType);
        AdminFutures.get(admin.deleteTopics(List.of(marker())).all());
    }

    private void setTimestampType(Set<String> existing, Function<Topic<?>, String> timestampType)
            throws InterruptedException {
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        for (Topic<?> topic : Topics.ALL) {
            if (Topics.isStampedByBroker(topic) && existing.contains(topic.name())) {
                ConfigEntry entry =
                        new ConfigEntry(TopicDefinition.TIMESTAMP_TYPE, timestampType.apply(topic));
                changes.put(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic.name()),
                        List.of(new AlterConfigOp(entry, OpType.SET)));
            }
        }
        AdminFutures.get(admin.incrementalAlterConfigs(changes).all());
    }

    private void requireEmpty(Set<String> existing, Map<Topic<?>, Integer> partitionCounts)
            throws InterruptedException {
        List<Topic<?>> ours = new ArrayList<>(Topics.ALL);
        // `topics create` fills this topic, so its records do not indicate a log
        ours.remove(Topics.SCHEMAS);
        ours.removeIf(topic -> !existing.contains(topic.name()));
        Map<String, Integer> counts = new HashMap<>();
        ends(ours)
                .forEach((partition, end) -> {
                    if (end > 0) {
                        throw notEmpty(partition + " has " + Plural.of(end, "record"));
                    }
                    counts.merge(partition.topic(), 1, Integer::sum);
                });
        partitionCounts.forEach((topic, expectedCount) -> {
            int count = counts.getOrDefault(topic.name(), expectedCount);
            if (count != expectedCount) {
                throw notEmpty(
                        "%s has %s, but the restored log has %d"
                                .formatted(
                                        topic.name(),
                                        Plural.of(count, "partition"),
                                        expectedCount));
            }
        });
    }

    private void requireNoState(Set<String> existing) throws InterruptedException {
        for (String topic : existing) {
            if (isState(topic)) {
                throw notEmpty("topic " + topic + " has the state of another log");
            }
        }
        for (var group : AdminFutures.get(admin.listGroups().all())) {
            if (isState(group.groupId())) {
                throw notEmpty("group " + group.groupId() + " has read another log");
            }
        }
    }

    private static boolean isState(String name) {
        return STATE_PREFIXES.stream().map(TopicPrefix::add).anyMatch(name::startsWith);
    }

    private static String marker() {
        return TopicPrefix.add(TopicDefinition.IMPORT_UNFINISHED);
    }

    private OperatorException notEmpty(String reason) {
        return new OperatorException(
                "%s: %s. A log can only be restored into new brokers: %s"
                        .formatted(
                                config.bootstrapServers(),
                                reason,
                                TopicDefinition.RETRY_IMPORT_ADVICE));
    }

    private Map<TopicPartition, Long> ends(Collection<Topic<?>> topics)
            throws InterruptedException {
        return PartitionLeaders.awaitEndOffsets(admin, topics.stream().map(Topic::name).toList());
    }

    private void createTopics(List<NewTopic> topics) throws InterruptedException {
        AdminFutures.get(admin.createTopics(topics).all());
    }
}
