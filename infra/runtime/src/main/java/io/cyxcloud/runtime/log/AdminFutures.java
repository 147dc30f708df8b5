package io.cyxcloud.runtime.log;

import io.cyxcloud.events.log.LogUnavailableException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.KafkaFuture;

/** Waits for the results of Kafka admin client calls. */
public final class AdminFutures {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private AdminFutures() {}

    /**
     * Returns the future's result.
     *
     * @throws LogUnavailableException if the call fails or times out
     */
    public static <T> T get(KafkaFuture<T> future) throws InterruptedException {
        try {
            return future.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new LogUnavailableException("the broker returned an error: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new LogUnavailableException(
                    "the broker did not respond within " + TIMEOUT.toSeconds() + " s", e);
        }
    }
}
