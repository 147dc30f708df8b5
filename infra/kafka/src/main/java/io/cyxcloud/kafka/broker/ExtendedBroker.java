package io.cyxcloud.kafka.broker;

import io.cyxcloud.events.log.KafkaFields;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import kafka.server.KafkaRaftServer;
import kafka.server.ReplicaManager;
import kafka.server.SharedServer;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.jspecify.annotations.Nullable;
import scala.Option;

/** Kafka's broker with {@link JournaledReplicas} as its replica manager. Thread-safe. */
final class ExtendedBroker extends kafka.server.BrokerServer {
    private final Supplier<@Nullable Journal> journal;
    private volatile @Nullable ReplicaManager replacement;

    ExtendedBroker(SharedServer shared, Supplier<@Nullable Journal> journal) {
        super(shared);
        this.journal = journal;
    }

    /** Replaces the broker of a server that has not started. It gets no journal. */
    static void install(KafkaRaftServer server) {
        // This gauge would keep reporting the replaced broker.
        KafkaYammerMetrics.defaultRegistry()
                .removeMetric(
                        KafkaYammerMetrics.getMetricName(
                                "kafka.server", "KafkaServer", "BrokerState"));
        var shared = (SharedServer) KafkaFields.read(KafkaRaftServer.class, "sharedServer", server);
        var broker = Option.apply(new ExtendedBroker(shared, () -> null));
        KafkaFields.write(KafkaRaftServer.class, "broker", server, broker);
    }

    @Override
    public String loggerName() {
        return kafka.server.BrokerServer.class.getName();
    }

    /**
     * Kafka 4.2.2 stops a coordinator's threads only if it has become active. After a failed start,
     * they would keep the whole broker in memory.
     */
    @Override
    public void shutdown(Duration timeout) {
        for (Object one : Arrays.asList(groupCoordinator(), shareCoordinator())) {
            if (one != null && !isShutdown()) {
                ((AtomicBoolean) KafkaFields.read(one.getClass(), "isActive", one)).set(true);
            }
        }
        super.shutdown(timeout);
    }

    /** The first call that finds a manager comes from the starting thread. */
    @Override
    public ReplicaManager replicaManager() {
        ReplicaManager created = super.replicaManager();
        if (replacement == null && created != null) {
            replacement = new JournaledReplicas(this, created, journal.get());
        }
        return replacement != null ? replacement : super.replicaManager();
    }
}
