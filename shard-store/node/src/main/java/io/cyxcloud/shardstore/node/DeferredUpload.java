package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.shardstore.engine.write.RejectedPut;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardReceiver;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Passes calls on, in order, to a receiver that is still being opened. One caller at a time. */
final class DeferredUpload implements ShardReceiver {
    private final Runnable onEnd;
    // Completes after all earlier calls have been passed on.
    private CompletableFuture<ShardReceiver> receiver;

    /**
     * Creates an upload.
     *
     * @param onEnd runs when the upload has finished or was aborted
     */
    DeferredUpload(CompletableFuture<ShardReceiver> opening, Runnable onEnd) {
        this.receiver =
                opening.exceptionally(failure -> new RejectedPut(ShardException.of(failure)));
        this.onEnd = onEnd;
    }

    @Override
    public CompletableFuture<Void> write(ShardSlice piece) {
        return then(opened -> opened.write(piece));
    }

    @Override
    public CompletableFuture<Void> finish(Bytes blake3) {
        return then(opened -> opened.finish(blake3)).whenComplete((_, _) -> onEnd.run());
    }

    @Override
    public void abort() {
        var _ =
                then(opened -> {
                    opened.abort();
                    onEnd.run();
                    return CompletableFuture.completedFuture(null);
                });
    }

    private CompletableFuture<Void> then(Function<ShardReceiver, CompletableFuture<Void>> call) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        receiver =
                receiver.thenApply(opened -> {
                    var _ =
                            call.apply(opened)
                                    .whenComplete((_, failure) -> {
                                        if (failure == null) {
                                            done.complete(null);
                                        } else {
                                            done.completeExceptionally(failure);
                                        }
                                    });
                    return opened;
                });
        return done;
    }
}
