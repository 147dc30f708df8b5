package io.cyxcloud.runtime.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HealthChecksTest {
    @Test
    void callersShareACheckThatHangsAndGetATimeout() {
        CompletableFuture<Optional<String>> hanging = new CompletableFuture<>();
        AtomicInteger runCount = new AtomicInteger();
        HealthChecks.Check check =
                new HealthChecks.Check(() -> {
                    runCount.incrementAndGet();
                    return hanging.join();
                });

        var first = check.run();
        var second = check.run();

        assertThat(first.join()).contains("did not respond within 2 s");
        assertThat(second.join()).isEqualTo(first.join());
        assertThat(runCount).hasValueLessThanOrEqualTo(1);
        hanging.complete(Optional.empty());
    }
}
