package io.cyxcloud.events.log;

import io.cyxcloud.events.topic.ArchivedTopics;
import io.cyxcloud.events.topic.Topic;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.NoOffsetForPartitionException;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls a group consumer on its own thread and passes the records to a {@link Handler}. After a
 * failure it backs off, then resumes at the committed offsets with a new consumer and handler. Any
 * thread may close the loop.
 *
 * <p>A consumer that is joining its group sends no heartbeats. It waits for the coordinator for
 * {@code max.poll.interval.ms}, five minutes, even if that broker is frozen and another has taken
 * over. Handlers may need that long between two polls, so the loop does not shorten the interval.
 * Instead it replaces a consumer that has had neither partitions nor heartbeats for {@link
 * #JOIN_TIMEOUT}. If the rebalance was merely slow, this costs one more session timeout.
 */
public final class ConsumerLoop implements AutoCloseable {
    /** Holds the state of one consumer. All methods run on the loop's thread. */
    public interface Handler {
        /** Called after every poll, even without records. The handler commits its own offsets. */
        void onRecords(ConsumerRecords<byte[], byte[]> records)
                throws IOException, InterruptedException;

        /** Called after each rebalance. Positions are back at the committed offsets. */
        default void onAssigned() {}

        /** Called before each rebalance and before the consumer closes. Must be idempotent. */
        default void onRevoked() {}

        /** Returns how long the next poll may wait for records. */
        default Duration pollTimeout() {
            return POLL_TIMEOUT;
        }
    }

    /** Where a group without committed offsets starts. */
    public enum Start {
        /** At the first record in the archive. */
        ARCHIVE,
        /** At the first record in Kafka. */
        KAFKA
    }

    private record History(@Nullable LogArchive archive, Start start) {}

    /** Three session timeouts. A rebalance waits one of them for a killed member. */
    static final Duration JOIN_TIMEOUT = Duration.ofMillis(3L * KafkaAccess.SESSION_MS);

    private static final Logger LOG = LoggerFactory.getLogger(ConsumerLoop.class);
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Enough to send the request to leave. Closing also waits this long for the in-flight fetch.
     */
    private static final Duration LEAVE_TIMEOUT = Duration.ofMillis(250);

    private final String name;
    private final List<String> topics;
    private final Supplier<Consumer<byte[], byte[]>> consumers;
    private final Function<Consumer<byte[], byte[]>, Handler> handlers;
    private final @Nullable History history;
    private final LongSupplier nanoTime;
    private final RestartBackoff backoff;
    private final Thread thread;
    private volatile boolean closed;

    /** Null while the handler works, so that closing does not abort its commit. Guarded by this. */
    private @Nullable Consumer<?, ?> wakeable;

    /**
     * Starts the loop.
     *
     * @param name names the thread, and the loop in log messages
     * @param topics the subscription; empty if the handler assigns partitions when it is created
     * @param consumers opens a consumer, usually with {@link KafkaAccess#groupConsumer}
     * @param handlers creates the handler of each new consumer
     */
    public ConsumerLoop(
            String name,
            Collection<? extends Topic<?>> topics,
            Supplier<Consumer<byte[], byte[]>> consumers,
            Function<Consumer<byte[], byte[]>, Handler> handlers) {
        this(name, topics, consumers, handlers, System::nanoTime);
    }

    ConsumerLoop(
            String name,
            Collection<? extends Topic<?>> topics,
            Supplier<Consumer<byte[], byte[]>> consumers,
            Function<Consumer<byte[], byte[]>, Handler> handlers,
            LongSupplier nanoTime) {
        this(name, topics, consumers, handlers, null, nanoTime);
    }

    /**
     * Starts a loop whose group reads on from {@link KafkaAccess#archive} when it is behind the
     * beginning of the log. Records that are in neither are passed to {@link SkippedOffsets}.
     *
     * @param group the group's name, as for {@link KafkaAccess#groupConsumer}
     */
    public static ConsumerLoop history(
            String name,
            Topic<?> topic,
            KafkaAccess kafka,
            String group,
            Start start,
            Function<Consumer<byte[], byte[]>, Handler> handlers) {
        return new ConsumerLoop(
                name,
                List.of(topic),
                () ->
                        kafka.groupConsumer(
                                group, Map.of(ArchiveFallback.RESET, ArchiveFallback.NONE)),
                handlers,
                new History(kafka.archive(), start),
                System::nanoTime);
    }

    private ConsumerLoop(
            String name,
            Collection<? extends Topic<?>> topics,
            Supplier<Consumer<byte[], byte[]>> consumers,
            Function<Consumer<byte[], byte[]>, Handler> handlers,
            @Nullable History history,
            LongSupplier nanoTime) {
        this.name = name;
        this.history = history;
        this.topics = topics.stream().map(Topic::name).toList();
        this.consumers = consumers;
        this.handlers = handlers;
        this.nanoTime = nanoTime;
        this.backoff = new RestartBackoff("consumer " + name);
        this.thread = Thread.ofPlatform().daemon().name(name).start(this::run);
    }

    /** Waits up to 10 seconds for the handler to finish, then interrupts it. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            if (wakeable != null) {
                wakeable.wakeup();
            }
        }
        backoff.close();
        try {
            if (!thread.join(STOP_TIMEOUT)) {
                LOG.warn("consumer {} did not stop within the shutdown timeout", name);
                thread.interrupt();
            }
        } catch (InterruptedException e) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        while (!closed) {
            try (Session session = new Session()) {
                session.run();
            } catch (IOException | InterruptedException | RuntimeException e) {
                if (!closed) {
                    backoff.backoff(e);
                }
            }
        }
    }

    /** Sets the consumer that {@link #close} wakes. Returns false if the loop is closed. */
    private synchronized boolean setWakeable(@Nullable Consumer<?, ?> consumer) {
        wakeable = consumer;
        return !closed;
    }

    /** The lifetime of one consumer. */
    private final class Session implements ConsumerRebalanceListener, AutoCloseable {
        private final Consumer<byte[], byte[]> consumer = consumers.get();
        private Handler handler = _ -> {};
        private long memberNs = nanoTime.getAsLong();
        private List<Metric> heartbeats = List.of();
        private long heartbeatCount;

        void run() throws IOException, InterruptedException {
            if (!setWakeable(consumer)) {
                return;
            }
            handler = handlers.apply(consumer);
            if (!topics.isEmpty()) {
                consumer.subscribe(topics, this);
            }
            while (setWakeable(consumer)) {
                ConsumerRecords<byte[], byte[]> records = nextBatch();
                if (!setWakeable(null)) {
                    return;
                }
                if (isJoinOverdue()) {
                    LOG.warn(
                            "consumer {} could not join its group for {} s; reconnecting",
                            name,
                            JOIN_TIMEOUT.toSeconds());
                    return;
                }
                handler.onRecords(records);
            }
        }

        private ConsumerRecords<byte[], byte[]> nextBatch() {
            if (history == null) {
                return consumer.poll(handler.pollTimeout());
            }
            var fallback =
                    new ArchiveFallback(
                            consumer, history.archive(), "consumer " + name, "earliest");
            try {
                return consumer.poll(handler.pollTimeout());
            } catch (OffsetOutOfRangeException e) {
                return fallback.recover(e);
            } catch (NoOffsetForPartitionException e) {
                Map<TopicPartition, Long> starts =
                        history.start() == Start.ARCHIVE
                                ? fallback.beginningOffsets(e.partitions())
                                : consumer.beginningOffsets(e.partitions());
                // A topic that never expires is read from 0, so that a missing archive is reported.
                starts.forEach((partition, start) ->
                        consumer.seek(partition, expires(partition) ? start : 0));
                return ConsumerRecords.empty();
            }
        }

        private static boolean expires(TopicPartition partition) {
            return ArchivedTopics.find(partition.topic()).map(ArchivedTopics::expires).orElse(true);
        }

        /** A member without partitions differs from a joining one only by its heartbeats. */
        private boolean isJoinOverdue() {
            long nowNs = nanoTime.getAsLong();
            if (!consumer.assignment().isEmpty() || heartbeatCompleted()) {
                memberNs = nowNs;
            }
            return nowNs - memberNs > JOIN_TIMEOUT.toNanos();
        }

        /** Returns whether the coordinator responded to a heartbeat since the last call. */
        private boolean heartbeatCompleted() {
            long before = heartbeatCount;
            if (heartbeats.isEmpty()) {
                heartbeats =
                        List.copyOf(
                                consumer.metrics().values().stream()
                                        .filter(metric ->
                                                metric.metricName()
                                                        .name()
                                                        .equals("heartbeat-total"))
                                        .toList());
            }
            heartbeatCount =
                    heartbeats.stream()
                            .mapToLong(metric -> ((Number) metric.metricValue()).longValue())
                            .sum();
            return heartbeatCount != before;
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            memberNs = nanoTime.getAsLong();
            handler.onAssigned();
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            handler.onRevoked();
        }

        @Override
        public void close() {
            var _ = setWakeable(null);
            try {
                handler.onRevoked();
            } finally {
                consumer.close(
                        CloseOptions.timeout(
                                topics.isEmpty() ? LogReader.CLOSE_TIMEOUT : LEAVE_TIMEOUT));
            }
        }
    }
}
