package io.cyxcloud.placement.api;

import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.topic.Topic;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** The destination of commands: the event log or a simulation of it. Thread-safe. */
public interface CommandLog {
    /** See {@link EventLog#append(Topic, int, byte[], Object)}. */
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

    static CommandLog of(EventLog log) {
        return new CommandLog() {
            @Override
            public <T> CompletableFuture<LogPosition> append(
                    Topic<T> topic, int partition, byte[] key, T value) {
                return log.append(topic, partition, key, value);
            }

            @Override
            public int partitionCount(Topic<?> topic) {
                return log.partitionCount(topic);
            }

            @Override
            public OptionalLong timeMs(Topic<?> topic, LogPosition position) {
                return log.times().find(topic, position);
            }
        };
    }
}
