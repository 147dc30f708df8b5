package io.cyxcloud.events.log;

import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;

/** The clients of Kafka Streams, but for an admin client that forgets lost leaders. Thread-safe. */
public class StreamsClients extends DefaultKafkaClientSupplier {
    /** A thread that stands still for one has been fenced already, if it had anything to do. */
    private static final int TRANSACTIONS_PER_REBALANCE_MAX = 3;

    /**
     * Properties that say how long a stream thread may stand still, in a transaction and in a
     * rebalance. The second is also how long a thread that joins waits for a coordinator that has
     * fallen silent, without a heartbeat and with its stores locked: five minutes by default.
     */
    public static Map<String, Integer> patience(int transactionMs) {
        return Map.of(
                StreamsConfig.producerPrefix(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG),
                transactionMs,
                StreamsConfig.mainConsumerPrefix(ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG),
                TRANSACTIONS_PER_REBALANCE_MAX * transactionMs);
    }

    @Override
    public Admin getAdmin(Map<String, Object> config) {
        return new ForgetfulAdmin(config);
    }
}
