package io.cyxcloud.kafka.broker;

import java.util.List;
import java.util.Map;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/**
 * Makes the broker use uniform, array-based histograms for its frequent requests. Kafka's default
 * biased histograms use skip lists whose nodes live for a minute and dominate garbage collection
 * copying. As a result, the JMX percentiles for these requests cover the time since startup.
 */
final class RequestHistograms {
    private static final List<String> REQUESTS =
            List.of(
                    "Produce",
                    "Fetch",
                    "FetchConsumer",
                    "FetchFollower",
                    "ListOffsets",
                    "AddPartitionsToTxn",
                    "AddPartitionsToTxnVerification",
                    "TxnOffsetCommit",
                    "EndTxn",
                    "WriteTxnMarkers",
                    "Heartbeat");
    private static final List<String> METRICS =
            List.of(
                    "RequestQueueTimeMs",
                    "LocalTimeMs",
                    "RemoteTimeMs",
                    "ThrottleTimeMs",
                    "ResponseQueueTimeMs",
                    "ResponseSendTimeMs",
                    "TotalTimeMs",
                    "RequestBytes",
                    "MessageConversionsTimeMs",
                    "TemporaryMemoryBytes");

    private RequestHistograms() {}

    /**
     * Registers the histograms. Must run before the broker is created, which reuses them by name.
     */
    static void register() {
        KafkaMetricsGroup group = new KafkaMetricsGroup("kafka.network", "RequestMetrics");
        for (String request : REQUESTS) {
            for (String metric : METRICS) {
                var _ = group.newHistogram(metric, /* biased= */ false, Map.of("request", request));
            }
        }
    }
}
