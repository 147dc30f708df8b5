package io.cyxcloud.shardstore.client;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.FrameLane;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One client call. After submission it belongs to its {@link DiskRoute}, which calls {@link
 * #complete} or {@link #completeWith} exactly once to release buffers and complete the future.
 */
abstract sealed class Request<T> permits PutRequest, GetRequest, UnaryRequest {
    final CompletableFuture<T> future = new CompletableFuture<>();

    /** The caller's trace context, or null if the call is not traced. */
    final @Nullable TraceContext trace = TraceContext.current();

    /** Payload bytes counted against the in-flight limit. */
    final int costBytes;

    final long submittedNanos = System.nanoTime();

    long id;
    long startedNanos;
    boolean completed;

    /** The request's lane, or null until one is assigned. */
    @Nullable FrameLane lane;

    Request(int costBytes) {
        this.costBytes = costBytes;
    }

    /** Returns the request's first frame. The id must be assigned. */
    abstract Frame.RequestStart start();

    /** Called after the first frame was sent on the lane. */
    void onStarted(FrameLane on) {}

    /** Returns the memory that a disk in this process retains while it holds the payload. */
    int retainedBytes() {
        return 0;
    }

    /** Transfers the payload, if there is one, to a disk in this process. */
    @Nullable ByteBuf takePayload() {
        return null;
    }

    /** Completes the future with the handler's result from a disk in this process. */
    abstract void completeWith(@Nullable Object handlerResult);

    /** Cancels the request on its route if the caller cancels the future. */
    final void cancelWithFuture(DiskRoute route) {
        var _ =
                future.handle((_, _) -> {
                    if (future.isCancelled()) {
                        route.cancel(this, new ShardException(ShardFailure.REJECTED, "cancelled"));
                    }
                    return null;
                });
    }

    /**
     * Handles a response frame and returns true if the response is complete. Throws ShardException
     * to fail the request.
     */
    abstract boolean accept(Frame frame);

    /** Completes the future, successfully if {@code failure} is null. Called once. */
    abstract void complete(@Nullable ShardException failure);

    /**
     * Returns whether request bytes are still stuck in the channel because the peer is not reading.
     */
    boolean hasUnsentBytes() {
        return false;
    }

    static ShardException unexpected(Frame frame) {
        return new ShardException(
                ShardFailure.PROTOCOL, "unexpected " + frame.getClass().getSimpleName());
    }
}
