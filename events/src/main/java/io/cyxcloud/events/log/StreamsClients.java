package io.cyxcloud.events.log;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.internals.AbstractCoordinator;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.TaskMigratedException;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;

/**
 * Supplies the default Kafka Streams clients, except for an admin client that recovers quickly from
 * a lost leader, and {@link StreamProducer}. Thread-safe.
 */
public class StreamsClients extends DefaultKafkaClientSupplier {
    /**
     * The rebalance timeout, in transaction timeouts. A busy thread is fenced after stalling for
     * just one.
     */
    private static final int TRANSACTIONS_PER_REBALANCE_MAX = 3;

    private static final Duration EVICTION_PERIOD = Duration.ofMillis(500);

    /**
     * The admin client of Kafka 4.2.2 checks its request timeout only when other work wakes it. A
     * silent broker would otherwise delay a rebalance by a minute.
     */
    private static final int ADMIN_METADATA_AGE_MS = 5_000;

    private final Set<Consumer<?, ?>> members =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    private final Set<String> transactionalIds = ConcurrentHashMap.newKeySet();
    private volatile Map<String, Object> adminConfig = Map.of();
    private volatile boolean isAbandoned;

    /**
     * Returns properties that limit how long a stream thread may stall in a transaction and in a
     * rebalance. The rebalance limit, five minutes by default, is also how long a joining thread
     * waits for an unresponsive coordinator, without heartbeats and with its stores locked.
     */
    public static Map<String, Integer> stallTimeouts(int transactionMs) {
        return Map.of(
                StreamsConfig.producerPrefix(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG),
                transactionMs,
                StreamsConfig.mainConsumerPrefix(ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG),
                TRANSACTIONS_PER_REBALANCE_MAX * transactionMs);
    }

    @Override
    public Admin getAdmin(Map<String, Object> config) {
        adminConfig = config;
        Map<String, Object> all = new HashMap<>(config);
        all.putIfAbsent("metadata.max.age.ms", ADMIN_METADATA_AGE_MS);
        return new RetryingOffsetsAdmin(all);
    }

    @Override
    public Consumer<byte[], byte[]> getConsumer(Map<String, Object> config) {
        return member(super.getConsumer(config));
    }

    @Override
    public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
        addProducer(config);
        return new StreamProducer(config);
    }

    /**
     * Reports every timeout of a transaction as fencing. Kafka Streams then discards the
     * transaction's work, opens a new producer and rejoins the group, which decides who continues.
     */
    protected static class StreamProducer extends KafkaProducer<byte[], byte[]> {
        private final long flushMsMax;

        protected StreamProducer(Map<String, Object> config) {
            super(config, new ByteArraySerializer(), new ByteArraySerializer());
            Object transactionMs =
                    config.getOrDefault(
                            ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, Integer.MAX_VALUE);
            flushMsMax = TRANSACTIONS_PER_REBALANCE_MAX * Long.parseLong(transactionMs.toString());
        }

        /** Ends at the rebalance timeout. Kafka Streams disables the delivery timeout. */
        @Override
        public void flush() {
            var timer =
                    new CompletableFuture<Boolean>().orTimeout(flushMsMax, TimeUnit.MILLISECONDS);
            // exceptionallyAsync would start a thread after every flush, even a timely one.
            CompletableFuture<Boolean> isClosed = timer.exceptionallyCompose(_ -> closeAsync());
            try {
                super.flush();
            } finally {
                timer.complete(false);
            }
            if (isClosed.join()) {
                throw new TaskMigratedException(
                        "the log acknowledged no flush within " + flushMsMax + " ms");
            }
        }

        private CompletableFuture<Boolean> closeAsync() {
            return CompletableFuture.supplyAsync(
                    () -> {
                        close(Duration.ZERO);
                        return true;
                    },
                    Thread.ofPlatform().daemon().name("flush-timeout")::start);
        }

        /** The error of Kafka 4.2.2 for a timeout just before the commit would end the thread. */
        @Override
        public void commitTransaction() {
            try {
                super.commitTransaction();
            } catch (InvalidTxnStateException e) {
                throw new ProducerFencedException("the broker has aborted the transaction: " + e);
            }
        }
    }

    /** Registers the producer of a stream thread for {@link #abandon}. */
    protected final void addProducer(Map<String, Object> config) {
        transactionalIds.add(String.valueOf(config.get(ProducerConfig.TRANSACTIONAL_ID_CONFIG)));
    }

    /** Registers the consumer of a stream thread for {@link #abandon}, and returns it. */
    protected final Consumer<byte[], byte[]> member(Consumer<byte[], byte[]> consumer) {
        members.add(consumer);
        return consumer;
    }

    /**
     * Begins to stop an application whose disk or network hangs, takes its threads out of the group
     * and aborts their transactions. A successor would otherwise wait for both to time out. Does
     * not block.
     */
    public final void abandon(KafkaStreams streams) {
        isAbandoned = true;
        Thread closing = Thread.ofPlatform().daemon().name("streams-close").start(streams::close);
        Thread.ofPlatform().daemon().name("streams-evict").start(() -> evictUntilDone(closing));
    }

    private void evictUntilDone(Thread closing) {
        try (Admin admin = Admin.create(adminConfig)) {
            var _ = admin.fenceProducers(List.copyOf(transactionalIds));
            // Repeated, because a thread may join once more before it hangs.
            do {
                List.copyOf(members).forEach(StreamsClients::evict);
            } while (!closing.join(EVICTION_PERIOD));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public final boolean isAbandoned() {
        return isAbandoned;
    }

    /**
     * Does what the heartbeat thread does after the poll timeout. No public method is safe on
     * another thread.
     */
    static void evict(Consumer<?, ?> consumer) {
        Object delegate = KafkaFields.read(KafkaConsumer.class, "delegate", consumer);
        var coordinator =
                (AbstractCoordinator)
                        KafkaFields.read(delegate.getClass(), "coordinator", delegate);
        var _ =
                coordinator.maybeLeaveGroup(
                        GroupMembershipOperation.LEAVE_GROUP, "it was abandoned");
    }
}
