package io.cyxcloud.ingest.read;

import io.cyxcloud.ingest.core.ShardRange;
import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCountUtil;
import java.util.List;

/**
 * The fetched bytes of a chunk, with one buffer per shard range. The buffers are in shard order, so
 * they form consecutive bytes of the encrypted chunk. Must be closed. Not thread-safe.
 */
public final class ChunkPieces implements AutoCloseable {
    private final List<ShardRange> ranges;
    private final List<ByteBuf> pieces;
    private final List<Integer> sources;
    private boolean closed;

    /**
     * Takes ownership of the pieces. Piece i holds the bytes of range i.
     *
     * @param sources indexes of the shards from which bytes were received
     */
    ChunkPieces(List<ShardRange> ranges, List<ByteBuf> pieces, List<Integer> sources) {
        this.ranges = ranges;
        this.pieces = pieces;
        this.sources = sources;
    }

    /**
     * Copies encrypted bytes into an array.
     *
     * @param offset relative to the first byte of the first range
     */
    public void copy(int offset, byte[] into, int length) {
        int at = offset;
        int done = 0;
        for (int i = 0; done < length; i++) {
            int size = ranges.get(i).length();
            if (at < size) {
                int part = Math.min(size - at, length - done);
                ByteBuf piece = pieces.get(i);
                piece.getBytes(piece.readerIndex() + at, into, done, part);
                done += part;
                at += part;
            }
            at -= size;
        }
    }

    /** Returns piece {@code index} without retaining it. */
    public ByteBuf piece(int index) {
        return pieces.get(index);
    }

    /** Returns the indexes of all shards from which bytes were received, including unused ones. */
    public List<Integer> sources() {
        return sources;
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            pieces.forEach(ReferenceCountUtil::release);
        }
    }
}
