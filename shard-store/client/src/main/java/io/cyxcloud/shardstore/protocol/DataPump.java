package io.cyxcloud.shardstore.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.ArrayDeque;

/**
 * Sends the bodies of many requests over one channel as round-robin DATA frames. Writes only while
 * the channel is writable, so a slow peer stalls only its own connection and little data is
 * buffered. Confined to the channel's event loop.
 *
 * <p>A body is done when it is fully sent or stopped and the channel has released all of its
 * slices. Its buffer is then released and its callback runs. This happens exactly once, because a
 * closing channel fails its pending writes.
 */
public final class DataPump {
    private final Channel channel;
    private final Runnable onDrained;
    private final ArrayDeque<Body> bodies = new ArrayDeque<>();
    private int frameBytesMax = FrameFormat.BODY_SIZE_BYTES_MAX;
    private boolean pumping;
    private int writesPending;
    private long progressNanos = System.nanoTime();

    /**
     * Creates a pump.
     *
     * @param onDrained runs on the event loop when the channel has released the last slice
     */
    DataPump(Channel channel, Runnable onDrained) {
        this.channel = channel;
        this.onDrained = onDrained;
    }

    /** One in-flight body. */
    public final class Body {
        private final long requestId;
        private final ByteBuf bytes;
        private final Runnable onDone;
        private int writes;
        private boolean ended;
        private boolean stopped;

        private Body(long requestId, ByteBuf bytes, Runnable onDone) {
            this.requestId = requestId;
            this.bytes = bytes;
            this.onDone = onDone;
        }

        /**
         * Stops sending. The callback runs once the channel has released all slices of this body.
         */
        public void stop() {
            stopped = true;
            bodies.remove(this);
            finishIfDone();
        }

        /** Returns whether the channel still holds slices of this body. */
        public boolean inChannel() {
            return writes > 0;
        }

        private void finishIfDone() {
            if (!ended && writes == 0 && (stopped || !bytes.isReadable())) {
                ended = true;
                bytes.release();
                onDone.run();
            }
        }

        private void writeFrame() {
            int length = Math.min(bytes.readableBytes(), frameBytesMax);
            var frame = new Frame.Data(requestId, bytes.readRetainedSlice(length));
            if (bytes.isReadable()) {
                bodies.add(this);
            }
            writes++;
            writesPending++;
            var _ =
                    channel.write(frame)
                            .addListener(_ -> {
                                progressNanos = System.nanoTime();
                                writes--;
                                writesPending--;
                                finishIfDone();
                                if (isIdle()) {
                                    onDrained.run();
                                }
                            });
        }
    }

    /** Limits DATA frames to the largest body that the peer accepts, in bytes. */
    public void limitFrames(int bodyBytesMax) {
        frameBytesMax = Math.min(frameBytesMax, bodyBytesMax);
    }

    /**
     * Queues a body and takes over one reference of {@code bytes}. Call {@link #pump()} afterwards.
     *
     * @param onDone runs once on the event loop, after {@code bytes} is released
     */
    public Body send(long requestId, ByteBuf bytes, Runnable onDone) {
        if (isIdle()) {
            progressNanos = System.nanoTime();
        }
        Body body = new Body(requestId, bytes, onDone);
        if (bytes.isReadable()) {
            bodies.add(body);
        } else {
            body.finishIfDone();
        }
        return body;
    }

    /**
     * Writes while the channel is writable, then flushes. Also call this when writability changes.
     */
    public void pump() {
        if (pumping) {
            return; // A write can fire a writability event that reenters this method.
        }
        pumping = true;
        try {
            boolean wrote = true;
            while (wrote) {
                wrote = false;
                while (!bodies.isEmpty() && channel.isActive() && channel.isWritable()) {
                    bodies.remove().writeFrame();
                    wrote = true;
                }
                channel.flush();
            }
        } finally {
            pumping = false;
        }
    }

    /** Stops all queued bodies. Call after the channel has closed. */
    public void close() {
        while (!bodies.isEmpty()) {
            bodies.peek().stop();
        }
    }

    public boolean isIdle() {
        return bodies.isEmpty() && writesPending == 0;
    }

    /**
     * Returns the {@link System#nanoTime()} of the last completed write. Not meaningful while idle.
     */
    public long progressNanos() {
        return progressNanos;
    }
}
