package io.cyxcloud.admin.events;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Selects the events that a listener receives.
 *
 * @param topics topic names; empty selects all except the high-volume topics
 * @param terms search terms, such as a node id, which must all match. Each term is a set of
 *     alternatives, one of which must equal a value in the event.
 * @param text must be part of a value, in any case; empty matches every event
 * @param activity selects only {@linkplain EventSummary#isActivity activity}
 */
public record EventFilter(
        Set<String> topics, Set<Set<String>> terms, String text, boolean activity) {
    private static final Set<String> HIGH_VOLUME_TOPICS =
            Topics.HIGH_VOLUME.stream()
                    .map(Topic::baseName)
                    .collect(Collectors.toUnmodifiableSet());

    public EventFilter {
        topics = Set.copyOf(topics);
        terms = Set.copyOf(terms);
        text = text.toLowerCase(Locale.ROOT);
    }

    /** Creates a filter without a text. */
    public EventFilter(Set<String> topics, Set<Set<String>> terms) {
        this(topics, terms, "", false);
    }

    /** Returns whether the filter selects the topic. */
    public boolean includesTopic(String topic) {
        if (activity && !EventSummary.ACTIVITY_TOPICS.contains(topic)) {
            return false;
        }
        return topics.isEmpty() ? !HIGH_VOLUME_TOPICS.contains(topic) : topics.contains(topic);
    }

    boolean selects(PublicEvent event) {
        return (!activity || EventSummary.isActivity(event.value()))
                && ((terms.isEmpty() && text.isEmpty()) || matches(event.fields()));
    }

    /** Returns whether an event matches all search terms. */
    public boolean matches(JsonNode event) {
        return terms.stream().allMatch(alternatives -> mentions(event, alternatives::contains))
                && (text.isEmpty()
                        || mentions(event, value -> value.toLowerCase(Locale.ROOT).contains(text)));
    }

    private static boolean mentions(JsonNode node, Predicate<String> wanted) {
        if (node.isValueNode()) {
            return wanted.test(node.asText());
        }
        for (JsonNode child : node) {
            if (mentions(child, wanted)) {
                return true;
            }
        }
        return false;
    }
}
