package io.cyxcloud.shardstore.client;

import io.cyxcloud.shardstore.protocol.DataPump;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.FrameLane;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.netty.buffer.ByteBuf;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends a shard or a piece of one. Completes only after the channel has released the payload, so
 * callers may reuse its memory.
 */
final class PutRequest extends Request<Void> {
    private final LongFunction<Frame.RequestStart> requestFrame;
    private final ByteBuf payload;
    private final int retainedBytes;
    private DataPump.@Nullable Body body;
    private boolean started;
    private boolean payloadReleased;
    private boolean outcomeKnown;
    private @Nullable ShardException failure;

    PutRequest(LongFunction<Frame.RequestStart> requestFrame, ByteBuf payload) {
        super(payload.readableBytes());
        this.requestFrame = requestFrame;
        this.payload = payload;
        ByteBuf whole = payload;
        while (whole.unwrap() != null) {
            whole = whole.unwrap();
        }
        retainedBytes = whole.capacity();
    }

    @Override
    int retainedBytes() {
        return retainedBytes;
    }

    @Override
    Frame.RequestStart start() {
        return requestFrame.apply(id);
    }

    @Override
    ByteBuf takePayload() {
        started = true;
        payloadReleased = true;
        return payload;
    }

    @Override
    void completeWith(@Nullable Object handlerResult) {
        complete(null);
    }

    @Override
    void onStarted(FrameLane on) {
        started = true;
        body = on.pump().send(id, payload, this::onBodyReleased);
        on.pump().pump();
    }

    private void onBodyReleased() {
        payloadReleased = true;
        completeWhenReady();
    }

    @Override
    boolean accept(Frame frame) {
        if (frame instanceof Frame.PutOk) {
            return true;
        }
        throw unexpected(frame);
    }

    @Override
    void complete(@Nullable ShardException cause) {
        outcomeKnown = true;
        failure = cause;
        if (!started) {
            payload.release();
            payloadReleased = true;
        } else if (body != null) {
            body.stop();
        }
        completeWhenReady();
    }

    private void completeWhenReady() {
        if (!outcomeKnown || !payloadReleased) {
            return;
        }
        if (failure == null) {
            future.complete(null);
        } else {
            future.completeExceptionally(failure);
        }
    }

    @Override
    boolean hasUnsentBytes() {
        return body != null && body.inChannel();
    }
}
