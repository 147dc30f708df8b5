package io.cyxcloud.infra.archive.core;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topic.Kept;
import io.cyxcloud.events.topic.Topics;
import java.util.ArrayList;
import java.util.List;

/**
 * In which order the ends of topics are taken: an effect's before its cause's, so that no effect is
 * exported without its cause.
 *
 * <p>What would follow from another order: a commit without the placement of its chunks is an
 * object that nobody finds; a released stream without the deletion that released it is a living
 * object whose shards are deleted one day; an object event without its stream events makes
 * placement believe that these were told.
 */
public final class CutOrder {
    private static final List<List<Topic<?>>> EFFECTS_FIRST =
            List.of(
                    List.of(Topics.OBJECT_EVENTS, Topics.BUCKET_EVENTS, Topics.IDENTITY_EVENTS),
                    List.of(Topics.STREAM_EVENTS),
                    List.of(Topics.OBJECT_COMMANDS));

    private CutOrder() {}

    /** The topics that are exported, in groups; what is in the last has no cause in the others. */
    public static List<List<Topic<?>>> groups() {
        List<List<Topic<?>>> groups = new ArrayList<>(EFFECTS_FIRST);
        groups.add(topics().stream().filter(CutOrder::isLast).toList());
        return groups;
    }

    /**
     * Returns the topics that are kept forever, except three. The importing software has the
     * schemas. Quarantine and integrity events describe the brokers of the exported cluster.
     */
    public static List<Topic<?>> topics() {
        return Topics.ALL.stream()
                .filter(topic -> topic.kept() == Kept.FOREVER && !topic.equals(Topics.SCHEMAS))
                .filter(topic -> !topic.equals(Topics.QUARANTINE))
                .filter(topic -> !topic.equals(Topics.LOG_INTEGRITY))
                .toList();
    }

    private static boolean isLast(Topic<?> topic) {
        return EFFECTS_FIRST.stream().noneMatch(group -> group.contains(topic));
    }
}
