package io.cyxcloud.ingest.read;

import io.cyxcloud.ingest.core.ShardRange;
import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCountUtil;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The result of a fetch: one range of each needed shard. Must be closed. Not thread-safe. */
public final class FetchedRanges implements AutoCloseable {
    private final @Nullable ByteBuf[] bytes;
    private final int[] offsets;
    private final BitSet sources;
    private boolean closed;

    FetchedRanges(int shardCount, BitSet sources) {
        this.bytes = new @Nullable ByteBuf[shardCount];
        this.offsets = new int[shardCount];
        this.sources = sources;
    }

    /** Takes ownership of the bytes of a range. */
    void put(ShardRange range, ByteBuf content) {
        bytes[range.index()] = content;
        offsets[range.index()] = range.offset();
    }

    boolean has(int shard) {
        return bytes[shard] != null;
    }

    /** Returns the bytes of a shard's range without retaining them. */
    public ByteBuf bytes(int shard) {
        return Objects.requireNonNull(bytes[shard]);
    }

    /** Returns the offset of a shard's range within the shard. */
    int offset(int shard) {
        return offsets[shard];
    }

    /** Returns the indexes of all shards from which bytes were received, including unused ones. */
    public BitSet sources() {
        return sources;
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
        for (int shard = 0; shard < bytes.length; shard++) {
            ReferenceCountUtil.release(bytes[shard]);
            bytes[shard] = null;
        }
    }
}
