package io.cyxcloud.placement.model;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.topic.Topic;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.Header;

/** An in-memory partition of a topic. */
public final class TopicLog<T> {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Entry(byte[] value, long timeMs, Header... headers) {}

    final Topic<T> topic;
    final int partition;
    final AvroCodec<T> codec;
    public final List<Entry> entries = new ArrayList<>();

    public TopicLog(Topic<T> topic, int partition) {
        this.topic = topic;
        this.partition = partition;
        this.codec = AvroCodec.forEvents(topic.valueType());
    }

    public void append(T value, long timeMs, Header... headers) {
        entries.add(new Entry(codec.encode(value), timeMs, headers));
    }

    /** Appends all entries of another log. */
    void copy(TopicLog<?> other) {
        entries.addAll(other.entries);
    }
}
