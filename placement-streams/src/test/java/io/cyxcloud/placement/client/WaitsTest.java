package io.cyxcloud.placement.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class WaitsTest {
    private static final long LONG_NS = Duration.ofMinutes(1).toNanos();
    private static final long SHORT_NS = Duration.ofMillis(20).toNanos();

    @Test
    void endsWithWhatIsAwaited() throws Exception {
        CompletableFuture<String> answer = new CompletableFuture<>();
        Thread.ofVirtual().start(() -> answer.complete("here"));
        assertThat(Waits.await(answer, LONG_NS)).isEqualTo("here");
        assertThat(Waits.await(answer, -1)).as("already completed").isEqualTo("here");
    }

    @Test
    void endsInItsTimeAndLeavesTheAnswerToOthers() throws Exception {
        CompletableFuture<String> answer = new CompletableFuture<>();
        long startNs = System.nanoTime();
        assertThatThrownBy(() -> Waits.await(answer, SHORT_NS))
                .isInstanceOf(TimeoutException.class);
        assertThat(System.nanoTime() - startNs).isBetween(SHORT_NS, LONG_NS);
        assertThat(answer).isNotDone();
        answer.complete("late");
        assertThat(Waits.await(answer, SHORT_NS)).isEqualTo("late");
    }

    @Test
    void failuresAreTheirOwn() {
        CompletableFuture<String> answer = new CompletableFuture<>();
        Thread.ofVirtual()
                .start(() -> answer.completeExceptionally(new IllegalStateException("broken")));
        assertThatThrownBy(() -> Waits.await(answer, LONG_NS))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("broken");
    }
}
