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
    void aBackgroundWriteIsAcknowledgedAfterTheRequestsUnlessItFails() {
        RequestPriority priority = new RequestPriority(Long.MAX_VALUE);
        long startNanos = System.nanoTime() - TimeUnit.DAYS.toNanos(1);
        var written = CompletableFuture.completedFuture("written");
        assertThat(priority.yieldAfterWrite(startNanos, written)).isCompleted();

        var request = priority.track(new CompletableFuture<Void>());
        var reply = priority.yieldAfterWrite(startNanos, written);
        var sawRequestEnd = reply.thenApply(_ -> request.isDone());
        var failed = CompletableFuture.failedFuture(new IllegalStateException());
        assertThat(priority.yieldAfterWrite(startNanos, failed)).isCompletedExceptionally();
        assertThat(reply).isNotDone();

        request.complete(null);
        assertThat(sawRequestEnd.join()).isTrue();
    }

    @Test
    void aWriteThatTookTheLongestWaitIsNotDelayedFurther() {
        long dayNanos = TimeUnit.DAYS.toNanos(1);
        RequestPriority priority = new RequestPriority(dayNanos);
        var _ = priority.track(new CompletableFuture<Void>());
        var written = CompletableFuture.completedFuture("written");
        await().until(priority.yieldAfterWrite(System.nanoTime() - dayNanos, written)::isDone);
    }

    @Test
    void constantLoadDoesNotStarveBackgroundWork() {
        RequestPriority priority = new RequestPriority();
        var _ = priority.track(new CompletableFuture<Void>());
        Thread background = yieldAfterALongStep(priority);
        await().until(() -> !background.isAlive());
    }
}
