package io.cyxcloud.backup.format.core;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topic.TopicRetention;
import io.cyxcloud.events.topic.Topics;
import java.util.ArrayList;
import java.util.List;

/**
 * Defines the order in which topics' end offsets are taken. Effects come before their causes, so
 * that no effect is exported without its cause.
 *
 * <p>Any other order is unsafe. A commit without its chunk placements is an unreadable object. A
 * stream release without the deletion that caused it eventually deletes a live object's shards. An
 * object event without its stream events makes placement assume that they were already emitted.
 */
public final class ExportOrder {
    private static final List<List<Topic<?>>> EFFECTS_FIRST =
            List.of(
                    List.of(Topics.OBJECT_EVENTS, Topics.BUCKET_EVENTS, Topics.IDENTITY_EVENTS),
                    List.of(Topics.STREAM_EVENTS),
                    List.of(Topics.OBJECT_COMMANDS));

    private ExportOrder() {}

    /**
     * Returns the exported topics in ordered groups. The last group has no causes in the others.
     */
    public static List<List<Topic<?>>> groups() {
        List<List<Topic<?>>> groups = new ArrayList<>(EFFECTS_FIRST);
        groups.add(topics().stream().filter(ExportOrder::isLast).toList());
        return groups;
    }

    /**
     * Returns the topics that are kept forever, except four. The importing software has the
     * schemas. Quarantine, integrity and binding events describe the brokers of the exported
     * cluster.
     */
    public static List<Topic<?>> topics() {
        return Topics.ALL.stream()
                .filter(topic ->
                        topic.retention() == TopicRetention.FOREVER
                                && !topic.equals(Topics.SCHEMAS))
                .filter(topic -> !topic.equals(Topics.QUARANTINE))
                .filter(topic -> !topic.equals(Topics.LOG_INTEGRITY))
                .filter(topic -> !topic.equals(Topics.LOG_BINDINGS))
                .toList();
    }

    private static boolean isLast(Topic<?> topic) {
        return EFFECTS_FIRST.stream().noneMatch(group -> group.contains(topic));
    }
}
