package io.cyxcloud.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.runtime.error.OperatorException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Each check of a step takes one minute of a fake clock. */
class StartupWatchTest {
    private final AtomicLong minutes = new AtomicLong();
    private final List<String> reports = new ArrayList<>();
    private final StartupWatch watch =
            new StartupWatch(
                    Duration.ofMinutes(2),
                    "kafka.waitMax",
                    reports::add,
                    () -> Duration.ofMinutes(minutes.get()).toNanos());

    @Test
    void waitsBeyondTheStallLimitWhileThereIsProgress() throws InterruptedException {
        watch.await(() ->
                minutes.incrementAndGet() < 12
                        ? Optional.of(minutes.get() / 3 + " MiB read")
                        : Optional.empty());

        assertThat(reports)
                .startsWith("Waiting (60 s): 0 MiB read")
                .endsWith("Waiting (660 s): 3 MiB read");
    }

    @Test
    void failsWithTheLastStateAfterAStall() {
        assertThatThrownBy(() ->
                        watch.await(() ->
                                Optional.of(Math.min(5, minutes.incrementAndGet()) + " of 9")))
                .isInstanceOf(OperatorException.class)
                .hasMessage("5 of 9; no progress for 120 s (kafka.waitMax)");
        assertThat(minutes).hasValue(8);
    }

    @Test
    void aCrashLoopIsNotProgress() {
        assertThatThrownBy(() ->
                        watch.await(() -> Optional.of("state " + minutes.incrementAndGet() % 3)))
                .hasMessageContaining("no progress");
    }
}
