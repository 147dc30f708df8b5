package io.cyxcloud.cli.doctor;

import io.cyxcloud.cli.doctor.Diagnosis.Grade;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.server.broker.AdminFutures;
import io.cyxcloud.server.broker.TopicDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/** Checks the topics, their replicas and their settings. Blocking. */
final class TopicChecks {

    /** Settings for which a wrong value loses records. */
    private static final Set<String> DATA_LOSS_SETTINGS =
            Set.of("retention.ms", "retention.bytes", "cleanup.policy");

    private TopicChecks() {}

    static List<Diagnosis> run(Admin admin) throws InterruptedException {
        Set<String> existing = AdminFutures.get(admin.listTopics().names());
        if (existing.contains(TopicPrefix.add(TopicDefinition.IMPORT_UNFINISHED))) {
            return List.of(
                    Diagnosis.problem(
                            "topics",
                            "a log import is running or was interrupted",
                            "if no import is running: " + TopicDefinition.RETRY_IMPORT_ADVICE));
        }
        List<String> missing = names().stream().filter(name -> !existing.contains(name)).toList();
        if (!missing.isEmpty()) {
            return List.of(
                    Diagnosis.problem(
                            "topics",
                            missing.size() + " are missing: " + String.join(", ", missing),
                            "create them with 'cyxcloud topics create'"));
        }
        List<Diagnosis> found = checkTopics(admin);
        return found.isEmpty()
                ? List.of(
                        Diagnosis.ok(
                                "topics", names().size() + " exist with the expected settings"))
                : found;
    }

    private static List<Diagnosis> checkTopics(Admin admin) throws InterruptedException {
        Map<String, TopicDescription> described =
                AdminFutures.get(admin.describeTopics(names()).allTopicNames());
        Map<ConfigResource, Config> settings =
                AdminFutures.get(
                        admin.describeConfigs(names().stream().map(TopicChecks::resource).toList())
                                .all());
        List<Diagnosis> found = new ArrayList<>();
        for (Topic<?> topic : Topics.ALL) {
            TopicDescription one = described.get(topic.name());
            Config config = settings.get(resource(topic.name()));
            if (one != null && config != null) {
                found.addAll(replicas(one));
                found.addAll(
                        settings(topic, one.partitions().getFirst().replicas().size(), config));
            }
        }
        return found;
    }

    private static List<String> names() {
        return Topics.ALL.stream().map(Topic::name).toList();
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    static List<Diagnosis> replicas(TopicDescription topic) {
        List<Diagnosis> found = new ArrayList<>();
        for (TopicPartitionInfo partition : topic.partitions()) {
            String name = topic.name() + "-" + partition.partition();
            if (partition.leader() == null) {
                found.add(
                        Diagnosis.problem(
                                "topics",
                                name + " has no leader",
                                "start the brokers that are down"));
            } else if (partition.isr().size() < partition.replicas().size()) {
                found.add(
                        Diagnosis.warning(
                                "topics",
                                "%s has %d of %d replicas in sync"
                                        .formatted(
                                                name,
                                                partition.isr().size(),
                                                partition.replicas().size()),
                                "start the brokers that are down, or wait until they have caught"
                                        + " up"));
            }
        }
        return found;
    }

    /** Compares a topic's settings with those of a new topic with the same replication factor. */
    static List<Diagnosis> settings(Topic<?> topic, int replicas, Config config) {
        List<Diagnosis> found = new ArrayList<>();
        TopicDefinition.settings(topic, replicas)
                .forEach((name, expected) -> {
                    ConfigEntry entry = config.get(name);
                    if (entry != null && !expected.equals(entry.value())) {
                        found.add(mismatch(topic, entry, expected));
                    }
                });
        return found;
    }

    private static Diagnosis mismatch(Topic<?> topic, ConfigEntry entry, String expected) {
        return new Diagnosis(
                DATA_LOSS_SETTINGS.contains(entry.name()) ? Grade.PROBLEM : Grade.WARNING,
                "topics",
                "%s: %s is %s, not %s".formatted(topic, entry.name(), entry.value(), expected),
                "kafka-configs.sh --alter --topic %s --add-config %s=%s"
                        .formatted(topic, entry.name(), expected));
    }
}
