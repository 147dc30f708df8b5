package io.cyxcloud.kafka.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.yammer.metrics.core.Histogram;
import org.apache.kafka.network.metrics.RequestMetrics;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.junit.jupiter.api.Test;

class RequestHistogramsTest {
    private static long histogramCount() {
        return KafkaYammerMetrics.defaultRegistry().allMetrics().values().stream()
                .filter(Histogram.class::isInstance)
                .count();
    }

    @Test
    void kafkaCreatesHistogramsOnlyForRareRequests() {
        RequestHistograms.register();
        long ours = histogramCount();

        var _ = new RequestMetrics("Produce");
        var _ = new RequestMetrics("ListOffsets");
        var _ = new RequestMetrics(RequestMetrics.CONSUMER_FETCH_METRIC_NAME);
        var _ = new RequestMetrics(RequestMetrics.VERIFY_PARTITIONS_IN_TXN_METRIC_NAME);
        assertThat(histogramCount()).isEqualTo(ours);

        var _ = new RequestMetrics("DeleteTopics");
        assertThat(histogramCount()).isGreaterThan(ours);
    }
}
