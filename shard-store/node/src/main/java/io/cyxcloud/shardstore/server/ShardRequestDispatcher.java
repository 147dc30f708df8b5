package io.cyxcloud.shardstore.server;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardHandler;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the requests of one lane: checks the peer's role, acquires budget, calls the handler and
 * delivers the response on the lane's event loop. Confined to that loop.
 */
final class ShardRequestDispatcher {
    private static final Logger log = LoggerFactory.getLogger(ShardRequestDispatcher.class);

    private final ServerConnection connection;
    private final ShardServerContext scope;
    private final PeerIdentity peer;
    private final ServerLane lane;
    private EventExecutor loop = ImmediateEventExecutor.INSTANCE;

    ShardRequestDispatcher(ServerConnection connection, ServerLane lane) {
        this.connection = connection;
        this.scope = connection.scope;
        this.peer = connection.peer;
        this.lane = lane;
    }

    void setEventLoop(EventExecutor executor) {
        loop = executor;
    }

    void begin(Frame.RequestStart start) {
        switch (start) {
            case Frame.PutBegin put -> begin(put);
            case Frame.Get get -> begin(get);
            case Frame.Ping ping -> {
                lane.send(new Frame.Pong(ping.requestId()));
                lane.lane().finish();
            }
            case Frame.Stat(long id, ShardId shard) -> {
                if (checkPermission(id, peer.role().mayGet(), "stat shards")) {
                    call(id, shard, node -> node.stat(peer, shard), Frame.StatOk::new);
                }
            }
            case Frame.Delete(long id, ShardId shard) -> {
                if (checkVersion(id)
                        && checkPermission(id, peer.role().mayDelete(), "delete shards")) {
                    call(
                            id,
                            shard,
                            node -> node.delete(peer, shard),
                            (request, _) -> new Frame.DeleteOk(request));
                }
            }
            case Frame.Verify(long id, ShardId shard) -> {
                if (checkVersion(id)
                        && checkPermission(id, peer.role().mayInspect(), "verify shards")) {
                    call(id, shard, node -> node.verify(peer, shard), Frame.StatOk::new);
                }
            }
            case Frame.ListShards list -> {
                long id = list.requestId();
                if (checkVersion(id)
                        && checkPermission(id, peer.role().mayInspect(), "list shards")) {
                    call(
                            id,
                            "a page of shards",
                            node -> node.list(peer, list.range(), list.countMax()),
                            Frame.ListPage::new);
                }
            }
            case Frame.Health(long id) -> {
                if (checkVersion(id)) {
                    int inFlight = scope.admission().nodeBudget().requestCount();
                    call(id, "health", node -> node.health(inFlight), Frame.HealthOk::new);
                }
            }
        }
    }

    /**
     * Returns whether the negotiated version supports the request, and rejects the request if not.
     */
    private boolean checkVersion(long requestId) {
        if (connection.version() >= 2) {
            return true;
        }
        reject(
                requestId,
                ShardFailure.PROTOCOL,
                "not supported in protocol version " + connection.version());
        return false;
    }

    private boolean checkPermission(long requestId, boolean permitted, String description) {
        if (!permitted) {
            scope.counters().requestsRejected.increment();
            reject(requestId, ShardFailure.REJECTED, peer + " may not " + description);
        }
        return permitted;
    }

    private void reject(long requestId, ShardFailure failure, String message) {
        lane.send(new Frame.Failed(requestId, failure, 0, message));
        lane.lane().finish();
    }

    private void begin(Frame.PutBegin put) {
        if (!checkPermission(put.requestId(), peer.role().mayPut(), "store shards")) {
            return;
        }
        ServedRequest request = new ServedRequest(put.requestId(), put.id(), put.lengthBytes());
        if (!admit(request)) {
            return;
        }
        var payload = lane.lane().alloc().directBuffer(put.lengthBytes(), put.lengthBytes());
        request.putBuffer = new ServedRequest.PutBuffer(put.id(), payload, put.blake3());
        if (put.lengthBytes() == 0) {
            store(request, request.putBuffer);
        }
    }

    /** Appends received bytes to a put. The caller releases them. */
    void receive(ServedRequest request, ByteBuf bytes) {
        ServedRequest.PutBuffer upload = request.putBuffer;
        if (upload == null || bytes.readableBytes() > upload.payload.writableBytes()) {
            lane.abort(request, ShardFailure.PROTOCOL, "more DATA than was announced");
            return;
        }
        upload.payload.writeBytes(bytes);
        upload.progressNanos = System.nanoTime();
        if (!upload.payload.isWritable()) {
            store(request, upload);
        }
    }

