package io.cyxcloud.s3.notification;

import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.SystemBucket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads changes from the event topics of objects and buckets. Fails as {@link LogReader} does. */
public final class KafkaChangeFeed implements ChangeFeed {
    private final EventFeed events;
    private final LogReader commands; // guarded by this

    public KafkaChangeFeed(KafkaAccess kafka) {
        this.commands = new LogReader(kafka.withShortTimeout(), Map.of());
        try {
            this.events =
                    new EventFeed(
                                    kafka.withShortTimeout(),
                                    Map.of(
                                            Topics.OBJECT_EVENTS,
                                            Long.MAX_VALUE,
                                            Topics.BUCKET_EVENTS,
                                            Long.MAX_VALUE))
                            .requireNoGap();
        } catch (RuntimeException e) {
            commands.close();
            throw e;
        }
    }

    @Override
    public void run(Consumer<LoggedChange> sink) {
        try {
            events.run(entry -> changeOf(entry).ifPresent(sink));
        } finally {
            synchronized (this) {
                commands.close();
            }
        }
    }

    @Override
    public synchronized Map<String, Long> commandEnds() {
        Map<String, Long> ends = new HashMap<>();
        for (Topic<?> topic : List.of(Topics.OBJECT_COMMANDS, Topics.BUCKET_COMMANDS)) {
            commands.endOffsets(commands.partitions(topic.name()))
                    .forEach((partition, end) ->
                            ends.put(topic.baseName() + "/" + partition.partition(), end));
        }
        return ends;
    }

    @Override
    public void stop() {
        events.close();
    }

    private static Optional<LoggedChange> changeOf(EventFeed.Entry entry) {
        String[] header = entry.header(ObjectNotification.HEADER).split(" ", 2);
        String version = header.length > 1 ? header[1] : null;
        return switch (entry.value()) {
            case ObjectEvent.OfKey e when !e.bucket().equals(SystemBucket.ID) ->
                    EventType.of(header[0])
                            .map(type ->
                                    change(entry, type, e.bucket(), e.key(), version, e.origin()));
            case BucketEvent.BucketCreated e ->
                    ofBucket(entry, EventType.BUCKET_CREATED, e.bucket(), e.name(), e.origin());
            case BucketEvent.BucketUndeleted e ->
                    ofBucket(entry, EventType.BUCKET_CREATED, e.bucket(), e.name(), e.origin());
            case BucketEvent.BucketDeleted e ->
                    ofBucket(entry, EventType.BUCKET_REMOVED, e.bucket(), e.name(), e.origin());
            default -> Optional.empty();
        };
    }

    private static Optional<LoggedChange> ofBucket(
            EventFeed.Entry entry, EventType type, BucketId bucket, String name, RequestOrigin by) {
        var origin = new RequestOrigin(name, by.principal(), by.sourceAddress(), by.requestId());
        return Optional.of(change(entry, type, bucket, "", null, origin));
    }

    private static LoggedChange change(
            EventFeed.Entry entry,
            EventType type,
            BucketId bucket,
            String key,
            @Nullable String version,
            RequestOrigin origin) {
        ObjectVersion written =
                entry.value() instanceof ObjectEvent.ObjectCommitted e ? e.version() : null;
        String[] id = entry.header("cyx-event-id").split("/", -1); // topic/partition/offset/index
        return new LoggedChange(
                type,
                bucket,
                key,
                version,
                written == null ? null : written.sizeBytes(),
                written == null ? null : written.etag(),
                written == null ? ObjectAttributes.DEFAULT : written.attributes(),
                origin,
                entry.position().offset(),
                entry.timestampMs(),
                id[0] + "/" + id[1],
                Long.parseLong(id[2]));
    }
}
