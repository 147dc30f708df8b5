package io.cyxcloud.infra.broker;

import java.util.List;
import java.util.Map;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/**
 * Has the broker sample the times of its frequent requests evenly, in arrays. Left to itself it
 * prefers recent samples, in skip lists whose nodes live for a minute and are most of what its
 * collector copies. The percentiles that JMX has of these are thus since the start.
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
    private static final List<String> FIGURES =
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

    /** Before the broker is made: it takes those that it finds under their names. */
    static void register() {
        KafkaMetricsGroup group = new KafkaMetricsGroup("kafka.network", "RequestMetrics");
        for (String request : REQUESTS) {
            for (String figure : FIGURES) {
                var _ = group.newHistogram(figure, /* biased= */ false, Map.of("request", request));
            }
        }
    }
}
