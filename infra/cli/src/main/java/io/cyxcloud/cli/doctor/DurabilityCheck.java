package io.cyxcloud.cli.doctor;

import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.runtime.log.AdminFutures;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Checks that the brokers sync each record before they acknowledge it, so that a power cut of all
 * brokers loses no acknowledged write. This must hold for the catalogue's topics, the changelogs,
 * the consumer offsets and the transaction state, because one transaction spans all four. Blocking.
 */
public final class DurabilityCheck {
    private static final String SUBJECT = "durability";
    private static final String TOPIC_SETTING = "flush.messages";
    private static final String BROKER_SETTING = "log.flush.interval.messages";

    /** The only value that syncs every append. {@code flush.ms} is no substitute. */
    private static final String EVERY_RECORD = "1";

    private static final List<String> INTERNAL =
            List.of("__consumer_offsets", "__transaction_state");

    private static final int NAMES_SHOWN_MAX = 3;

    private DurabilityCheck() {}

    /** Reads the effective settings. Settings that cannot be read give a warning. */
    public static Diagnosis run(Admin admin) throws InterruptedException {
        try {
            Collection<String> present =
                    AdminFutures.get(
                            admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
            List<String> topics =
                    present.stream()
                            .filter(name -> INTERNAL.contains(name) || TopicPrefix.owns(name))
                            .toList();
            List<String> brokers =
                    AdminFutures.get(admin.describeCluster().nodes()).stream()
                            .map(Node::idString)
                            .toList();
            Map<String, ConfigEntry> byTopic =
                    read(admin, ConfigResource.Type.TOPIC, topics, TOPIC_SETTING);
            Map<String, ConfigEntry> byBroker =
                    read(admin, ConfigResource.Type.BROKER, brokers, BROKER_SETTING);
            // Kafka creates its internal topics on first use, with the brokers' defaults
            INTERNAL.forEach(name -> byTopic.putIfAbsent(name, new ConfigEntry(TOPIC_SETTING, "")));
            return evaluate(byTopic, byBroker);
        } catch (LogUnavailableException e) {
            return Diagnosis.warning(
                    SUBJECT,
                    "cannot verify that the brokers sync before they acknowledge: "
                            + e.getMessage(),
                    "grant DescribeConfigs on the cluster and its topics, or confirm that every"
                            + " broker has %s=1".formatted(BROKER_SETTING));
        }
    }

    /**
     * Evaluates the flush settings. A topic without an override inherits the default of each broker
     * that holds a replica.
     *
     * @param byTopic {@code flush.messages} by topic name
     * @param byBroker {@code log.flush.interval.messages} by broker id
     */
    static Diagnosis evaluate(Map<String, ConfigEntry> byTopic, Map<String, ConfigEntry> byBroker) {
        TreeSet<String> brokers = new TreeSet<>();
        byBroker.forEach((id, entry) -> {
            if (!EVERY_RECORD.equals(entry.value())) {
                brokers.add(id);
            }
        });
        TreeSet<String> inheriting = new TreeSet<>();
        TreeSet<String> overriding = new TreeSet<>();
        byTopic.forEach((name, entry) -> {
            boolean own = entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
            if (own && !EVERY_RECORD.equals(entry.value())) {
                overriding.add(name);
            } else if (!own && !brokers.isEmpty()) {
                inheriting.add(name);
            }
        });
        if (inheriting.isEmpty() && overriding.isEmpty()) {
            return Diagnosis.ok(SUBJECT, "every record is synced before it is acknowledged");
        }
        Stream.Builder<String> advice = Stream.builder();
        if (!inheriting.isEmpty()) {
            advice.add(
                    "set %s=1 on broker %s, or %s=1 on each of these topics"
                            .formatted(BROKER_SETTING, String.join(", ", brokers), TOPIC_SETTING));
        }
        overriding.forEach(name ->
                advice.add(
                        "kafka-configs.sh --alter --topic %s --add-config %s=1"
                                .formatted(name, TOPIC_SETTING)));
        List<String> unsynced = Stream.concat(overriding.stream(), inheriting.stream()).toList();
        boolean single = byBroker.size() == 1;
        return new Diagnosis(
                single ? Diagnosis.Grade.PROBLEM : Diagnosis.Grade.WARNING,
                SUBJECT,
                "a power cut of %s loses acknowledged writes; not synced: %s"
                        .formatted(
                                single ? "the broker" : "all brokers at once",
                                abbreviate(unsynced)),
                advice.build().collect(Collectors.joining("; ")));
    }

    private static String abbreviate(List<String> names) {
        return names.size() <= NAMES_SHOWN_MAX
                ? String.join(", ", names)
                : "%s and %s"
                        .formatted(
                                String.join(", ", names.subList(0, NAMES_SHOWN_MAX)),
                                Plural.of(names.size() - NAMES_SHOWN_MAX, "more topic"));
    }

    /**
     * Reads one setting, by resource name. A setting that a broker does not report counts as unset.
     */
    private static Map<String, ConfigEntry> read(
            Admin admin, ConfigResource.Type type, List<String> names, String setting)
            throws InterruptedException {
        List<ConfigResource> resources =
                names.stream().map(name -> new ConfigResource(type, name)).toList();
        Map<String, ConfigEntry> entries = new TreeMap<>();
        AdminFutures.get(admin.describeConfigs(resources).all())
                .forEach((described, config) -> {
                    ConfigEntry entry = config.get(setting);
                    entries.put(
                            described.name(), entry == null ? new ConfigEntry(setting, "") : entry);
                });
        return entries;
    }
}
