package io.cyxcloud.repair.balance;

import io.cyxcloud.events.chunk.PlacementEvent.ShardMoveRequested;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.log.ConsumerLoop;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.repair.core.balance.BalanceLimits;
import io.cyxcloud.repair.core.balance.InFlightMoves;
import io.cyxcloud.repair.core.pace.BackgroundThrottle;
import io.cyxcloud.repair.reencode.Reencoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the rebalancer and the re-encoder while this process is the leader, which is the consumer
 * group member assigned the single heartbeat partition. A new leader first reads recent move orders
 * from the log. Owns its thread and consumer.
 *
 * <p>Two processes may briefly both act as leader. This exceeds a disk's rate limit by one burst
 * and is otherwise harmless, because a chunk with a pending move is skipped.
 */
public final class RebalanceLeader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RebalanceLeader.class);
    private static final String GROUP = "cyx-rebalance";
    private static final Duration BACKOFF = Duration.ofSeconds(5);

    /**
     * Short steps keep batches small: readers notice twenty moves that start together, but not two.
     */
    private static final long STEP_MS = 200;

    /**
     * The step interval while there is nothing to move, which only paces the scan for violations.
     */
    private static final long IDLE_STEP_MS = 1_000;

    private final RecordDecoder<Heartbeat> decoder = RecordDecoder.lenient(Topics.HEARTBEATS);
    private final Rebalancer rebalancer;
    private final Reencoder reencoder;
    private final KafkaAccess kafka;
    private final List<CompletableFuture<?>> appends;
    private final ConsumerLoop loop;

    private RebalanceLeader(
            Rebalancer rebalancer,
            Reencoder reencoder,
            KafkaAccess kafka,
            List<CompletableFuture<?>> appends) {
        this.appends = appends;
        this.reencoder = reencoder;
        this.kafka = kafka;
        this.rebalancer = rebalancer;
        this.loop =
                new ConsumerLoop(
                        "rebalance",
                        List.of(Topics.HEARTBEATS),
                        () -> kafka.groupConsumer(GROUP, Map.of("auto.offset.reset", "latest")),
                        Candidate::new);
    }

    /** Starts the leader election. Takes ownership of the re-encoder only. */
    public static RebalanceLeader start(
            BalanceLimits limits,
            KafkaAccess kafka,
            EventLog log,
            HeldChunks chunks,
            Supplier<ClusterMap> map,
            Supplier<BackgroundThrottle> throttle,
            Reencoder reencoder) {
        List<CompletableFuture<?>> appends = new ArrayList<>();
        Rebalancer rebalancer =
                new Rebalancer(
                        limits, chunks, map, throttle, order -> appends.add(append(log, order)));
        return new RebalanceLeader(rebalancer, reencoder, kafka, appends);
    }

    private static CompletableFuture<?> append(EventLog log, ShardMoveRequested order) {
        return log.append(Topics.PLACEMENTS, RecordKeys.ofStream(order.chunk().stream()), order);
    }

    private long stepMs() {
        return rebalancer.isIdle() ? IDLE_STEP_MS : STEP_MS;
    }

    private final class Candidate implements ConsumerLoop.Handler {
        private final Consumer<?, ?> consumer;
        private boolean isLeader;
        private long lastStepMs;

        Candidate(Consumer<?, ?> consumer) {
            this.consumer = consumer;
            rebalancer.reset();
            reencoder.reset();
        }

        @Override
        public Duration pollTimeout() {
            return Duration.ofMillis(stepMs());
        }

        /** Stays the leader after a failed step, because a later scan finds the missed moves. */
        @Override
        public void onRecords(ConsumerRecords<byte[], byte[]> records) throws InterruptedException {
            try {
                records.forEach(RebalanceLeader.this::onHeartbeat);
                long nowMs = System.currentTimeMillis();
                if (consumer.assignment().isEmpty()) {
                    rebalancer.reset();
                    reencoder.reset();
                    isLeader = false;
                } else if (!isLeader) {
                    rebalancer.takeOver(recentMoves(nowMs), nowMs);
                    isLeader = true;
                } else if (Math.abs(nowMs - lastStepMs) >= stepMs()) {
                    lastStepMs = nowMs;
                    reencoder.step();
                    rebalancer.step(nowMs);
                    awaitOrders();
                }

            } catch (RuntimeException e) {
                LOG.warn("rebalancing failed; retrying after a backoff: {}", e.toString());
                Thread.sleep(BACKOFF);
            }
        }

        /** The orders of a step share their syncs. After a failure, the log tells which exist. */
        private void awaitOrders() {
            var all = CompletableFuture.allOf(appends.toArray(CompletableFuture[]::new));
            appends.clear();
            isLeader = false;
            all.join();
            isLeader = true;
        }
    }

    /** Returns the move orders that are recent enough to still be in flight, in log order. */
    private List<ShardMoveRequested> recentMoves(long nowMs) {
        List<ShardMoveRequested> orders = new ArrayList<>();
        EventFeed feed =
                new EventFeed(kafka, Map.of(Topics.PLACEMENTS, nowMs - InFlightMoves.TIMEOUT_MS));
        try {
            feed.drain(entry -> {
                try {
                    if (entry.value() instanceof ShardMoveRequested order) {
                        orders.add(order);
                    }
                } catch (UnreadableRecordException e) {
                    LOG.debug("skipping unreadable placement event", e);
                }
            });
        } finally {
            feed.closeIdle();
        }
        return orders;
    }

    private void onHeartbeat(ConsumerRecord<byte[], byte[]> record) {
        try {
            decoder.read(record)
                    .ifPresent(heartbeat -> {
                        rebalancer.onHeartbeat(heartbeat, System.currentTimeMillis());
                        reencoder.onHeartbeat(heartbeat);
                    });
        } catch (UnreadableRecordException e) {
            LOG.debug("skipping unreadable heartbeat", e);
        }
    }

    @Override
    public void close() {
        loop.close();
        reencoder.close();
    }
}
