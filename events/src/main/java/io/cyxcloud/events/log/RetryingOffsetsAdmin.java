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
 * An admin client that retries offset lookups with short timeouts. Thread-safe.
 *
 * <p>Kafka's admin client caches a partition's leader until a call fails, and waits a minute for a
 * leader that has left the cluster. Kafka Streams looks up changelog end offsets in each rebalance
 * and before each restore, which is exactly when a broker has been lost.
 */
final class RetryingOffsetsAdmin extends ForwardingAdmin {
    /** Attempt n gets n times this timeout. The total is close to Kafka's default of one minute. */
    private static final int FIRST_ATTEMPT_MS = 1_000;

    private static final int ATTEMPTS_MAX = 10;

    RetryingOffsetsAdmin(Map<String, Object> config) {
        super(config);
    }

    /** Blocks until the result is available. Kafka Streams would wait for it next anyway. */
    @Override
    public ListOffsetsResult listOffsets(
            Map<TopicPartition, OffsetSpec> specs, ListOffsetsOptions options) {
        for (int attempt = 1; ; attempt++) {
            ListOffsetsResult result =
                    super.listOffsets(
                            specs,
                            new ListOffsetsOptions(options.isolationLevel())
                                    .timeoutMs(attempt * FIRST_ATTEMPT_MS));
            if (attempt == ATTEMPTS_MAX || !timesOut(result)) {
                return result;
            }
        }
    }

    @Override
    public void registerMetricForSubscription(KafkaMetric metric) {
        // the superclass would throw; metrics are scraped, not pushed to brokers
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
            Thread.currentThread().interrupt(); // the restored interrupt ends the caller's own wait
            return false;
        }
    }
}
