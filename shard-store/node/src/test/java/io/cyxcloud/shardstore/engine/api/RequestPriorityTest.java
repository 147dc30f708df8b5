package io.cyxcloud.shardstore.engine.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class RequestPriorityTest {
    private static Thread yieldAfterALongStep(RequestPriority priority) {
        return Thread.ofPlatform()
                .daemon()
                .start(() -> priority.yieldAfterStep(System.nanoTime() - TimeUnit.DAYS.toNanos(1)));
    }

    @Test
    void backgroundWorkWaitsUntilAllRequestsHaveEnded() {
        RequestPriority priority = new RequestPriority(Long.MAX_VALUE);
        var first = priority.track(new CompletableFuture<Void>());
        Thread background = yieldAfterALongStep(priority);
        await().until(() -> background.getState() == Thread.State.TIMED_WAITING);

        var later = priority.track(new CompletableFuture<Void>());
        first.complete(null);
        assertThat(background.getState()).isEqualTo(Thread.State.TIMED_WAITING);

        later.completeExceptionally(new IllegalStateException());
        await().until(() -> !background.isAlive());
    }

    @Test
    void constantLoadDoesNotStarveBackgroundWork() {
        RequestPriority priority = new RequestPriority();
        var _ = priority.track(new CompletableFuture<Void>());
        Thread background = yieldAfterALongStep(priority);
        await().until(() -> !background.isAlive());
    }
}
