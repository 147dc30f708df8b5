package io.cyxcloud.shardstore.engine.write;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardReceiver;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import java.util.concurrent.CompletableFuture;

/** An upload that fails every call with the reason that it could not start. Thread-safe. */
public record RejectedPut(ShardException reason) implements ShardReceiver {
    @Override
    public CompletableFuture<Void> write(ShardSlice piece) {
        piece.blocks().release();
        return CompletableFuture.failedFuture(reason);
    }

    @Override
    public CompletableFuture<Void> finish(Bytes blake3) {
        return CompletableFuture.failedFuture(reason);
    }

    @Override
    public void abort() {}
}
