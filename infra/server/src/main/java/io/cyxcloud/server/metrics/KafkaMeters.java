package io.cyxcloud.server.metrics;

import io.micrometer.core.instrument.Tags;

import java.lang.management.ManagementFactory;
import java.util.function.DoubleBinaryOperator;
import java.util.function.Supplier;

import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * Exports the Kafka client metrics that show whether the log keeps up, aggregated over all clients
 * in this process. Values come from the platform MBean server. Rates are used because a total would
 * drop when a client closes.
 */
final class KafkaMeters {
    private static final String PRODUCERS = "kafka.producer:type=producer-metrics,client-id=*";
    private static final String FETCHERS =
            "kafka.consumer:type=consumer-fetch-manager-metrics,client-id=*";
    private static final String STREAM_THREADS = "kafka.streams:type=stream-thread-metrics,*";
    private static final String STREAMS = "kafka.streams:type=stream-metrics,*";

    private KafkaMeters() {}

    static void bind(MeterGroup group) {
        sum(
                group,
                "producer.records.rate",
                "Records sent per second by all producers",
                PRODUCERS,
                "record-send-rate");
        sum(
                group,
                "producer.errors.rate",
                "Record sends that failed, per second",
                PRODUCERS,
                "record-error-rate");
        slowest(
                group,
                "producer.latency.seconds",
                "Mean broker acknowledgement latency of the slowest producer",
                PRODUCERS,
                "request-latency-avg");
        slowest(
                group,
                "producer.queue.seconds",
                "Mean time that records wait in the send buffer of the slowest producer",
                PRODUCERS,
                "record-queue-time-avg");
        sum(
                group,
                "consumer.records.rate",
                "Records consumed per second by all consumers",
                FETCHERS,
                "records-consumed-rate");
        gauge(
                group,
                "consumer.lag.records",
                "Largest consumer lag on any partition, in records",
                () -> read(FETCHERS, "records-lag-max", Math::max));
        slowest(
                group,
                "streams.process.seconds",
                "Mean record processing time of the slowest stream thread",
                STREAM_THREADS,
                "process-latency-avg");
        slowest(
                group,
                "streams.commit.seconds",
                "Mean commit time of the slowest stream thread",
                STREAM_THREADS,
                "commit-latency-avg");
        sum(
                group,
                "streams.threads.failed",
                "Stream threads that have failed since startup",
                STREAMS,
                "failed-stream-threads");
    }

    private static void sum(
            MeterGroup group, String name, String description, String beans, String attribute) {
        gauge(group, name, description, () -> read(beans, attribute, Double::sum));
    }

    /** Registers the maximum of a millisecond attribute, converted to seconds. */
    private static void slowest(
            MeterGroup group, String name, String description, String beans, String attribute) {
        gauge(group, name, description, () -> read(beans, attribute, Math::max) / 1_000);
    }

    private static void gauge(
            MeterGroup group, String name, String description, Supplier<Number> value) {
        group.gauge("cyxcloud.kafka." + name, description, Tags.empty(), value);
    }

    /** Aggregates an attribute over all matching clients. Clients without a value count as 0. */
    private static double read(String beans, String attribute, DoubleBinaryOperator combiner) {
        MBeanServer server = ManagementFactory.getPlatformMBeanServer();
        double all = 0;
        try {
            for (ObjectName client : server.queryNames(new ObjectName(beans), null)) {
                all = combiner.applyAsDouble(all, value(server, client, attribute));
            }
            return all;
        } catch (JMException e) {
            throw new IllegalStateException(beans, e);
        }
    }

    private static double value(MBeanServer server, ObjectName client, String attribute) {
        try {
            return server.getAttribute(client, attribute) instanceof Number number
                            && Double.isFinite(number.doubleValue())
                    ? number.doubleValue()
                    : 0;
        } catch (JMException e) { // The client has just been closed.
            return 0;
        }
    }
}
