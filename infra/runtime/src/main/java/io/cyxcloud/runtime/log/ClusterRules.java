package io.cyxcloud.runtime.log;

import io.cyxcloud.events.codec.RulesInEffect;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * The rules versions that the log needs. Each is the name of an empty topic, such as {@code
 * cyx.rules-2}, so any release learns them from the topic list before it reads or writes a record,
 * and no truncation or lost tail removes them. A log without one has the first version.
 *
 * <p>Blocking and thread-safe. Methods throw {@link LogUnavailableException} if the brokers fail.
 */
public record ClusterRules(Admin admin) {
    private static final String PREFIX = "cyx.rules-";

    /** Throws {@link OperatorException} unless this software supports what a subject needs. */
    public static void require(String subject, RulesRange needed) {
        RulesRange.SUPPORTED
                .refusal(subject, needed)
                .ifPresent(reason -> {
                    throw new OperatorException(reason + ". No data was changed");
                });
    }

    /** Checks like {@link #require}, and makes this process write under the cluster's rules. */
    public static void adopt(RulesRange needed) {
        require("the cluster", needed);
        RulesInEffect.raise(needed);
    }

    /** Returns the versions that a topic list names; empty if the brokers have no log. */
    static Optional<RulesRange> in(Set<String> topics) {
        List<Integer> versions = versions(topics);
        return versions.isEmpty()
                ? Optional.of(RulesRange.of(RulesRange.FIRST))
                        .filter(_ ->
                                Topics.ALL.stream().map(Topic::name).anyMatch(topics::contains))
                : Optional.of(new RulesRange(versions.getFirst(), versions.getLast()));
    }

    public RulesRange read() throws InterruptedException {
        return in(topics()).orElseThrow(() -> new OperatorException("the brokers have no log"));
    }

    /** Adds the versions of a range, oldest first, and then drops older ones. Idempotent. */
    public void write(RulesRange needed, CyxConfig.Kafka config) throws InterruptedException {
        if (needed.newest() == RulesRange.FIRST) {
            return;
        }
        List<Integer> present = versions(topics());
        for (int version = needed.oldest(); version <= needed.newest(); version++) {
            if (!present.contains(version)) {
                var topic =
                        new NewTopic(name(version), 1, (short) config.replicationFactor())
                                .configs(
                                        TopicDefinition.commonSettings(config.replicationFactor()));
                AdminFutures.get(admin.createTopics(List.of(topic)).all());
            }
        }
        List<String> obsolete =
                present.stream()
                        .filter(version -> version < needed.oldest())
                        .map(ClusterRules::name)
                        .toList();
        AdminFutures.get(admin.deleteTopics(obsolete).all());
    }

    private Set<String> topics() throws InterruptedException {
        return AdminFutures.get(admin.listTopics().names());
    }

    private static String name(int version) {
        return TopicPrefix.add(PREFIX + version);
    }

    private static List<Integer> versions(Set<String> topics) {
        String prefix = TopicPrefix.add(PREFIX);
        return topics.stream()
                .filter(topic -> topic.startsWith(prefix))
                .map(topic -> topic.substring(prefix.length()))
                .filter(suffix -> suffix.matches("[1-9]\\d{0,8}"))
                .map(Integer::valueOf)
                .sorted()
                .toList();
    }
}
