package io.cyxcloud.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;

class CarrierWatchTest {
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    @Test
    void virtualThreadsStartWhileOthersKeepAllCarriersAndTheSchedulerShrinksAgain() {
        var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        int usual = scheduler.getParallelism();
        var isReleased = new AtomicBoolean();
        var startedCount = new AtomicInteger();
        try (var watch = new CarrierWatch()) {
            for (int i = 0; i <= usual; i++) {
                Thread.startVirtualThread(() -> {
                    startedCount.incrementAndGet();
                    while (!isReleased.get()) {
                        Thread.onSpinWait();
                    }
                });
            }
            await().atMost(WAIT_MAX).until(() -> startedCount.get() >= usual);
            assertThat(startedCount).hasValue(usual);

            watch.start();
            await().atMost(WAIT_MAX).until(() -> startedCount.get() > usual);

            isReleased.set(true);
            await().atMost(WAIT_MAX).until(() -> scheduler.getParallelism() == usual);
        } finally {
            isReleased.set(true);
        }
    }
}
