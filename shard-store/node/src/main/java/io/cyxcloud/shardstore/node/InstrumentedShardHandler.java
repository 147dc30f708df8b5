package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardHandler;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardReceiver;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.cyxcloud.shardstore.protocol.ShardStat;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/** Wraps a {@link ShardHandler} and reports each completed operation to a listener. */
record InstrumentedShardHandler(ShardHandler shards, OperationListener listener)
        implements ShardHandler {
    @Override
    public CompletableFuture<Void> put(
            PeerIdentity from, ShardId id, ShardSlice shard, Bytes blake3) {
        long startNs = System.nanoTime();
        int sizeBytes = shard.blocks().readableBytes();
        return observe(
                ShardOperation.PUT, startNs, shards.put(from, id, shard, blake3), _ -> sizeBytes);
    }

    @Override
    public ShardReceiver open(PeerIdentity from, ShardId id, int lengthBytesMax) {
        return new Receiver(shards.open(from, id, lengthBytesMax));
    }

    /** Reports an upload as one put, when it is finished or aborted after a failed write. */
    private final class Receiver implements ShardReceiver {
        private final ShardReceiver receiver;
        private CompletableFuture<Void> lastWrite = CompletableFuture.completedFuture(null);
        private int sizeBytes;

        Receiver(ShardReceiver receiver) {
            this.receiver = receiver;
        }

        @Override
        public CompletableFuture<Void> write(ShardSlice piece) {
            sizeBytes += piece.blocks().readableBytes();
            lastWrite = receiver.write(piece);
            return lastWrite;
        }

        @Override
        public CompletableFuture<Void> finish(Bytes blake3) {
            return observe(
                    ShardOperation.PUT, System.nanoTime(), receiver.finish(blake3), _ -> sizeBytes);
        }

        @Override
        public void abort() {
            if (lastWrite.isCompletedExceptionally()) {
                var _ = observe(ShardOperation.PUT, System.nanoTime(), lastWrite, _ -> 0);
            }
            receiver.abort();
        }
    }

    @Override
    public CompletableFuture<ShardSlice> get(
            PeerIdentity from, ShardId id, int offset, int lengthBytes) {
        return observe(
                ShardOperation.GET,
                System.nanoTime(),
                shards.get(from, id, offset, lengthBytes),
                _ -> lengthBytes);
    }

    @Override
    public CompletableFuture<ShardStat> stat(PeerIdentity from, ShardId id) {
        return observe(ShardOperation.STAT, System.nanoTime(), shards.stat(from, id), _ -> 0);
    }

    @Override
    public CompletableFuture<Void> delete(PeerIdentity from, ShardId id) {
        return observe(ShardOperation.DELETE, System.nanoTime(), shards.delete(from, id), _ -> 0);
    }

    @Override
    public CompletableFuture<ShardPage> list(PeerIdentity from, ShardRange range, int countMax) {
        return observe(
                ShardOperation.LIST, System.nanoTime(), shards.list(from, range, countMax), _ -> 0);
    }

    @Override
    public CompletableFuture<Long> checksum() {
        return shards.checksum();
    }

    @Override
    public CompletableFuture<ShardStat> verify(PeerIdentity from, ShardId id) {
        return observe(
                ShardOperation.VERIFY,
                System.nanoTime(),
                shards.verify(from, id),
                ShardStat::sizeBytes);
    }

    private <T> CompletableFuture<T> observe(
            ShardOperation operation,
            long startNs,
            CompletableFuture<T> response,
            ToLongFunction<T> bytes) {
        TraceContext trace = TraceContext.current();
        return response.whenComplete((value, failure) ->
                TraceContext.within(
                        trace,
                        () ->
                                listener.onCompleted(
                                        operation,
                                        failure == null
                                                ? null
                                                : ShardException.of(failure).failure(),
                                        failure == null ? bytes.applyAsLong(value) : 0,
                                        System.nanoTime() - startNs)));
    }
}
