package io.cyxcloud.cli.doctor;

import io.cyxcloud.cli.doctor.Diagnosis.Grade;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.log.AdminFutures;
import io.cyxcloud.runtime.log.RequiredTopic;
import io.cyxcloud.runtime.log.TopicDefinition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.config.ConfigResource;

/** Checks the topics and changelogs, their replicas and their settings. Blocking. */
final class TopicChecks {
    /** Settings for which a wrong value loses records. */
    private static final Set<String> DATA_LOSS_SETTINGS =
            Set.of("retention.ms", "retention.bytes", "cleanup.policy");

    /** Kafka's own topics, which are listed only to a client that may describe them. */
    private static final Set<String> INTERNAL = Set.of("__consumer_offsets", "__transaction_state");

    private TopicChecks() {}

    static List<Diagnosis> run(Admin admin, CyxConfig.Kafka config, int brokerCount)
            throws InterruptedException {
        Set<String> existing =
                AdminFutures.get(
                        admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
        if (existing.contains(TopicPrefix.add(TopicDefinition.IMPORT_UNFINISHED))) {
            return List.of(
                    Diagnosis.problem(
                            "topics",
                            "a recovery of the log is running or was interrupted",
                            "if no import is running: " + TopicDefinition.RETRY_IMPORT_ADVICE));
        }
        List<String> missing =
                Topics.ALL.stream()
                        .map(Topic::name)
                        .filter(name -> !existing.contains(name))
                        .toList();
        if (!missing.isEmpty()) {
            return List.of(
                    Diagnosis.problem(
                            "topics",
                            missing.size() + " are missing: " + String.join(", ", missing),
                            "create them with 'cyxcloud topics create', or correct kafka.topicPrefix"));
        }
        List<String> names =
                existing.stream()
                        .filter(name -> TopicPrefix.owns(name) || INTERNAL.contains(name))
                        .toList();
        Map<String, TopicDescription> described =
                new TreeMap<>(AdminFutures.get(admin.describeTopics(names).allTopicNames()));
        Function<String, Config> settings = settings(admin, names);
        List<Diagnosis> found = new ArrayList<>();
        // A tool's configuration may have the default replication factor, whatever the brokers.
        int replicaCount = Math.min(config.replicationFactor(), brokerCount);
        described.forEach((name, topic) ->
                found.addAll(ReplicaChecks.of(topic, settings.apply(name), replicaCount)));
        for (Topic<?> topic : Topics.ALL) {
            TopicDescription one = described.get(topic.name());
            if (one != null) {
                int replicas = one.partitions().getFirst().replicas().size();
                found.addAll(settings(topic, replicas, settings.apply(topic.name())));
            }
        }
        for (RequiredTopic changelog : RequiredTopic.changelogs(config)) {
            found.addAll(settings(changelog, settings.apply(changelog.name())));
        }
        return found.isEmpty()
                ? List.of(
                        Diagnosis.ok(
                                "topics", Topics.ALL.size() + " exist with the expected settings"))
                : found;
    }

    /** Reads the settings of our topics. Any other name has no settings. */
    private static Function<String, Config> settings(Admin admin, Collection<String> names)
            throws InterruptedException {
        List<ConfigResource> resources =
                names.stream()
                        .filter(TopicPrefix::owns)
                        .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                        .toList();
        Map<String, Config> byName = new HashMap<>();
        AdminFutures.get(admin.describeConfigs(resources).all())
                .forEach((resource, config) -> byName.put(resource.name(), config));
        return name -> byName.getOrDefault(name, new Config(List.of()));
    }

    /** Compares a topic's settings with those of a new topic with the same replication factor. */
    static List<Diagnosis> settings(Topic<?> topic, int replicas, Config config) {
        Map<String, String> expected = new HashMap<>(TopicDefinition.settings(topic, replicas));
        ConfigEntry minInSync = config.get("min.insync.replicas");
        if (minInSync != null && String.valueOf(replicas).equals(minInSync.value())) {
            expected.remove(minInSync.name()); // two machines need all three replicas
        }
        List<Diagnosis> found = compare(topic.name(), expected, config);
        ConfigEntry size = config.get(TopicDefinition.RETENTION_BYTES);
        if (TopicDefinition.expiresBySize(topic) && size != null && "-1".equals(size.value())) {
            found.add(
                    Diagnosis.warning(
                            "topics",
                            topic + " has no size limit",
                            "set its retention.bytes as 'cyxcloud topics create --dry-run' shows"));
        }
        return found;
    }

    /** Checks that the brokers delete no record of a changelog that a store needs. */
    static List<Diagnosis> settings(RequiredTopic changelog, Config config) {
        Map<String, String> expected = new HashMap<>(changelog.settings());
        expected.keySet().retainAll(DATA_LOSS_SETTINGS);
        return compare(changelog.name(), expected, config);
    }

    private static List<Diagnosis> compare(
            String topic, Map<String, String> settings, Config config) {
        List<Diagnosis> found = new ArrayList<>();
        new TreeMap<>(settings)
                .forEach((name, expected) -> {
                    ConfigEntry entry = config.get(name);
                    if (entry != null && !expected.equals(entry.value())) {
                        found.add(
                                new Diagnosis(
                                        DATA_LOSS_SETTINGS.contains(name)
                                                ? Grade.PROBLEM
                                                : Grade.WARNING,
                                        "topics",
                                        "%s: %s is %s, not %s"
                                                .formatted(topic, name, entry.value(), expected),
                                        "kafka-configs.sh --alter --topic %s --add-config %s=%s"
                                                .formatted(topic, name, expected)));
                    }
                });
        return found;
    }
}
