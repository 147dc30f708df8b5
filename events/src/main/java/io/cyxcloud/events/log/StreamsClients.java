package io.cyxcloud.events.log;

import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;

/**
 * Supplies the default Kafka Streams clients, except for an admin client that recovers quickly from
 * a lost leader. Thread-safe.
 */
public class StreamsClients extends DefaultKafkaClientSupplier {
    /**
     * The rebalance timeout, in transaction timeouts. A busy thread is fenced after stalling for
     * just one.
     */
    private static final int TRANSACTIONS_PER_REBALANCE_MAX = 3;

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
        return new RetryingOffsetsAdmin(config);
    }
}
