package io.cyxcloud.placement.api;

import io.cyxcloud.events.codec.RecoveryHeader;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.topic.Topic;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** The destination of commands: the event log or a simulation of it. Thread-safe. */
public interface CommandLog {
    /** See {@link EventLog#append}. */
    <T> CompletableFuture<LogPosition> append(Topic<T> topic, int partition, byte[] key, T value);

    /** See {@link EventLog#partitionCount}. */
    int partitionCount(Topic<?> topic);

    /**
     * See {@link io.cyxcloud.events.log.RecordTimes#find}. Returns empty if this log keeps no
     * timestamps.
     */
    default OptionalLong timeMs(Topic<?> topic, LogPosition position) {
        return OptionalLong.empty();
    }

    /** Returns a view that runs a check before each append. It keeps no timestamps. */
    default CommandLog fencedBy(Runnable check) {
        CommandLog log = this;
        return new CommandLog() {
            @Override
            public <T> CompletableFuture<LogPosition> append(
                    Topic<T> topic, int partition, byte[] key, T value) {
                check.run();
                return log.append(topic, partition, key, value);
            }

            @Override
            public int partitionCount(Topic<?> topic) {
                return log.partitionCount(topic);
            }
        };
    }

    /** See {@link Metadata#pinned}. The views of one recovery are equal. */
    default CommandLog pinned() {
        return this;
    }

    /** Returns a log whose commands no recovery fences. */
    static CommandLog of(EventLog log) {
        return new KafkaCommandLog(log, null, null);
    }

    /** Returns a log that {@link #pinned} binds to the time of the latest recovery. */
    static CommandLog of(EventLog log, LongSupplier recoveredMs) {
        return new KafkaCommandLog(log, recoveredMs, null);
    }

    /** Returns a log whose commands are rejected after any later recovery. */
    static CommandLog pinnedTo(EventLog log, long recoveredMs) {
        return new KafkaCommandLog(log, null, RecoveryHeader.of(recoveredMs));
    }
}
