package io.cyxcloud.shardstore.protocol;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.handler.codec.quic.QuicStreamChannel;

/**
 * A bidirectional frame channel that hides the transport: either a TCP connection with all of its
 * requests or a QUIC stream with one. Confined to the channel's event loop.
 */
public final class FrameLane {
    /** The QUIC application error code for an aborted stream. */
    private static final int ABORTED_ERROR_CODE = 1;

    private final Channel channel;
    private final DataPump pump;
    private final boolean singleRequest;
    private int framesPending;
    private boolean finishing;
    private boolean aborted;

    private FrameLane(Channel channel, boolean singleRequest) {
        this.channel = channel;
        this.singleRequest = singleRequest;
        this.pump = new DataPump(channel, this::finishIfDone);
    }

    /** Returns a lane for all requests of a TCP connection. */
    public static FrameLane ofConnection(Channel channel) {
        return new FrameLane(channel, false);
    }

    /** Returns a lane for one request on its own QUIC stream. */
    public static FrameLane ofRequest(QuicStreamChannel channel) {
        return new FrameLane(channel, true);
    }

    public boolean isSingleRequest() {
        return singleRequest;
    }

    /** Sends a frame. DATA frames must go through the {@link #pump} instead. */
    public void send(Frame frame) {
        if (!singleRequest) {
            var _ = channel.writeAndFlush(frame, channel.voidPromise());
            return;
        }
        framesPending++;
        var _ =
                channel.writeAndFlush(frame)
                        .addListener(_ -> {
                            framesPending--;
                            finishIfDone();
                        });
    }

    public DataPump pump() {
        return pump;
    }

    public ByteBufAllocator alloc() {
        return channel.alloc();
    }

    /**
     * Returns false as soon as {@link #abort} is called, even if the TCP connection is still
     * closing.
     */
    public boolean isOpen() {
        return !aborted && channel.isOpen();
    }

    /** Returns the outbound backlog caused by a slow peer, or 0 while the channel is writable. */
    public long bytesUnread() {
        return channel.bytesBeforeWritable();
    }

    /**
     * Signals the end of a request. A single-request lane shuts down its output after all pending
     * writes. A TCP lane stays open.
     */
    public void finish() {
        finishing = singleRequest;
        finishIfDone();
    }

    private void finishIfDone() {
        // Wait for pending writes, because QUIC's FIN would overtake writes blocked by flow
        // control.
        if (finishing && framesPending == 0 && pump.isIdle()) {
            finishing = false;
            // Defer this until the current read has finished. The library considers a stream
            // complete once its bytes are acknowledged and it has read the peer's FIN, and then
            // discards it along with our unsent FIN.
            channel.eventLoop().execute(this::endOutput);
        }
    }

    private void endOutput() {
        if (channel instanceof QuicStreamChannel stream
                && stream.isOpen()
                && !stream.isOutputShutdown()) {
            var _ = stream.shutdownOutput();
        }
    }

    /** Immediately closes the QUIC stream or the entire TCP connection. */
    public void abort() {
        if (aborted) {
            return;
        }
        aborted = true;
        if (channel instanceof QuicStreamChannel stream) {
            var _ = stream.shutdown(ABORTED_ERROR_CODE);
        }
        var _ = channel.close();
    }
}
