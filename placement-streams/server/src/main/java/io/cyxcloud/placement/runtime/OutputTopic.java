package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.topic.Topic;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.streams.processor.api.Record;

/** Encodes values as {@link Output}s for one topic. Timestamps are Unix ms. Thread-safe. */
public final class OutputTopic<T> {
    private final Topic<T> topic;
    private final AvroCodec<T> codec;

    public OutputTopic(Topic<T> topic) {
        this.topic = topic;
        this.codec = AvroCodec.strict(topic.valueType());
    }

    /** Returns a record without an event id. */
    public Output record(SinkKey key, T value, long timestampMs) {
        return record(key, value, timestampMs, new RecordHeaders());
    }

    public Output record(SinkKey key, T value, long timestampMs, Headers eventId) {
        return new Output(topic, new Record<>(key, codec.encode(value), timestampMs, eventId));
    }

    /**
     * Returns the records of a command's events. Each has the command's key, partition, timestamp
     * and checksum, and an event id.
     */
    public List<Output> events(List<T> events, InputRecord command) {
        return events(events, command, command.partition(), Map.of());
    }

    /**
     * Like {@link #events(List, InputRecord)}, for another partition. The ids stay the same.
     *
     * @param listenerHeaders values of {@link ObjectNotification#HEADER}, by event index
     */
    public List<Output> events(
            List<T> events,
            InputRecord command,
            int partition,
            Map<Integer, String> listenerHeaders) {
        SinkKey key = new SinkKey(partition, command.key());
        byte[] checksum = EventIds.sourceChecksum(command.anchor());
        List<Output> outputs = new ArrayList<>(events.size());
        for (int i = 0; i < events.size(); i++) {
            Headers headers = command.eventId(i).add(EventIds.SOURCE_CHECKSUM_HEADER, checksum);
            String text = listenerHeaders.get(i);
            if (text != null) {
                headers.add(ObjectNotification.HEADER, text.getBytes(StandardCharsets.UTF_8));
            }
            outputs.add(record(key, events.get(i), command.timestampMs(), headers));
        }
        return outputs;
    }
}
