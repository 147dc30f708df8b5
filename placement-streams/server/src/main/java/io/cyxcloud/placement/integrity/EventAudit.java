package io.cyxcloud.placement.integrity;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.runtime.EventIds;
import io.cyxcloud.placement.runtime.LogEvidence;
import io.cyxcloud.placement.runtime.RecordAnchor;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Compares derived events with the commands that they were derived from. An event names its
 * command's offset and checksum. An event whose command is not in the log is an <em>orphan</em>: it
 * records a change that was lost. A truncated record is not lost, because a checkpoint covers it.
 *
 * <p>Events are selected by their topic and the partition of their commands.
 *
 * <p>Blocking; for one thread. Methods throw {@link org.apache.kafka.common.KafkaException} if a
 * partition's leader does not respond.
 */
public final class EventAudit implements AutoCloseable {
    /**
     * The number of offsets read initially from the end of a partition. Transaction markers occupy
     * some of them.
     */
    private static final long LOOK_BACK = 64;

    /**
     * An upper bound on the aborted events of a fenced instance, many times the number that it
     * buffers per partition.
     */
    private static final long ABORTED_MAX = 8_192;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final RecordCursor events;
    private final RecordCursor commands;
    private final Map<String, RecordDecoder<?>> decoders = new HashMap<>();
    private int sourcePartition;

    /** The number of command partitions that write to the open event partition. */
    private int sourceCount;

    public EventAudit(KafkaAccess kafka) {
        this(RecordCursor.uncommitted(kafka, TIMEOUT), RecordCursor.uncommitted(kafka, TIMEOUT));
    }

    EventAudit(RecordCursor events, RecordCursor commands) {
        this.events = events;
        this.commands = commands;
        for (Topic<?> topic : Topics.ALL) {
            if (DerivedTopics.COMMANDS_BY_EVENTS.containsKey(topic.baseName())) {
                decoders.put(topic.name(), RecordDecoder.strict(topic));
            }
        }
    }

    /**
     * Reads a whole partition of a topic in {@link DerivedTopics#COMMANDS_BY_EVENTS}.
     *
     * @param orphans receives each orphan, in order
     */
    public void findOrphans(
            TopicPartition partition, Consumer<ConsumerRecord<byte[], byte[]>> orphans) {
        var _ = open(partition);
        for (var event = next(0); event != null; event = next(event.offset() + 1)) {
            if (isOrphan(event)) {
                orphans.accept(event);
            }
        }
    }

    /**
     * Checks the end of an event partition, from the events of one command onwards.
     *
     * @param emitted offset of a command whose events must be present; -1 if none is known
     * @return the finding; empty if the events match the commands
     */
    Optional<String> checkEvents(TopicPartition partition, long emitted) {
        long end = open(partition);
        long from = Math.max(0, end - LOOK_BACK);
        // A new or idle partition must not search all events of the others.
        boolean searches = sourceCount == 1 || (emitted >= 0 && !commands.isTruncated(emitted));
        while (searches
                && from > 0
                && !reachesBackTo(next(from), emitted)
                && !events.isTruncated(from)) {
            from = Math.max(0, end - 2 * (end - from));
        }
        boolean present = emitted < 0;
        boolean hasEarlier = false;
        for (var event = next(from); event != null; event = next(event.offset() + 1)) {
            if (isOrphan(event)) {
                return Optional.of(
                        "%s has an event at offset %d whose command is gone"
                                .formatted(partition, event.offset()));
            }
            present |= source(event) == emitted;
            hasEarlier |= source(event) < emitted;
        }
        // Truncation removes a prefix, so it leaves no events of earlier commands.
        return present
                        || !searches
                        || precedes(from, emitted)
                        || (!hasEarlier && events.beginning() > 0)
                        || commands.isTruncated(emitted)
                ? Optional.empty()
                : Optional.of(
                        "%s lacks the events of the command at offset %d"
                                .formatted(partition, emitted));
    }

    /** Returns a finding if the partition no longer has the anchor's record. */
    Optional<String> checkAnchor(TopicPartition source, RecordAnchor anchor) {
        var _ = commands.open(source);
        ConsumerRecord<byte[], byte[]> record = commands.at(anchor.offset());
        boolean intact =
                record == null ? commands.isTruncated(anchor.offset()) : anchor.matches(record);
        return intact ? Optional.empty() : Optional.of(LogEvidence.replaced(source, anchor));
    }

    /** Returns a finding if the partition ends at or before an offset that was acknowledged. */
    Optional<String> checkAcknowledged(TopicPartition partition, long offset) {
        long end = events.open(partition);
        return end > offset
                ? Optional.empty()
                : Optional.of(
                        "%s ends at offset %d, although offset %d was acknowledged"
                                .formatted(partition, end, offset));
    }

    @Override
    public void close() {
        try (commands) {
            events.close();
        }
    }

    /**
     * Returns whether a command has an event shortly before an offset. An instance that resumes
     * after a pause appends aborted events of older commands, so events are not always in order.
     */
    private boolean precedes(long offset, long command) {
        var event = next(Math.max(0, offset - ABORTED_MAX * sourceCount));
        while (event != null && event.offset() < offset && source(event) != command) {
            event = next(event.offset() + 1);
        }
        return event != null && source(event) == command;
    }

    /**
     * Opens an event partition and its command partition. Reads the events' end offset first, so
     * that the commands' end offset covers all events.
     */
    private long open(TopicPartition partition) {
        sourcePartition = partition.partition();
        long end = events.open(EventIds.eventPartition(events, partition.topic(), sourcePartition));
        String source =
                requireNonNull(
                                DerivedTopics.COMMANDS_BY_EVENTS.get(
                                        TopicPrefix.strip(partition.topic())))
                        .name();
        var _ = commands.open(new TopicPartition(source, sourcePartition));
        sourceCount =
                Math.max(
                        1,
                        commands.partitionCount(source)
                                / Math.max(1, events.partitionCount(partition.topic())));
        return end;
    }

    /** Returns the first event at or after an offset. Foreign records are not events. */
    private @Nullable ConsumerRecord<byte[], byte[]> next(long offset) {
        ConsumerRecord<byte[], byte[]> record = events.from(offset);
        while (record != null
                && (EventIds.sourcePartition(record.headers()) != sourcePartition
                        || source(record) < 0
                        || isForeign(record))) {
            record = events.from(record.offset() + 1);
        }
        return record;
    }

    private boolean isForeign(ConsumerRecord<byte[], byte[]> record) {
        RecordDecoder<?> decoder = requireNonNull(decoders.get(record.topic()));
        return decoder.classify(record) instanceof Decoded.Foreign;
    }

    private boolean isOrphan(ConsumerRecord<byte[], byte[]> event) {
        ConsumerRecord<byte[], byte[]> command = commands.at(source(event));
        return command == null
                ? !commands.isTruncated(source(event))
                : !EventIds.matchesSource(event.headers(), command.key(), command.value());
    }

    private static boolean reachesBackTo(
            @Nullable ConsumerRecord<byte[], byte[]> event, long emitted) {
        return event != null && (emitted < 0 || source(event) <= emitted);
    }

    private static long source(ConsumerRecord<byte[], byte[]> event) {
        return EventIds.sourceOffset(event.headers());
    }
}
