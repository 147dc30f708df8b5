package io.cyxcloud.shardstore.server;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Connects one lane to its {@link PeerSession}: receives and verifies payloads, and turns results
 * into response frames. Confined to the lane's event loop.
 */
final class ShardRequestDispatcher {
    /** Lets the engine write a payload with direct I/O, without copying it. */
    private static final int ALIGNMENT_BYTES = 4096;

    private final PeerSession session;
    private final ServerCounters counters;
    private final ServerLane lane;
    private EventExecutor loop = ImmediateEventExecutor.INSTANCE;

    ShardRequestDispatcher(ServerConnection connection, ServerLane lane) {
        this.session = connection.session;
        this.counters = connection.scope.counters();
        this.lane = lane;
    }

    void setEventLoop(EventExecutor executor) {
        loop = executor;
    }

    void begin(Frame.RequestStart start) {
        ShardException rejection = session.admit(start, !lane.lane().isSingleRequest());
        if (rejection != null) {
            lane.send(failed(start.requestId(), rejection));
            lane.lane().finish();
            return;
        }
        ServedRequest request = new ServedRequest(start);
        lane.add(request);
        if (!(start instanceof Frame.PayloadStart announced)) {
            execute(request, null);
        } else if (announced.lengthBytes() == 0) {
            execute(request, announced.sliceOf(allocate(0)));
        } else {
            try {
                request.payload = allocate(announced.lengthBytes());
            } catch (OutOfMemoryError e) {
                end(request); // Otherwise the request would keep its budget forever.
                throw e;
            }
        }
    }

    private ByteBuf allocate(int lengthBytes) {
        if (lengthBytes < ShardLimits.BLOCK_SIZE_BYTES) {
            return lane.lane().alloc().directBuffer(lengthBytes, lengthBytes);
        }
        ByteBuf padded = lane.lane().alloc().directBuffer(lengthBytes + ALIGNMENT_BYTES);
        long address = padded.hasMemoryAddress() ? padded.memoryAddress() : 0;
        return padded.slice((int) (-address & (ALIGNMENT_BYTES - 1)), lengthBytes).clear();
    }

    /** Appends received bytes to a payload. The caller releases them. */
    void receive(ServedRequest request, ByteBuf bytes) {
        ByteBuf payload = request.payload;
        if (payload == null
                || bytes.readableBytes() > payload.writableBytes()
                || !(request.start instanceof Frame.PayloadStart announced)) {
            lane.abort(request, ShardFailure.PROTOCOL, "more DATA than was announced");
            return;
        }
        payload.writeBytes(bytes);
        if (payload.isWritable()) {
            request.progressNanos = System.nanoTime();
            return;
        }
        ShardSlice slice = announced.sliceOf(payload);
        try {
            slice.verify();
        } catch (ShardException e) {
            lane.abort(request, e.failure(), e.reason());
            return;
        }
        request.payload = null;
        execute(request, slice);
    }

    private void execute(ServedRequest request, @Nullable ShardSlice payload) {
        CompletableFuture<?> response =
                TraceContext.within(request.trace, () -> session.execute(request.start, payload));
        var _ =
                response.handle((result, failure) -> {
                    onCompleted(request, result, failure);
                    return null;
                });
    }

    /** Moves the outcome to the event loop. Called on any thread. */
    private void onCompleted(
            ServedRequest request, @Nullable Object result, @Nullable Throwable failure) {
        if (loop.inEventLoop()) {
            respond(request, result, failure);
            return;
        }
        try {
            loop.execute(() -> respond(request, result, failure));
        } catch (RejectedExecutionException e) {
            discard(result);
            session.release(request.start);
        }
    }

    private void respond(
            ServedRequest request, @Nullable Object result, @Nullable Throwable failure) {
        ShardException cause = failure == null ? null : session.onFailure(request.start, failure);
        if (request.cancelled) {
            discard(result);
            end(request);
        } else if (result instanceof ShardSlice slice) {
            send(request, slice);
        } else {
            lane.send(cause == null ? response(request, result) : failed(request.id, cause));
            end(request);
        }
    }

    private static Frame response(ServedRequest request, @Nullable Object result) {
        return switch (result) {
            case ShardStat stat -> new Frame.StatOk(request.id, stat);
            case Long checksum -> new Frame.ChecksumOk(request.id, checksum);
            case ShardPage page -> new Frame.ListPage(request.id, page);
            case null, default ->
                    switch (request.start) {
                        case Frame.Ping _ -> new Frame.Pong(request.id);
                        case Frame.Delete _ -> new Frame.DeleteOk(request.id);
                        default -> new Frame.PutOk(request.id);
                    };
        };
    }

    private static Frame failed(long requestId, ShardException cause) {
        return new Frame.Failed(requestId, cause.failure(), cause.retryAfterMs(), cause.reason());
    }

    private static void discard(@Nullable Object result) {
        if (result instanceof ShardSlice slice) {
            slice.blocks().release();
        }
    }

    private void send(ServedRequest request, ShardSlice slice) {
        int length = slice.blocks().readableBytes();
        counters.payloadBytesOut.add(length);
        lane.send(new Frame.GetBegin(request.id, length, slice.firstBlock(), slice.checksums()));
        request.body = lane.lane().pump().send(request.id, slice.blocks(), () -> end(request));
        lane.lane().pump().pump();
    }

    private void end(ServedRequest request) {
        session.release(request.start);
        lane.remove(request);
    }

    /**
     * Cancels a request and releases its buffers. A request that the handler is processing ends
     * when the handler completes.
     */
    void cancel(ServedRequest request) {
        request.cancelled = true;
        if (request.payload != null) {
            request.payload.release();
            request.payload = null;
            end(request);
        } else if (request.body != null) {
            request.body.stop();
        }
    }
}
