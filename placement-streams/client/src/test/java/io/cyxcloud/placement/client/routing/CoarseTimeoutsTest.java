package io.cyxcloud.placement.client.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class CoarseTimeoutsTest {
    private static final long LONG_NS = Duration.ofMinutes(1).toNanos();
    private static final long SHORT_NS = Duration.ofMillis(20).toNanos();

    @Test
    void returnsResult() throws Exception {
        CompletableFuture<String> response = new CompletableFuture<>();
        Thread.ofVirtual().start(() -> response.complete("here"));
        assertThat(CoarseTimeouts.await(response, LONG_NS)).isEqualTo("here");
        assertThat(CoarseTimeouts.await(response, -1)).as("already completed").isEqualTo("here");
    }

    @Test
    void timeoutDoesNotCompleteOriginalFuture() throws Exception {
        CompletableFuture<String> response = new CompletableFuture<>();
        long startNs = System.nanoTime();
        assertThatThrownBy(() -> CoarseTimeouts.await(response, SHORT_NS))
                .isInstanceOf(TimeoutException.class);
        assertThat(System.nanoTime() - startNs).isGreaterThanOrEqualTo(SHORT_NS);
        assertThat(response).isNotDone();
        response.complete("late");
        assertThat(CoarseTimeouts.await(response, SHORT_NS)).isEqualTo("late");
    }

    @Test
    void propagatesFailure() {
        CompletableFuture<String> response = new CompletableFuture<>();
        Thread.ofVirtual()
                .start(() -> response.completeExceptionally(new IllegalStateException("broken")));
        assertThatThrownBy(() -> CoarseTimeouts.await(response, LONG_NS))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("broken");
    }
}
