package io.cyxcloud.runtime.metrics;

import io.cyxcloud.events.log.SkippedOffsets;
import java.lang.management.ManagementFactory;
import java.util.function.DoubleBinaryOperator;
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
        sum(group, Metric.KAFKA_PRODUCER_RECORDS_RATE, PRODUCERS, "record-send-rate");
        sum(group, Metric.KAFKA_PRODUCER_ERRORS_RATE, PRODUCERS, "record-error-rate");
        slowest(group, Metric.KAFKA_PRODUCER_LATENCY_SECONDS, PRODUCERS, "request-latency-avg");
        slowest(group, Metric.KAFKA_PRODUCER_QUEUE_SECONDS, PRODUCERS, "record-queue-time-avg");
        sum(group, Metric.KAFKA_CONSUMER_RECORDS_RATE, FETCHERS, "records-consumed-rate");
        group.gauge(
                Metric.KAFKA_CONSUMER_LAG_RECORDS,
                () -> read(FETCHERS, "records-lag-max", Math::max));
        group.functionCounter(Metric.KAFKA_CONSUMER_SKIPPED_OFFSETS, SkippedOffsets::count);
        slowest(group, Metric.KAFKA_STREAMS_PROCESS_SECONDS, STREAM_THREADS, "process-latency-avg");
        slowest(group, Metric.KAFKA_STREAMS_COMMIT_SECONDS, STREAM_THREADS, "commit-latency-avg");
        sum(group, Metric.KAFKA_STREAMS_THREADS_FAILED, STREAMS, "failed-stream-threads");
    }

    private static void sum(MeterGroup group, Metric metric, String beans, String attribute) {
        group.gauge(metric, () -> read(beans, attribute, Double::sum));
    }

    /** Registers the maximum of a millisecond attribute, converted to seconds. */
    private static void slowest(MeterGroup group, Metric metric, String beans, String attribute) {
        group.gauge(metric, () -> read(beans, attribute, Math::max) / 1_000);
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
