package io.cyxcloud.s3.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.http1.Http1ServerConnection;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * Moves the large pieces of HTTP/1 request bodies into reused arrays. Vert.x would copy each into a
 * new array, so that every uploaded byte became garbage. An array that is not recycled, as after a
 * failed request, is left to the garbage collector. Thread-safe.
 */
final class BodyArrays extends ChannelInboundHandlerAdapter {
    private static final int ARRAY_BYTES = ServerLimits.BODY_BUFFER_BYTES_MAX;

    /** At most 4 MiB: the queued pieces of a few uploads that end together. */
    private static final ArrayBlockingQueue<byte[]> POOL = new ArrayBlockingQueue<>(64);

    /** Must be called on the connection's event loop. */
    static void addTo(HttpConnection connection) {
        if (connection instanceof Http1ServerConnection http1) {
            ChannelHandlerContext vertx = http1.channelHandlerContext();
            vertx.pipeline().addBefore(vertx.name(), null, new BodyArrays());
        }
    }

    /** Takes a piece of a body that nothing will read again. */
    static void recycle(ByteBuf piece) {
        if (piece.unwrap() != null) {
            recycle(piece.unwrap());
        } else if (piece instanceof Reused) {
            var _ = POOL.offer(piece.array());
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        context.fireChannelRead(message instanceof HttpContent piece ? move(piece) : message);
    }

    private static HttpContent move(HttpContent piece) {
        int bytes = piece.content().readableBytes();
        if (bytes < ARRAY_BYTES / 2 || bytes > ARRAY_BYTES || piece.decoderResult().isFailure()) {
            return piece;
        }
        byte[] pooled = POOL.poll();
        ByteBuf copy = new Reused(pooled == null ? new byte[ARRAY_BYTES] : pooled);
        HttpContent moved = piece.replace(copy.clear().writeBytes(piece.content()));
        piece.release();
        return moved;
    }

    /** Vert.x passes an unpooled buffer on without a copy. */
    private static final class Reused extends UnpooledHeapByteBuf {
        Reused(byte[] array) {
            super(UnpooledByteBufAllocator.DEFAULT, array, array.length);
        }
    }
}
