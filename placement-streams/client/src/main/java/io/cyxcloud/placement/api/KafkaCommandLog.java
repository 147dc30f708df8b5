package io.cyxcloud.placement.api;

import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.topic.Topic;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Appends commands to the event log, with the header of a recovery once it is pinned. */
record KafkaCommandLog(EventLog log, @Nullable LongSupplier recoveredMs, @Nullable Header pin)
        implements CommandLog {
    @Override
    public <T> CompletableFuture<LogPosition> append(
            Topic<T> topic, int partition, byte[] key, T value) {
        return pin == null
                ? log.append(topic, partition, key, value)
                : log.append(topic, partition, key, value, pin);
    }

    @Override
    public int partitionCount(Topic<?> topic) {
        return log.partitionCount(topic);
    }

    @Override
    public OptionalLong timeMs(Topic<?> topic, LogPosition position) {
        return log.times().find(topic, position);
    }

    @Override
    public CommandLog pinned() {
        return recoveredMs == null ? this : CommandLog.pinnedTo(log, recoveredMs.getAsLong());
    }
}
