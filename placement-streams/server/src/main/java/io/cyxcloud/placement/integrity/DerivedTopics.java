package io.cyxcloud.placement.integrity;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.runtime.AggregateKind;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The topics that a reconciliation deletes, because the folds can derive them again. */
public final class DerivedTopics {
    /**
     * The command topic by the base name of each event topic. A command's events are in its
     * partition modulo the event topic's count.
     */
    public static final Map<String, Topic<?>> COMMANDS_BY_EVENTS =
            Map.of(
                    Topics.BUCKET_EVENTS.baseName(), Topics.BUCKET_COMMANDS,
                    Topics.IDENTITY_EVENTS.baseName(), Topics.IDENTITY_COMMANDS,
                    Topics.OBJECT_EVENTS.baseName(), Topics.OBJECT_COMMANDS);

    private DerivedTopics() {}

    /** Returns the name that Kafka Streams gives to a store's changelog. */
    public static String changelog(String applicationId, String store) {
        return applicationId + "-" + store + "-changelog";
    }

    /** Returns the names of the event topics, the stream events and the changelogs. */
    public static List<String> names(String applicationId) {
        return Stream.of(
                        COMMANDS_BY_EVENTS.keySet().stream().map(TopicPrefix::add),
                        Stream.of(Topics.STREAM_EVENTS.name()),
                        Stream.of(AggregateKind.values())
                                .filter(AggregateKind::isReplayable)
                                .map(kind -> changelog(applicationId, kind.store())))
                .flatMap(names -> names)
                .sorted()
                .toList();
    }
}
