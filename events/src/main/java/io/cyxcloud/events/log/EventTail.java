package io.cyxcloud.events.log;

import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.codec.Redactor;
import io.cyxcloud.events.codec.UnknownSchemaException;
import io.cyxcloud.events.topic.Topic;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads the committed records of all partitions of one topic, from its beginning or its current
 * end. Uses no consumer group. It reads as {@link LogReader#history} does, so with an archive the
 * beginning is that of the archive. One thread calls {@link #run}; any thread may call {@link
 * #close}.
 */
public final class EventTail<T> implements AutoCloseable {
    /** The start position. */
    public enum From {
        BEGINNING,
        NOW
    }

    /** Receives records on the reading thread, in offset order within each partition. */
    public interface Sink<T> {
        void accept(LogPosition position, long timestampMs, T value);

        /** Called instead of {@link #accept} for a redacted record from the archive. */
        default void redacted(LogPosition position, long timestampMs, T value) {
            accept(position, timestampMs, value);
        }

        /** Called instead of {@link #accept} for a foreign record. The default skips it. */
        default void quarantined(LogPosition position, long timestampMs, String reason) {}
    }

    /** A drain waits behind the fetch that the previous one has left in flight. */
    private static final int DRAIN_WAIT_MS = 500;

    private final Topic<T> topic;
    private RecordDecoder<T> decoder;
    private final LogReader reader;

    /** Opens a tail that may be drained repeatedly. */
    public EventTail(KafkaAccess kafka, Topic<T> topic, From from) {
        this(kafka, topic, from, DRAIN_WAIT_MS);
    }

    /**
     * Opens a tail for at most one {@link #drain} and then {@link #run}. It sends few requests
     * while the topic is idle.
     */
    public static <T> EventTail<T> following(KafkaAccess kafka, Topic<T> topic, From from) {
        return new EventTail<>(kafka, topic, from, KafkaAccess.FOLLOW_WAIT_MS);
    }

    /** Passes all records that a topic has now to the sink. Blocking. */
    public static <T> void readAll(KafkaAccess kafka, Topic<T> topic, Sink<T> sink) {
        new EventTail<>(kafka, topic, From.BEGINNING).drainAndClose(sink);
    }

    private EventTail(KafkaAccess kafka, Topic<T> topic, From from, int fetchWaitMs) {
        this.topic = topic;

        this.reader =
                LogReader.history(
                        kafka.withShortTimeout(),
                        "the tail of " + topic,
                        Map.of(
                                "auto.offset.reset",
                                from == From.NOW ? "latest" : "earliest",
                                "fetch.max.wait.ms",
                                fetchWaitMs));
        this.decoder = RecordDecoder.lenient(topic, () -> reader.assignment().size());
        try {
            seekToStart(from);
        } catch (RuntimeException e) {
            reader.close();
            throw e;
        }
    }

    private void seekToStart(From from) {
        List<TopicPartition> partitions = reader.partitions(topic.name());
        reader.assign(partitions);
        reader.seek(
                switch (from) {
                    case BEGINNING -> reader.beginningOffsets(partitions);
                    case NOW -> reader.endOffsets(partitions);
                });
    }

    /**
     * Moves the tail to offset 0, and returns it. Reading then throws {@link LogGapException} if
     * any record is missing. For consumers that fold the whole topic.
     */
    public EventTail<T> requireComplete() {
        reader.requireComplete(_ -> true);
        reader.seek(
                reader.assignment().stream()
                        .collect(Collectors.toMap(partition -> partition, _ -> 0L)));
        return this;
    }

    /** Returns whether the tail is at offset 0 in every partition. */
    public boolean isAtOrigin() {
        return reader.assignment().stream().allMatch(partition -> reader.position(partition) == 0);
    }

    /** Makes this tail decode as in {@link RecordDecoder#withApicurio}, and returns it. */
    public EventTail<T> withApicurio() {
        decoder = decoder.withApicurio();
        return this;
    }

    /** Passes all records up to the current end offsets to the sink, then returns. */
    public void drain(Sink<T> sink) {
        reader.catchUp(record -> deliver(record, sink));
    }

    /** Calls {@link #drain}, and closes the tail even if that fails. */
    public void drainAndClose(Sink<T> sink) {
        try (reader) {
            drain(sink);
        }
    }

    /** Passes records to the sink until {@link #close} is called, then closes the consumer. */
    public void run(Sink<T> sink) {
        try (reader) {
            reader.follow(record -> deliver(record, sink));
        }
    }

    /**
     * Signals {@link #run} to return. If no thread runs the tail, call {@link #closeIdle} instead.
     */
    @Override
    public void close() {
        reader.stop();
    }

    /** Closes a tail that no thread runs. */
    public void closeIdle() {
        reader.close();
    }

    private void deliver(ConsumerRecord<byte[], byte[]> record, Sink<T> sink) {

        LogPosition position = new LogPosition(record.partition(), record.offset());
        switch (decoder.classify(record)) {
            case Decoded.Valid<T> valid when Redactor.isRedacted(record.headers()) ->
                    sink.redacted(position, record.timestamp(), valid.value());
            case Decoded.Valid<T> valid -> sink.accept(position, record.timestamp(), valid.value());
            case Decoded.Foreign<T> foreign ->
                    sink.quarantined(position, record.timestamp(), foreign.reason());
            case Decoded.Padding<T> _ -> {}
            case Decoded.Newer<T> newer ->
                    throw UnknownSchemaException.at(
                            topic.name(), record.partition(), record.offset(), newer.reason());
        }
    }

    @Override
    public String toString() {
        return "tail of " + topic;
    }
}
