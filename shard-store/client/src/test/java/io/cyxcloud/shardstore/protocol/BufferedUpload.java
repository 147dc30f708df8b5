package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.value.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a destination that only stores whole shards: copies the pieces into one buffer and stores
 * that at the end. Holds the entire shard in memory. One caller at a time.
 */
public final class BufferedUpload implements ShardUpload {
    private final int lengthBytesMax;
    private final BiFunction<ByteBuf, Bytes, CompletableFuture<Void>> put;
    private @Nullable ByteBuf shard;
    private boolean ended;

    /**
     * Creates an upload.
     *
     * @param put stores the shard with its hash and releases the buffer
     */
    public BufferedUpload(
            int lengthBytesMax, BiFunction<ByteBuf, Bytes, CompletableFuture<Void>> put) {
        this.lengthBytesMax = lengthBytesMax;
        this.put = put;
    }

    @Override
    public CompletableFuture<Void> write(ByteBuf bytes) {
        try {
            int written = shard == null ? 0 : shard.readableBytes();
            if (ended
                    || written % ShardLimits.BLOCK_SIZE_BYTES != 0
                    || bytes.readableBytes() > lengthBytesMax - written) {
                return reject("the piece follows the end of the shard or exceeds its length");
            }
            if (shard == null) {
                shard = ByteBufAllocator.DEFAULT.directBuffer(bytes.readableBytes());
            }
            shard.writeBytes(bytes, bytes.readerIndex(), bytes.readableBytes());
            return CompletableFuture.completedFuture(null);
        } finally {
            bytes.release();
        }
    }

    @Override
    public CompletableFuture<Void> finish(Bytes blake3) {
        ByteBuf whole = shard;
        if (whole == null) {
            return reject("the upload is empty or has ended");
        }
        shard = null;
        ended = true;
        return put.apply(whole, blake3);
    }

    @Override
    public void abort() {
        ended = true;
        if (shard != null) {
            shard.release();
            shard = null;
        }
    }

    /** Returns this upload as the storing end of another one. */
    public ShardReceiver asReceiver() {
        return new ShardReceiver() {
            @Override
            public CompletableFuture<Void> write(ShardSlice piece) {
                return BufferedUpload.this.write(piece.blocks());
            }

            @Override
            public CompletableFuture<Void> finish(Bytes blake3) {
                return BufferedUpload.this.finish(blake3);
            }

            @Override
            public void abort() {
                BufferedUpload.this.abort();
            }
        };
    }

    private CompletableFuture<Void> reject(String reason) {
        abort();
        return CompletableFuture.failedFuture(new ShardException(ShardFailure.REJECTED, reason));
    }
}
