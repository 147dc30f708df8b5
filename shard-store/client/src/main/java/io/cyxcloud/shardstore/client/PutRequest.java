package io.cyxcloud.shardstore.client;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.protocol.DataPump;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.FrameLane;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Uploads a shard. Completes only after the channel has released the payload, so callers may reuse
 * its memory.
 */
final class PutRequest extends Request<Void> {
    private final ShardId shard;
    private final ByteBuf payload;
    private final Bytes blake3;
    private DataPump.@Nullable Body body;
    private boolean started;
    private boolean payloadReleased;
    private boolean outcomeKnown;
    private @Nullable ShardException failure;

    PutRequest(ShardId shard, ByteBuf payload, Bytes blake3) {
        super(payload.readableBytes());
        this.shard = shard;
        this.payload = payload;
        this.blake3 = blake3;
    }

    @Override
    void begin(FrameLane on) {
        started = true;
        on.send(new Frame.PutBegin(id, shard, costBytes, blake3));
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
