package io.cyxcloud.ingest.core;

import java.util.ArrayList;
import java.util.List;

/**
 * Maps the bytes of a chunk to its data shards. The bytes are split into stripes, and each stripe
 * into k equal cells. Shard i is the concatenation of cell i of every stripe. The cells of the last
 * stripe are only as large as needed, so a chunk has fewer than k bytes of padding.
 *
 * <pre>
 *            stripe 0   stripe 1   last
 * shard 0  |    0     |    3     | 6 |      k = 3; the numbers give the order of the bytes
 * shard 1  |    1     |    4     | 7 |
 * shard 2  |    2     |    5     | 8 |
 * </pre>
 *
 * @param dataShards k
 * @param shardBytes the length of every shard
 * @param cellBytes the length of a cell in all stripes but the last
 */
public record StripeLayout(int dataShards, int shardBytes, int cellBytes) {
    /** A stream of up to this many bytes is one stripe, with room for its tags and a label. */
    public static final int ONE_STRIPE_BYTES = 1 << 20;

    /** Disks checksum shards in blocks of this size, and accept pieces of whole blocks. */
    private static final int BLOCK_BYTES = 64 << 10;

    public StripeLayout {
        if (dataShards < 1 || shardBytes < 1 || cellBytes < 1) {
            throw new IllegalArgumentException(
                    "invalid layout: %d shards of %d bytes in cells of %d"
                            .formatted(dataShards, shardBytes, cellBytes));
        }
    }

    /** Returns the layout of a stream's chunk. */
    public static StripeLayout ofStream(int dataShards, int shardBytes) {
        return new StripeLayout(dataShards, shardBytes, streamCellBytes(dataShards));
    }

    /** Returns the layout in which data shard i is the i-th k-th of the bytes. */
    public static StripeLayout ofOneStripe(int dataShards, int shardBytes) {
        return new StripeLayout(dataShards, shardBytes, shardBytes);
    }

    /**
     * Returns the cell size of streams: the fewest blocks that make a stripe larger than {@link
     * #ONE_STRIPE_BYTES}. It is part of the storage format.
     */
    public static int streamCellBytes(int dataShards) {
        return (ONE_STRIPE_BYTES / BLOCK_BYTES / dataShards + 1) * BLOCK_BYTES;
    }

    /** Returns the data bytes of a full stripe. */
    public int stripeBytes() {
        return dataShards * cellBytes;
    }

    /** Returns the length of the chunk, including padding. */
    public int paddedBytes() {
        return dataShards * shardBytes;
    }

    /** Returns the index of the shard that holds the byte at a position in the chunk. */
    public int shardOf(int position) {
        return position % stripeBytes() / cellBytesAt(position);
    }

    /** Returns the number of bytes from a position to the end of its cell. */
    public int bytesLeftInCell(int position) {
        int cell = cellBytesAt(position);
        return cell - position % stripeBytes() % cell;
    }

    /** Returns how many bytes of a shard precede a position, which may be the end of the chunk. */
    public int offsetInShard(int shard, int position) {
        int cell = cellBytesAt(position);
        int inCell = Math.clamp(position % stripeBytes() - (long) shard * cell, 0, cell);
        return position / stripeBytes() * cellBytes + inCell;
    }

    /**
     * Returns the shard ranges that hold exactly the bytes {@code from} to {@code to} (exclusive),
     * in shard order and with at most one per shard.
     */
    public List<ShardRange> ranges(int from, int to) {
        if (from < 0 || to <= from || to > paddedBytes()) {
            throw new IndexOutOfBoundsException(from + ".." + to + " of " + paddedBytes());
        }
        List<ShardRange> ranges = new ArrayList<>();
        for (int shard = 0; shard < dataShards; shard++) {
            int offset = offsetInShard(shard, from);
            int end = offsetInShard(shard, to);
            if (end > offset) {
                ranges.add(new ShardRange(shard, offset, end - offset));
            }
        }
        return ranges;
    }

    private int cellBytesAt(int position) {
        return Math.min(cellBytes, shardBytes - position / stripeBytes() * cellBytes);
    }
}
