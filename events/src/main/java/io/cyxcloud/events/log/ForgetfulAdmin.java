package io.cyxcloud.events.log;

import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.metrics.KafkaMetric;

/**
 * Kafka's admin client remembers a partition's leader until a call fails, and waits a minute for
 * one that has left the cluster. Kafka Streams asks it for the ends of changelogs in each rebalance
 * and before each restore, which is just when a broker is lost. This one fails early and asks
 * again. Thread-safe.
 */
final class ForgetfulAdmin extends ForwardingAdmin {
    /** The n-th attempt has n times so long: all together about Kafka's minute. */
    private static final int FIRST_ATTEMPT_MS = 1_000;

    private static final int ATTEMPTS_MAX = 10;

    ForgetfulAdmin(Map<String, Object> config) {
        super(config);
    }

    /** Waits for the result, as Kafka Streams would next. */
    @Override
    public ListOffsetsResult listOffsets(
            Map<TopicPartition, OffsetSpec> wanted, ListOffsetsOptions options) {
        for (int attempt = 1; ; attempt++) {
            ListOffsetsResult result =
                    super.listOffsets(
                            wanted,
                            new ListOffsetsOptions(options.isolationLevel())
                                    .timeoutMs(attempt * FIRST_ATTEMPT_MS));
            if (attempt == ATTEMPTS_MAX || !timesOut(result)) {
                return result;
            }
        }
    }

    @Override
    public void registerMetricForSubscription(KafkaMetric metric) {
        // the superclass would throw; our metrics are scraped, not pushed to brokers
    }

    @Override
    public void unregisterMetricFromSubscription(KafkaMetric metric) {
        // none was registered
    }

    private static boolean timesOut(ListOffsetsResult result) {
        try {
            result.all().get();
            return false;
        } catch (ExecutionException e) {
            return e.getCause() instanceof TimeoutException;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the caller's own wait ends by it
            return false;
        }
    }
}
