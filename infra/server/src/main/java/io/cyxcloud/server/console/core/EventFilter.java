package io.cyxcloud.server.console.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Selects the events that a listener receives.
 *
 * @param topics topic names; empty selects all except the high-volume topics
 * @param terms search terms, such as a node id, which must all match. Each term is a set of
 *     alternatives, one of which must equal a value in the event.
 */
public record EventFilter(Set<String> topics, Set<Set<String>> terms) {
    private static final Set<String> HIGH_VOLUME_TOPICS =
            Topics.HIGH_VOLUME.stream()
                    .map(Topic::baseName)
                    .collect(Collectors.toUnmodifiableSet());

    public EventFilter {
        topics = Set.copyOf(topics);
        terms = Set.copyOf(terms);
    }

    /** Returns whether the filter selects the topic. */
    public boolean includesTopic(String topic) {
        return topics.isEmpty() ? !HIGH_VOLUME_TOPICS.contains(topic) : topics.contains(topic);
    }

    /** Returns whether an event matches all search terms. */
    public boolean matches(JsonNode event) {
        return terms.stream().allMatch(alternatives -> mentions(event, alternatives));
    }

    private static boolean mentions(JsonNode node, Set<String> alternatives) {
        if (node.isValueNode()) {
            return alternatives.contains(node.asText());
        }
        for (JsonNode child : node) {
            if (mentions(child, alternatives)) {
                return true;
            }
        }
        return false;
    }
}
