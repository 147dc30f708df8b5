package io.cyxcloud.placement.endoffsets;

import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.placement.protocol.WakeupBatch;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.HostResolver;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.jspecify.annotations.Nullable;

/**
 * Fetches end offsets from one broker on a dedicated thread, with one request in flight and a rate
 * limit. Failed requests are not retried; the caller looks up the leader again. The addresses of
 * the broker's host name are tried in turn. Thread-safe.
 */
final class BrokerEndOffsetFetcher implements AutoCloseable {
    /** Well below the broker session timeout, so that a request does not outlast a failover. */
    static final Duration REQUEST_MAX = Duration.ofMillis(1_500);

    private static final Duration STOP_MAX = Duration.ofSeconds(5);
    private static final long IDLE_MS = 60_000;
    static final int NO_EPOCH = -1;

    /** The ListOffsets version, supported since Kafka 3.0. */
    private static final short VERSION = 7;

    /**
     * The minimum interval between requests. Reads that arrive in between share the next request. A
     * request costs the broker 0.1 ms of CPU, as much as several reads.
     */
    private static final long REQUEST_INTERVAL_NS = 150_000;

    /**
     * The number of rows that this thread reads itself after a response. So few reads are cheaper
     * than waking another thread.
     */
    private static final int INLINE_READS_MAX = 8;

    /**
     * The reconnect backoff after a connection that never got a response, as in Kafka's clients.
     */
    static final Duration RECONNECT_AFTER = Duration.ofMillis(50);

    /** The part that the broker plays for the requested partitions. */
    enum Role {
        /** It reports end offsets. */
        LEADER,
        /**
         * It confirms that it knows no newer leader epoch. It is asked for the next epoch, and must
         * call that unknown: for the current one, a follower responds like a broker without a
         * replica. Its results are always 0.
         */
        WITNESS
    }

    private final Node broker;
    private final Role role;
    private final HostResolver resolver;
    private final ChannelBuilder security;
    private final ConcurrentMap<TopicPartition, Integer> epochs;
    private final EndOffsetRequestQueue waiting = new EndOffsetRequestQueue();
    private final BackgroundThread thread;

    // Accessed only by the fetcher thread.
    private @Nullable BrokerConnection connection;
    // Whether the latest connection has received a response.
    private boolean connectionResponded = true;
    private int addressIndex;

    /**
     * Starts the fetcher thread.
     *
     * @param security builds the channels; it is closed with this fetcher
     * @param epochs the highest leader epoch that any broker has reported for each partition
     */
    BrokerEndOffsetFetcher(
            Node broker,
            Role role,
            HostResolver resolver,
            ChannelBuilder security,
            ConcurrentMap<TopicPartition, Integer> epochs) {
        this.broker = broker;
        this.role = role;
        this.resolver = resolver;
        this.security = security;
        this.epochs = epochs;
        this.thread = new BackgroundThread("log-ends-" + broker.id());
        thread.start(this::run);
    }

    Node broker() {
        return broker;
    }

    CompletableFuture<Long> end(TopicPartition partition) {
        return waiting.add(partition);
    }

    @Override
    public void close() {
        waiting.close();
        thread.stop(STOP_MAX);
    }

    private void run() {
        try (security) {
            while (!waiting.isClosed()) {
                var batch = waiting.takeBatch(IDLE_MS);
                long startNs = System.nanoTime();
                if (!batch.isEmpty()) {
                    fetch(batch);
                }
                if (connectionResponded) {
                    LockSupport.parkNanos(startNs + REQUEST_INTERVAL_NS - System.nanoTime());
                } else {
                    addressIndex++;
                    Thread.sleep(RECONNECT_AFTER);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            disconnect();
        }
    }

    private void fetch(Map<TopicPartition, CompletableFuture<Long>> batch) {
        try {
            var offsets = exchange(batch.keySet());
            WakeupBatch.run(
                    INLINE_READS_MAX,
                    () ->
                            batch.forEach((partition, result) ->
                                    completeResult(partition, offsets.get(partition), result)));
        } catch (IOException | RuntimeException | Error e) {
            // Keep the thread alive, because its death would go unnoticed.
            disconnect();
            IOException failure = new IOException("broker " + broker + ": " + e, e);
            batch.values().forEach(result -> result.completeExceptionally(failure));
        }
    }

    private Map<TopicPartition, ListOffsetsPartitionResponse> exchange(
            Set<TopicPartition> partitions) throws IOException {
        long deadlineNs = System.nanoTime() + REQUEST_MAX.toNanos();
        if (connection == null) {
            connectionResponded = false;
            InetAddress[] addresses = resolver.resolve(broker.host());
            InetAddress address = addresses[Math.floorMod(addressIndex, addresses.length)];
            connection = BrokerConnection.open(broker, address, security, deadlineNs);
        }
        var response = (ListOffsetsResponse) connection.exchange(request(partitions), deadlineNs);
        connectionResponded = true;
        Map<TopicPartition, ListOffsetsPartitionResponse> offsets = new HashMap<>();
        for (var topic : response.topics()) {
            for (var entry : topic.partitions()) {
                offsets.put(new TopicPartition(topic.name(), entry.partitionIndex()), entry);
            }
        }
        return offsets;
    }

    private ListOffsetsRequest request(Set<TopicPartition> partitions) {
        Map<TopicPartition, ListOffsetsPartition> latest = new HashMap<>();
        for (TopicPartition entry : partitions) {
            latest.put(
                    entry,
                    new ListOffsetsPartition()
                            .setPartitionIndex(entry.partition())
                            .setCurrentLeaderEpoch(
                                    role == Role.WITNESS
                                            ? epochs.getOrDefault(entry, NO_EPOCH) + 1
                                            : NO_EPOCH)
                            .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP));
        }
        return ListOffsetsRequest.Builder.forConsumer(false, IsolationLevel.READ_UNCOMMITTED)
                .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(latest))
                .build(VERSION);
    }

    private void completeResult(
            TopicPartition partition,
            @Nullable ListOffsetsPartitionResponse offsets,
            CompletableFuture<Long> result) {
        if (role == Role.WITNESS) {
            if (offsets != null && offsets.errorCode() == Errors.UNKNOWN_LEADER_EPOCH.code()) {
                result.complete(0L);
            } else {
                result.completeExceptionally(
                        new IllegalStateException(
                                broker + " does not confirm the leader of " + partition));
            }
        } else if (offsets != null && offsets.errorCode() != Errors.NONE.code()) {
            result.completeExceptionally(Errors.forCode(offsets.errorCode()).exception());
        } else if (offsets == null || offsets.offset() < 0) {
            result.completeExceptionally(
                    new IllegalStateException("no end offset for " + partition));
        } else if (offsets.leaderEpoch()
                < epochs.merge(partition, offsets.leaderEpoch(), Math::max)) {
            result.completeExceptionally(
                    new IllegalStateException(broker + " no longer leads " + partition));
        } else {
            result.complete(offsets.offset());
        }
    }

    private void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
