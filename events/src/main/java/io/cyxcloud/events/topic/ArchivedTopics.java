package io.cyxcloud.events.topic;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The topics whose records are archived before they are truncated from Kafka. */
public final class ArchivedTopics {
    public static final List<Topic<?>> ALL =
            List.of(
                    Topics.BUCKET_COMMANDS,
                    Topics.BUCKET_EVENTS,
                    Topics.OBJECT_COMMANDS,
                    Topics.OBJECT_EVENTS,
                    Topics.PLACEMENTS,
                    Topics.SHARD_EVENTS,
                    Topics.CHUNK_EVENTS,
                    Topics.STREAM_EVENTS,
                    Topics.DISK_EVENTS,
                    Topics.CLUSTER_MAP,
                    Topics.REPAIR_COMMANDS,
                    Topics.REPAIR_EVENTS,
                    Topics.IDENTITY_COMMANDS,
                    Topics.IDENTITY_EVENTS,
                    Topics.NOTIFICATIONS,
                    Topics.ACCESS_LOG,
                    Topics.USAGE_EVENTS,
                    Topics.SETTLEMENT_EVENTS,
                    Topics.AUDIT);

    /** Small topics that billing folds from their first record. */
    private static final Set<Topic<?>> NEVER_EXPIRING =
            Set.of(
                    Topics.BUCKET_EVENTS,
                    Topics.DISK_EVENTS,
                    Topics.IDENTITY_EVENTS,
                    Topics.USAGE_EVENTS,
                    Topics.SETTLEMENT_EVENTS);

    /**
     * The topics whose expired records are replaced by a baseline. That of the access log is empty.
     * A topic that never expires has one only after a loss. The settlement journal has none,
     * because a gap in it could repeat a payment.
     *
     * <p>Readers look up baselines in this order. That of the placements is then never the older
     * one, so they never get a placement without its release.
     */
    public static final List<Topic<?>> WITH_BASELINE =
            List.of(
                    Topics.OBJECT_EVENTS,
                    Topics.SHARD_EVENTS,
                    Topics.CHUNK_EVENTS,
                    Topics.PLACEMENTS,
                    Topics.ACCESS_LOG,
                    Topics.BUCKET_EVENTS,
                    Topics.DISK_EVENTS,
                    Topics.IDENTITY_EVENTS,
                    Topics.USAGE_EVENTS);

    private ArchivedTopics() {}

    /** Returns the archived topic with this name, with or without the {@link TopicPrefix}. */
    public static Optional<Topic<?>> find(String name) {
        String baseName = TopicPrefix.strip(name);
        return ALL.stream().filter(topic -> topic.baseName().equals(baseName)).findFirst();
    }

    /** Returns whether the topic's archived records are subject to the archive's retention. */
    public static boolean expires(Topic<?> topic) {
        return ALL.contains(topic) && !NEVER_EXPIRING.contains(topic);
    }
}
