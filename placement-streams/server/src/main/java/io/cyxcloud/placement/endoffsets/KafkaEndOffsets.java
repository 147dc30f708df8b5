package io.cyxcloud.placement.endoffsets;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.placement.endoffsets.BrokerEndOffsetFetcher.Role;
import io.cyxcloud.placement.query.EndOffsetSource;
import io.cyxcloud.placement.query.LocalBrokers;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Fetches end offsets from partition leaders. Each broker has its own fetcher, so an unresponsive
 * broker delays only its own partitions. Thread-safe.
 *
 * <p>A background thread looks up the leaders of new partitions and of those whose leader failed.
 * It also refreshes all leaders every second, because a deposed leader may still respond, and to
 * detect whether any broker is reachable.
 *
 * <p>Other replicas confirm the leader for every end offset; see {@link PartitionRoute}.
 *
 * <p>Reading uncommitted end offsets is correct here, because the command topics are not
 * transactional.
 */
public final class KafkaEndOffsets implements EndOffsetSource {
    private static final Duration METADATA_TIMEOUT = Duration.ofSeconds(3);

    /** The maximum age of leader metadata. Each refresh also serves as a broker liveness check. */
    private static final int METADATA_REFRESH_MS = 1_000;

    private static final Duration STOP_MAX = Duration.ofSeconds(5);

    private final KafkaAccess kafka;
    private final LocalBrokers local;
    private final AdminClientConfig security;
    private final Consumer<byte[], byte[]> lookup;
    private final EndOffsetRequestQueue unrouted = new EndOffsetRequestQueue();
    private final Map<TopicPartition, PartitionRoute> routes = new ConcurrentHashMap<>();
    private final ConcurrentMap<TopicPartition, Integer> epochs = new ConcurrentHashMap<>();
    private final Map<Integer, BrokerEndOffsetFetcher> brokers = new ConcurrentHashMap<>();
    private final Map<Integer, BrokerEndOffsetFetcher> witnesses = new ConcurrentHashMap<>();
    private final BackgroundThread thread = new BackgroundThread("log-leaders");
    private volatile int refreshMs = METADATA_REFRESH_MS;
    private volatile String liveAddresses = "";
    private volatile long lastResponseNs = System.nanoTime();

    public KafkaEndOffsets(KafkaAccess kafka, LocalBrokers local) {
        this(
                kafka,
                local,
                kafka.reader(
                        Map.of(
                                "request.timeout.ms",
                                (int) BrokerEndOffsetFetcher.REQUEST_MAX.toMillis())));
    }

    /**
     * Creates an instance with a custom source of leader metadata.
     *
     * @param lookup the metadata source; it is closed with this instance
     */
    KafkaEndOffsets(KafkaAccess kafka, LocalBrokers local, Consumer<byte[], byte[]> lookup) {
        this.security = new AdminClientConfig(kafka.with(Map.of()));
        this.kafka = kafka;
        this.local = local;
        this.lookup = lookup;
        thread.start(this::run);
    }

    /** Refreshes the leaders less often, for a caller that asks rarely. Returns this instance. */
    public KafkaEndOffsets withSlowRefresh() {
        refreshMs = KafkaAccess.METADATA_AGE_MS;
        return this;
    }

    @Override
    public CompletableFuture<Long> endOffset(Topic<?> topic, int partition) {
        return endOffset(new TopicPartition(topic.name(), partition));
    }

    private CompletableFuture<Long> endOffset(TopicPartition partition) {
        PartitionRoute route = routes.get(partition);
        if (route == null) {
            return unrouted.add(partition).thenCompose(_ -> endOffset(partition));
        }
        int epoch = epoch(partition);
        OptionalLong known = local.endOffset(route.leader().broker().id(), partition, epoch);
        CompletableFuture<Long> end =
                known.isPresent()
                        ? CompletableFuture.completedFuture(known.getAsLong())
                        : fetch(route);
        CompletableFuture<Boolean> confirmed = route.confirm(local, epoch);
        return end.thenCompose(_ -> confirmed)
                .thenCompose(isConfirmed -> {
                    if (epoch != epoch(partition)) {
                        // The offset and the confirmations may be of different leaders.
                        return endOffset(partition);
                    }
                    if (!isConfirmed) {
                        routes.remove(partition, route);
                        throw new IllegalStateException(
                                "too few replicas of " + partition + " confirm its leader");
                    }
                    return end;
                });
    }

    private int epoch(TopicPartition partition) {
        return epochs.getOrDefault(partition, BrokerEndOffsetFetcher.NO_EPOCH);
    }

    /**
     * Returns settings for a new client that name only the unfenced brokers, if they are known.
     * With the configured list, it might first wait for a lost broker. The leaders are not enough:
     * one broker may lead every partition, and stays the leader until a quorum replaces it.
     */
    public KafkaAccess liveBrokers() {
        String addresses = liveAddresses;
        return addresses.isEmpty() ? kafka : new KafkaAccess(addresses, kafka.properties());
    }

    /** Returns the time since any broker last responded. */
    public Duration timeSinceLastResponse() {
        return Duration.ofNanos(Math.max(0, System.nanoTime() - lastResponseNs));
    }

