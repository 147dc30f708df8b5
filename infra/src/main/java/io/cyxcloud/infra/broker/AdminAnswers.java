package io.cyxcloud.infra.broker;

import io.cyxcloud.events.log.LogUnavailableException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.KafkaFuture;

/**
 * Waits for the results of Kafka admin client calls.
 */
public final class AdminAnswers {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(30);

    private AdminAnswers() {}

    /**
 * Returns the future's result.
 * @throws LogUnavailableException if the call fails or times out
 */
    public static <T> T get(KafkaFuture<T> answer) throws InterruptedException {
        try {
            return answer.get(ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new LogUnavailableException("the broker returned an error: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new LogUnavailableException(
                    "the broker did not respond within " + ANSWER_MAX.toSeconds() + " s", e);
        }
    }
}