    private void store(ServedRequest request, ServedRequest.PutBuffer upload) {
        request.putBuffer = null;
        invokeHandler(
                request,
                () ->
                        scope.handler()
                                .put(
                                        peer,
                                        upload.shard,
                                        ShardSlice.of(upload.payload, 0),
                                        upload.blake3),
                _ -> finish(request, new Frame.PutOk(request.id)),
                _ -> {});
    }

    private void begin(Frame.Get get) {
        if (!checkPermission(get.requestId(), peer.role().mayGet(), "read shards")) {
            return;
        }
        int end =
                ShardSlice.coverEnd(
                        get.offset(), get.lengthBytes(), ShardLimits.SHARD_SIZE_BYTES_MAX);
        int coverBytes = end - ShardSlice.firstBlockOf(get.offset()) * ShardLimits.BLOCK_SIZE_BYTES;
        ServedRequest request = new ServedRequest(get.requestId(), get.id(), coverBytes);
        if (admit(request)) {
            invokeHandler(
                    request,
                    () -> scope.handler().get(peer, get.id(), get.offset(), get.lengthBytes()),
                    slice -> send(request, slice),
                    slice -> slice.blocks().release());
        }
    }

    private void send(ServedRequest request, ShardSlice slice) {
        int length = slice.blocks().readableBytes();
        scope.counters().payloadBytesOut.add(length);
        lane.send(new Frame.GetBegin(request.id, length, slice.firstBlock(), slice.checksums()));
        request.body = lane.lane().pump().send(request.id, slice.blocks(), () -> end(request));
        lane.lane().pump().pump();
    }

    /** Admits, executes and responds to a request that has no payload. */
    private <T> void call(
            long id,
            Object description,
            Function<ShardHandler, CompletableFuture<T>> operation,
            java.util.function.BiFunction<Long, T, Frame> reply) {
        ServedRequest request = new ServedRequest(id, description, 0);
        if (admit(request)) {
            invokeHandler(
                    request,
                    () -> operation.apply(scope.handler()),
                    value -> finish(request, reply.apply(id, value)),
                    _ -> {});
        }
    }

    private boolean admit(ServedRequest request) {
        ShardFailure rejection = scope.admission().tryAcquire(connection.budget, request.costBytes);
        if (rejection == null) {
            lane.add(request);
            return true;
        }
        scope.counters().requestsBusy.increment();
        String message =
                scope.self() + (rejection == ShardFailure.BUSY ? " is busy" : " is stopping");
        lane.send(new Frame.Failed(request.id, rejection, scope.limits().retryAfterMs(), message));
        lane.lane().finish();
        return false;
    }

    /**
     * Calls the handler and delivers its result on the event loop, or drops the result if the
     * request was cancelled.
     */
    private <T> void invokeHandler(
            ServedRequest request,
            Supplier<CompletableFuture<T>> operation,
            Consumer<T> deliver,
            Consumer<T> drop) {
        BiConsumer<T, Throwable> outcome =
                (value, failure) -> {
                    if (failure != null) {
                        onFailure(request, failure);
                    } else if (request.cancelled) {
                        drop.accept(value);
                        end(request);
                    } else {
                        deliver.accept(value);
                    }
                };
        HandlerCall.invoke(
                () -> TraceContext.within(request.trace, operation),
                loop,
                outcome,
                (value, failure) -> {
                    if (failure == null) {
                        drop.accept(value);
                    }
                    scope.admission().release(connection.budget, request.costBytes);
                });
    }

    private void onFailure(ServedRequest request, Throwable failure) {
        ShardException cause = ShardException.of(failure);
        if (cause.getCause() != null) {
            log.warn("{}: request for {} failed", scope.self(), request.description, cause);
        }
        if (request.cancelled) {
            end(request);
        } else {
            finish(
                    request,
                    new Frame.Failed(
                            request.id, cause.failure(), cause.retryAfterMs(), cause.reason()));
        }
    }

    private void finish(ServedRequest request, Frame response) {
        lane.send(response);
        end(request);
    }

    private void end(ServedRequest request) {
        scope.admission().release(connection.budget, request.costBytes);
        lane.remove(request);
    }

    /**
     * Cancels a request and releases its buffers. A request that the handler is processing ends
     * when the handler completes.
     */
    void cancel(ServedRequest request) {
        request.cancelled = true;
        if (request.putBuffer != null) {
            request.putBuffer.payload.release();
            request.putBuffer = null;
            end(request);
        } else if (request.body != null) {
            request.body.stop();
        }
    }
}
