package io.cyxcloud.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.status.StatusSource.Connection;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class StatusSourceTest {
    private static final Duration PATIENT = Duration.ofMinutes(1);

    private final LinkedBlockingQueue<Callable<String>> replies = new LinkedBlockingQueue<>();
    private final Semaphore closes = new Semaphore(0);
    private final StatusSource<String> source =
            new StatusSource<>(
                    PATIENT, () -> new Connection<>(() -> replies.take().call(), closes::release));

    @Test
    void aHungReadIsUnknownSharedAndEndedByClose() throws Exception {
        var hung = source.start();
        assertThat(StatusSource.await(hung, System.nanoTime())).isEmpty();
        assertThat(source.start()).isSameAs(hung);
        source.close();
        assertThat(closes.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void retriesATimeoutAndReconnectsAfterAFailure() throws Exception {
        replies.add(() -> {
            throw new TimeoutException();
        });
        replies.add(() -> "first");
        replies.add(() -> {
            throw new IllegalStateException();
        });
        replies.add(() -> "second");
        assertThat(source.start()).succeedsWithin(PATIENT).isEqualTo("first");
        assertThat(source.start()).failsWithin(PATIENT);
        assertThat(source.last()).contains("first");
        assertThat(source.start()).succeedsWithin(PATIENT).isEqualTo("second");
        assertThat(closes.availablePermits()).isOne();
    }
}
