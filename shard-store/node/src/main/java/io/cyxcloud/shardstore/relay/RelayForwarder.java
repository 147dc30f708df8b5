package io.cyxcloud.shardstore.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.timeout.IdleStateEvent;
import java.util.concurrent.atomic.LongAdder;

/**
 * Forwards bytes unchanged from one channel of a joined pair to the other. The next buffer is read
 * only after the previous one is written, so a slow reader applies backpressure to the writer and
 * costs the relay at most two buffers. Runs on the source channel's event loop, with auto-read
 * disabled.
 */
final class RelayForwarder extends ChannelInboundHandlerAdapter {
    private final Channel to;
    private final LongAdder bytes;

    /**
     * Creates a forwarder.
     *
     * @param to the destination channel, which is closed soon after the source
     * @param bytes counts the forwarded bytes
     */
    RelayForwarder(Channel to, LongAdder bytes) {
        this.to = to;
        this.bytes = bytes;
    }

    /** Closes each channel, after flushing its pending writes, when the other one closes. */
    static void closeTogether(Channel one, Channel other) {
        one.closeFuture().addListener(_ -> closeAfterWrites(other));
        other.closeFuture().addListener(_ -> closeAfterWrites(one));
    }

    private static void closeAfterWrites(Channel channel) {
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel from = context.channel();
        bytes.add(((ByteBuf) message).readableBytes());
        to.writeAndFlush(message)
                .addListener(written -> {
                    if (written.isSuccess()) {
                        from.read();
                    }
                });
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent) {
            var _ = context.close();
        }
        context.fireUserEventTriggered(event);
    }

    /** Closes this channel, and so the other, after an error such as a connection reset. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var _ = context.close();
    }
}
