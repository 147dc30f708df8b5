package io.cyxcloud.infra.console.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Selects the events that a listener receives.
 * @param topics topic names; empty selects all except the high-volume topics
 * @param words search terms, such as a node id, which must all match. Each term is a set of alternatives, one of which must equal a value in the event.
 */
public record EventFilter(Set<String> topics, Set<Set<String>> words) {
    private static final Set<String> LOUD =
            Topics.LOUD.stream().map(Topic::name).collect(Collectors.toUnmodifiableSet());

    public EventFilter {
        topics = Set.copyOf(topics);
        words = Set.copyOf(words);
    }

    /**
 * Returns whether the filter selects the topic.
 */
    public boolean wants(String topic) {
        return topics.isEmpty() ? !LOUD.contains(topic) : topics.contains(topic);
    }

    /**
 * Returns whether an event matches all search terms.
 */
    public boolean matches(JsonNode event) {
        return words.stream().allMatch(any -> mentions(event, any));
    }

    private static boolean mentions(JsonNode node, Set<String> any) {
        if (node.isValueNode()) {
            return any.contains(node.asText());
        }
        for (JsonNode child : node) {
            if (mentions(child, any)) {
                return true;
            }
        }
        return false;
    }
}
