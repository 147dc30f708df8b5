package io.cyxcloud.shardstore.server;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Invokes a shard handler and delivers the outcome on the connection's event loop. */
final class HandlerCall {
    private HandlerCall() {}

    /**
     * Runs the operation and calls exactly one of the two consumers, once.
     *
     * @param operation an exception that it throws is treated as a failed future
     * @param outcome called on the loop with the value or the failure
     * @param loopEnded called on another thread if the loop no longer accepts tasks
     */
    static <T> void invoke(
            Supplier<CompletableFuture<T>> operation,
            EventExecutor loop,
            BiConsumer<T, Throwable> outcome,
            BiConsumer<T, Throwable> loopEnded) {
        var _ =
                start(operation)
                        .whenComplete((value, failure) -> {
                            if (loop.inEventLoop()) {
                                outcome.accept(value, failure);
                                return;
                            }
                            try {
                                loop.execute(() -> outcome.accept(value, failure));
                            } catch (RejectedExecutionException e) {
                                loopEnded.accept(value, failure);
                            }
                        });
    }

    private static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> operation) {
        try {
            return operation.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
