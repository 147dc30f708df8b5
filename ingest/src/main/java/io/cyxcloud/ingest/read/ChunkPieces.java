package io.cyxcloud.ingest.read;

import io.cyxcloud.ingest.core.StripeLayout;
import io.netty.buffer.ByteBuf;

/** Presents fetched shard ranges as consecutive bytes of their chunk. Not thread-safe. */
public final class ChunkPieces implements AutoCloseable {
    private final FetchedRanges ranges;
    private final StripeLayout layout;
    private final int from;

    /**
     * Takes ownership of the ranges.
     *
     * @param from the position of the first fetched byte in the chunk
     */
    ChunkPieces(FetchedRanges ranges, StripeLayout layout, int from) {
        this.ranges = ranges;
        this.layout = layout;
        this.from = from;
    }

    /**
     * Copies bytes to the start of an array.
     *
     * @param offset relative to the first fetched byte
     */
    public void copy(int offset, byte[] into, int length) {
        for (int done = 0; done < length; ) {
            int position = from + offset + done;
            int shard = layout.shardOf(position);
            int count = Math.min(length - done, layout.bytesLeftInCell(position));
            int at = layout.offsetInShard(shard, position) - ranges.offset(shard);
            ByteBuf bytes = ranges.bytes(shard);
            bytes.getBytes(bytes.readerIndex() + at, into, done, count);
            done += count;
        }
    }

    boolean isClosed() {
        return ranges.isClosed();
    }

    @Override
    public void close() {
        ranges.close();
    }
}
