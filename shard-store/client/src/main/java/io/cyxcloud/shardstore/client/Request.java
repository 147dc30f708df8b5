package io.cyxcloud.shardstore.client;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.FrameLane;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One client call. After submission it is confined to its connection's event loop. {@link
 * #complete} is called exactly once to release buffers and complete the future.
 */
abstract sealed class Request<T> permits PutRequest, GetRequest, UnaryRequest {
    final CompletableFuture<T> future = new CompletableFuture<>();

    /** The caller's trace context, or null if the call is not traced. */
    final @Nullable TraceContext trace = TraceContext.current();

    /** Payload bytes counted against the in-flight limit. */
    final int costBytes;

    long id;
    long startedNanos;
    boolean completed;

    /** The request's lane, or null until one is assigned. */
    @Nullable FrameLane lane;

    @Nullable ScheduledFuture<?> timer;

    Request(int costBytes) {
        this.costBytes = costBytes;
    }

    /** Writes the request's opening frames to the lane. */
    abstract void begin(FrameLane on);

    /** Returns the oldest protocol version that supports the request. */
    int versionMin() {
        return Frame.Hello.VERSION_FIRST;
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
