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
 * Fetches end offsets from partition leaders. Each broker has its own fetcher, so an unresponsive broker delays only its own partitions. Thread-safe.
 * 
 * <p>A background thread looks up the leaders of new partitions and of those whose leader failed. It also refreshes all leaders every second, because a deposed leader may still respond, and to detect whether any broker is reachable.
 * 
 * <p>Reading uncommitted end offsets is correct here, because the command topics are not transactional.
 */
public final class KafkaLogEnds implements LogEnds {
    private static final Duration LOOK_MAX = Duration.ofSeconds(3);

    /**
 * The maximum age of leader metadata. Each refresh also serves as a broker liveness check.
 */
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
 * Creates an instance with a custom source of leader metadata.
 * @param lookup the metadata source; it is closed with this instance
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

    /**
 * Returns the time since any broker last responded.
 */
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

    /**
 * Refreshes the leaders and forwards each request to its partition's current leader.
 */
    private void place(Map<TopicPartition, CompletableFuture<Long>> batch) {
        try {
            Map<String, List<PartitionInfo>> topics = lookup.listTopics(LOOK_MAX);
            heardNs = System.nanoTime();
            // Probe even without a waiting reader, to learn a new leader's epoch before the old leader returns.
            for (TopicPartition known : epochs.keySet()) {
                pass(leader(topics, known), known, new CompletableFuture<>());
            }
            batch.forEach((partition, asked) -> pass(leader(topics, partition), partition, asked));
        } catch (RuntimeException | Error e) { // Keep the thread alive, because its death would go unnoticed.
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

    /**
 * Returns the broker's fetcher, replacing it if the broker's address has changed.
 */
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
