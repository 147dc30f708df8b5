package io.cyxcloud.shardstore.protocol;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.SslHandler;

/** TCP settings shared by client and server. */
public final class TcpSetup {
    private static final FrameEncoder ENCODER = new FrameEncoder();
    private static final WriteBufferWaterMark WATER_MARK =
            new WriteBufferWaterMark(256 * 1024, 512 * 1024);

    /** Limits the wait for a peer that is not reading. */
    private static final int CLOSE_NOTIFY_MS = 500;

    private static final int READ_BYTES_MIN = 16 * 1024;

    /** One system call can read an entire DATA frame. */
    private static final int READ_BYTES_MAX = FrameFormat.BODY_SIZE_BYTES_MAX;

    private static final int FRAMES_PER_FLUSH_MAX = 64;

    private TcpSetup() {}

    /** Sets a new channel's options and adds TLS and the frame codec to its pipeline. */
    public static void configure(Channel channel, SslHandler ssl) {
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        channel.config()
                .setWriteBufferWaterMark(WATER_MARK)
                .setRecvByteBufAllocator(
                        new AdaptiveRecvByteBufAllocator(
                                READ_BYTES_MIN, READ_BYTES_MIN, READ_BYTES_MAX));
        ssl.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MS);
        // Encrypts each buffer in one pass. The default first regroups them into 16 KiB records,
        // which costs a copy per frame and an allocation per record.
        ssl.setWrapDataSize(0);
        channel.pipeline()
                .addLast(ssl)
                // All frames of one event loop iteration share a system call.
                .addLast(new FlushConsolidationHandler(FRAMES_PER_FLUSH_MAX, true))
                .addLast(new FrameDecoder())
                .addLast(ENCODER);
    }
}