    @Override
    public void close() {
        unrouted.close();
        lookup.wakeup();
        thread.stop(STOP_MAX);
        brokers.values().forEach(BrokerEndOffsetFetcher::close);
        witnesses.values().forEach(BrokerEndOffsetFetcher::close);
    }

    private CompletableFuture<Long> fetch(PartitionRoute route) {
        return route.leader()
                .end(route.partition())
                .whenComplete((_, failure) -> {
                    if (failure == null) {
                        lastResponseNs = System.nanoTime();
                    } else {
                        routes.remove(route.partition(), route);
                    }
                });
    }

    private void run() {
        try (lookup) {
            while (!unrouted.isClosed()) {
                var batch = unrouted.takeBatch(refreshMs);
                route(batch);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Refreshes the leaders and forwards each request to its partition's current leader. */
    private void route(Map<TopicPartition, CompletableFuture<Long>> batch) {
        try {
            Map<String, List<PartitionInfo>> topics = lookup.listTopics(METADATA_TIMEOUT);
            lastResponseNs = System.nanoTime();
            List<Node> replicas = replicas(topics);
            liveAddresses = liveAddresses(replicas);
            // Probe even without a waiting reader, to learn a new leader's epoch before the old
            // leader returns.
            for (TopicPartition known : epochs.keySet()) {
                forward(find(topics, known), known, new CompletableFuture<>());
            }
            batch.forEach(
                    (partition, result) -> forward(find(topics, partition), partition, result));
            closeFetchersExcept(replicas);
        } catch (RuntimeException | Error e) {
            liveAddresses = "";
            // Keep the thread alive, because its death would go unnoticed.
            batch.values().forEach(result -> result.completeExceptionally(e));
        }
    }

    private void forward(
            @Nullable PartitionInfo info,
            TopicPartition partition,
            CompletableFuture<Long> result) {
        if (info == null || info.leader() == null || info.leader().isEmpty()) {
            result.completeExceptionally(new IllegalStateException(partition + " has no leader"));
            return;
        }
        PartitionRoute route = routeOf(info, partition);
        routes.put(partition, route);
        var _ =
                fetch(route)
                        .whenComplete((end, failure) -> {
                            if (failure == null) {
                                result.complete(end);
                            } else {
                                result.completeExceptionally(failure);
                            }
                        });
    }

    private PartitionRoute routeOf(PartitionInfo info, TopicPartition partition) {
        int confirmationCount = (info.replicas().length - 1) / 2;
        List<BrokerEndOffsetFetcher> others =
                confirmationCount == 0
                        ? List.of()
                        : Stream.of(info.replicas())
                                .filter(replica ->
                                        !replica.isEmpty() && replica.id() != info.leader().id())
                                .map(replica -> fetcherFor(replica, Role.WITNESS))
                                .toList();
        return new PartitionRoute(
                partition, fetcherFor(info.leader(), Role.LEADER), others, confirmationCount);
    }

    /** Returns the broker's fetcher, replacing it if the broker's address has changed. */
    private BrokerEndOffsetFetcher fetcherFor(Node broker, Role role) {
        Map<Integer, BrokerEndOffsetFetcher> fetchers = role == Role.LEADER ? brokers : witnesses;
        BrokerEndOffsetFetcher known = fetchers.get(broker.id());
        if (known != null && known.broker().equals(broker)) {
            return known;
        }
        BrokerEndOffsetFetcher fetcher =
                new BrokerEndOffsetFetcher(
                        broker,
                        role,
                        InetAddress::getAllByName,
                        ClientUtils.createChannelBuilder(security, Time.SYSTEM, new LogContext()),
                        epochs);
        fetchers.put(broker.id(), fetcher);
        if (known != null) {
            known.close();
        }
        return fetcher;
    }

    /** Stops the threads of the brokers that have left the log. */
    private void closeFetchersExcept(List<Node> replicas) {
        for (Map<Integer, BrokerEndOffsetFetcher> fetchers : List.of(brokers, witnesses)) {
            fetchers.forEach((id, fetcher) -> {
                if (replicas.stream().noneMatch(replica -> replica.id() == id)) {
                    fetchers.remove(id);
                    fetcher.close();
                }
            });
        }
    }

    private static List<Node> replicas(Map<String, List<PartitionInfo>> topics) {
        return topics.values().stream()
                .flatMap(List::stream)
                .flatMap(info -> Stream.of(info.replicas()))
                .distinct()
                .toList();
    }

    private static String liveAddresses(List<Node> replicas) {
        return replicas.stream()
                .filter(broker -> !broker.isEmpty()) // a fenced broker has no address
                .map(broker -> Utils.formatAddress(broker.host(), broker.port()))
                .collect(Collectors.joining(","));
    }

    private static @Nullable PartitionInfo find(
            Map<String, List<PartitionInfo>> topics, TopicPartition partition) {
        return topics.getOrDefault(partition.topic(), List.of()).stream()
                .filter(info -> info.partition() == partition.partition())
                .findFirst()
                .orElse(null);
    }
}
