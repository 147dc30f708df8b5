package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.protocol.NodeReport;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardHandler;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/** Wraps a {@link ShardHandler} and reports each completed operation to a listener. */
record InstrumentedShardHandler(ShardHandler shards, OperationListener listener)
        implements ShardHandler {
    @Override
    public CompletableFuture<Void> put(
            PeerIdentity from, ShardId id, ByteBuf payload, Bytes blake3) {
        long startNs = System.nanoTime();
        int sizeBytes = payload.readableBytes();
        return observe(
                ShardOperation.PUT, startNs, shards.put(from, id, payload, blake3), _ -> sizeBytes);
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
    public CompletableFuture<ShardStat> verify(PeerIdentity from, ShardId id) {
        return observe(
                ShardOperation.VERIFY,
                System.nanoTime(),
                shards.verify(from, id),
                ShardStat::sizeBytes);
    }

    @Override
    public CompletableFuture<NodeReport> health(int requestsInFlight) {
        return shards.health(requestsInFlight);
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
