package io.cyxcloud.shardstore.client;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.FrameLane;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Receives the blocks that cover a range, verifies their checksums and returns only the requested
 * range.
 */
final class GetRequest extends Request<ByteBuf> {
    private final ShardId shard;
    private final int offset;
    private final int lengthBytes;
    private @Nullable ByteBufAllocator alloc;
    private Frame.@Nullable GetBegin getBegin;
    private @Nullable ByteBuf blocks;

    GetRequest(ShardId shard, int offset, int lengthBytes) {
        super(ShardSlice.coverBytesMax(offset, lengthBytes));
        this.shard = shard;
        this.offset = offset;
        this.lengthBytes = lengthBytes;
    }

    @Override
    Frame.RequestStart start() {
        return new Frame.Get(id, shard, offset, lengthBytes);
    }

    @Override
    void onStarted(FrameLane on) {
        alloc = on.alloc();
    }

    @Override
    boolean accept(Frame frame) {
        if (frame instanceof Frame.GetBegin begin && getBegin == null && alloc != null) {
            if (begin.firstBlock() != ShardSlice.firstBlockOf(offset)
                    || begin.lengthBytes() > costBytes
                    || begin.lengthBytes() < bytesNeeded()) {
                throw new ShardException(ShardFailure.PROTOCOL, "blocks outside the range");
            }
            getBegin = begin;
            blocks = alloc.directBuffer(begin.lengthBytes(), begin.lengthBytes());
            return begin.lengthBytes() == 0;
        }
        if (frame instanceof Frame.Data data && blocks != null) {
            if (data.bytes().readableBytes() > blocks.writableBytes()) {
                throw new ShardException(ShardFailure.PROTOCOL, "more DATA than announced");
            }
            blocks.writeBytes(data.bytes());
            return !blocks.isWritable();
        }
        throw unexpected(frame);
    }

    /** Returns the number of bytes from the start of the first block to the end of the range. */
    private int bytesNeeded() {
        return lengthBytes == 0 ? 0 : offset % ShardLimits.BLOCK_SIZE_BYTES + lengthBytes;
    }

    @Override
    void complete(@Nullable ShardException cause) {
        ByteBuf received = blocks;
        blocks = null;
        if (cause != null || received == null || getBegin == null) {
            if (received != null) {
                received.release();
            }
            future.completeExceptionally(
                    cause != null ? cause : new ShardException(ShardFailure.PROTOCOL, "no blocks"));
            return;
        }
        ShardSlice slice =
                new ShardSlice(received, getBegin.firstBlock(), getBegin.crcs().values());
        try {
            slice.verify();
        } catch (ShardException e) {
            received.release();
            future.completeExceptionally(
                    new ShardException(e.failure(), "shard " + shard + ": " + e.reason()));
            return;
        }
        completeWith(slice);
    }

    @Override
    void completeWith(@Nullable Object handlerResult) {
        ByteBuf range;
        try {
            range =
                    ((ShardSlice) Objects.requireNonNull(handlerResult))
                            .extractRange(offset, lengthBytes);
        } catch (ShardException e) {
            future.completeExceptionally(e);
            return;
        }
        if (!future.complete(range)) {
            range.release(); // The caller cancelled the future.
        }
    }
}
