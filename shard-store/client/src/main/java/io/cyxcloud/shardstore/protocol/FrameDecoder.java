package io.cyxcloud.shardstore.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a connection's bytes into {@link Frame}s. DATA is forwarded in slices as it arrives, so
 * at most one small frame is buffered. Invalid input never throws: the frame is skipped and
 * reported as {@link Frame.Malformed}. If the frame length is invalid, all further input is dropped
 * and the connection must close. One instance per connection, confined to its event loop.
 */
public final class FrameDecoder extends ByteToMessageDecoder {
    private long dataRequestId;
    private int dataBytesRemaining;
    private int skipBytesRemaining;
    private boolean broken;

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        read(in, out);
    }

    /** Performs one decoding step. Consumes nothing if more bytes are needed. */
    void read(ByteBuf in, List<Object> out) {
        if (broken) {
            in.skipBytes(in.readableBytes());
        } else if (skipBytesRemaining > 0) {
            int count = Math.min(skipBytesRemaining, in.readableBytes());
            in.skipBytes(count);
            skipBytesRemaining -= count;
        } else if (dataBytesRemaining > 0) {
            int count = Math.min(dataBytesRemaining, in.readableBytes());
            dataBytesRemaining -= count;
            out.add(new Frame.Data(dataRequestId, in.readRetainedSlice(count)));
        } else if (in.readableBytes() >= FrameFormat.HEADER_SIZE_BYTES) {
            Frame frame = decodeFrame(in);
            if (frame != null) {
                out.add(frame);
            }
        }
    }

    /**
     * Returns the next frame, or null if more bytes are needed or the frame is DATA, which is
     * streamed.
     */
    private @Nullable Frame decodeFrame(ByteBuf in) {
        int start = in.readerIndex();
        int length = in.getInt(start);
        if (length < 0 || length > FrameFormat.BODY_SIZE_BYTES_MAX) {
            broken = true;
            in.skipBytes(in.readableBytes());
            return new Frame.Malformed(0, "frame body of " + Integer.toUnsignedString(length));
        }
        FrameType type = FrameType.ofCode(in.getUnsignedByte(start + 4));
        long id = in.getLong(start + 8);
        String error = headerError(type, in.getUnsignedByte(start + 5), length, id);
        if (error != null || type == null) {
            in.skipBytes(FrameFormat.HEADER_SIZE_BYTES);
            skipBytesRemaining = length;
            return new Frame.Malformed(Math.max(0, id), String.valueOf(error));
        }
        if (type == FrameType.DATA) {
            in.skipBytes(FrameFormat.HEADER_SIZE_BYTES);
            dataRequestId = id;
            dataBytesRemaining = length;
            return null;
        }
        if (in.readableBytes() < FrameFormat.HEADER_SIZE_BYTES + length) {
            return null;
        }
        in.skipBytes(FrameFormat.HEADER_SIZE_BYTES);
        ByteBuf body = in.readSlice(length);
        try {
            return FrameFormat.decode(type, id, body, length);
        } catch (IllegalArgumentException e) {
            return new Frame.Malformed(id, type + ": " + e.getMessage());
        }
    }

    private static @Nullable String headerError(
            @Nullable FrameType type, int flags, int length, long id) {
        if (type == null) {
            return "unknown frame type";
        }
        if (length < type.bodyBytesMin || length > type.bodyBytesMax) {
            return type + " of " + length + " bytes";
        }
        if (flags != 0) {
            return type + " with unknown flags " + flags;
        }
        boolean connectionLevel = type == FrameType.HELLO || type == FrameType.ERROR;
        if (id < 0 || (id == 0 && !connectionLevel)) {
            return type + " with request id " + Long.toUnsignedString(id);
        }
        return null;
    }
}
