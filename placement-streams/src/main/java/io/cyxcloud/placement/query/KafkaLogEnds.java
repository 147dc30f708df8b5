package io.cyxcloud.placement.query;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topic;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;

/**
 * Asks each partition's leader, each broker by itself: one that does not answer holds up the
 * questions to it and no others. A thread of its own looks leaders up, of partitions that are new
 * or whose leader failed; of the others each second, because one that was deposed may still answer,
 * and to know whether there is a broker at all.
 *
 * <p>Uncommitted ends are right here: the command topics have no transactions. Thread-safe.
 */
public final class KafkaLogEnds implements LogEnds {
    private static final Duration LOOK_MAX = Duration.ofSeconds(3);

    /** How old what is known of leaders may be; so often brokers give a sign of life. */
    private static final int LEADERS_KNOWN_MS = 1_000;

    private static final Duration STOP_MAX = Duration.ofSeconds(5);

    private final AdminClientConfig security;
    private final Consumer<byte[], byte[]> lookup;
    private final WaitingEnds unplaced = new WaitingEnds();
    private final Map<TopicPartition, LeaderEnds> leaders = new ConcurrentHashMap<>();
    private final ConcurrentMap<TopicPartition, Integer> epochs = new ConcurrentHashMap<>();
    private final Map<Integer, LeaderEnds> brokers = new ConcurrentHashMap<>();
    private final Thread thread;
    private volatile long heardNs = System.nanoTime();

    public KafkaLogEnds(KafkaAccess kafka) {
        this(
                kafka,
                kafka.reader(
                        Map.of("request.timeout.ms", (int) LeaderEnds.REQUEST_MAX.toMillis())));
    }

    /**
     * With another word on who leads what.
     *
     * @param lookup closed in the end
     */
    KafkaLogEnds(KafkaAccess kafka, Consumer<byte[], byte[]> lookup) {
        this.security = new AdminClientConfig(kafka.with(Map.of()));
        this.lookup = lookup;
        this.thread = Thread.ofPlatform().daemon().name("log-leaders").start(this::run);
    }

    @Override
    public CompletableFuture<Long> end(Topic<?> topic, int partition) {
        TopicPartition wanted = new TopicPartition(topic.name(), partition);
        LeaderEnds leader = leaders.get(wanted);
        return (leader == null ? unplaced.add(wanted) : ask(leader, wanted)).copy();
    }

    /** Since a broker last answered. */
    public Duration silence() {
        return Duration.ofNanos(Math.max(0, System.nanoTime() - heardNs));
    }

    @Override
    public void close() {
        unplaced.close();
        lookup.wakeup();
        try {
            thread.join(STOP_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        brokers.values().forEach(LeaderEnds::close);
    }

    private CompletableFuture<Long> ask(LeaderEnds leader, TopicPartition partition) {
        return leader.end(partition)
                .whenComplete((_, failure) -> {
                    if (failure == null) {
                        heardNs = System.nanoTime();
                    } else {
                        leaders.remove(partition, leader);
                    }
                });
    }

    private void run() {
        try (lookup) {
            while (!unplaced.isClosed()) {
                var batch = unplaced.next(LEADERS_KNOWN_MS);
                place(batch);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Passes questions on to their partitions' leaders, as these are at the moment. */
    private void place(Map<TopicPartition, CompletableFuture<Long>> batch) {
        try {
            Map<String, List<PartitionInfo>> topics = lookup.listTopics(LOOK_MAX);
            heardNs = System.nanoTime();
            // asked for nobody, so that a new leader's epoch is known before the old one is back
            for (TopicPartition known : epochs.keySet()) {
                pass(leader(topics, known), known, new CompletableFuture<>());
            }
            batch.forEach((partition, asked) -> pass(leader(topics, partition), partition, asked));
        } catch (RuntimeException | Error e) { // the thread goes on: nobody would see that it ended
            batch.values().forEach(asked -> asked.completeExceptionally(e));
        }
    }

    private void pass(
            @Nullable Node leader, TopicPartition partition, CompletableFuture<Long> asked) {
        if (leader == null) {
            asked.completeExceptionally(new IllegalStateException(partition + " has no leader"));
            return;
        }
        LeaderEnds ends = endsAt(leader);
        leaders.put(partition, ends);
        var _ =
                ask(ends, partition)
                        .whenComplete((end, failure) -> {
                            if (failure == null) {
                                asked.complete(end);
                            } else {
                                asked.completeExceptionally(failure);
                            }
                        });
    }

    /** A broker may come back at another address. */
    private LeaderEnds endsAt(Node broker) {
        LeaderEnds known = brokers.get(broker.id());
        if (known != null && known.broker().equals(broker)) {
            return known;
        }
        LeaderEnds ends =
                new LeaderEnds(
                        broker,
                        InetAddress::getAllByName,
                        ClientUtils.createChannelBuilder(security, Time.SYSTEM, new LogContext()),
                        epochs);
        brokers.put(broker.id(), ends);
        if (known != null) {
            known.close();
        }
        return ends;
    }

    private static @Nullable Node leader(
            Map<String, List<PartitionInfo>> topics, TopicPartition partition) {
        return topics.getOrDefault(partition.topic(), List.of()).stream()
                .filter(one -> one.partition() == partition.partition())
                .findFirst()
                .map(PartitionInfo::leader)
                .filter(leader -> !leader.isEmpty())
                .orElse(null);
    }
}
