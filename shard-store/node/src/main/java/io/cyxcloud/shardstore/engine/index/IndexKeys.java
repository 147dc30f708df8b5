package io.cyxcloud.shardstore.engine.index;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * Encodes the keys and small values of the index. Pure. The first byte is the key type:
 *
 * <pre>
 *   s SHARD           position, size and hash of a shard
 *   t SHARD           position of the shard's tombstone
 *   d SHARD POSITION  size of a dead record of the shard
 *   w SHARD           the shard is deleted, and its dead records are not yet wiped
 *   l SEGMENT         live bytes in the segment
 *   f SEGMENT         the segment is obsolete and its file may be deleted
 *   m c, m p, m u     log positions: checkpoint and reservations, published, scrubbed
 *   m s               checksum of the shards' ids
 *   m v               index format version
 * </pre>
 */
final class IndexKeys {
    static final byte[] SHARDS = {'s'};
    static final byte[] WIPES = {'w'};
    static final byte[] LIVE = {'l'};
    static final byte[] OBSOLETE = {'f'};
    static final byte[] FORMAT = {'m', 'v'};
    static final byte[] CHECKPOINT = {'m', 'c'};
    static final byte[] PUBLISHED = {'m', 'p'};
    static final byte[] CHECKSUM = {'m', 's'};
    static final byte[] SCRUBBED = {'m', 'u'};

    /** Stream id, chunk index and shard index. */
    private static final int SHARD_BYTES = 2 * Long.BYTES + Integer.BYTES + Short.BYTES;

    private static final int POINT_BYTES = 2 * Long.BYTES;

    private IndexKeys() {}

    static byte[] shard(ShardId shard) {
        return put('s', shard, 0).array();
    }

    static byte[] tombstone(ShardId shard) {
        return put('t', shard, 0).array();
    }

    static byte[] deadPrefix(ShardId shard) {
        return put('d', shard, 0).array();
    }

    static byte[] dead(ShardIndex.DeadRecord dead) {
        return put('d', dead.shard(), POINT_BYTES).put(encode(dead.position())).array();
    }

    static byte[] wipe(ShardId shard) {
        return put('w', shard, 0).array();
    }

    static byte[] live(long segment) {
        return segment('l', segment);
    }

    static byte[] obsolete(long segment) {
        return segment('f', segment);
    }

    static ShardId shard(byte[] key) {
        ByteBuffer in = ByteBuffer.wrap(key, 1, SHARD_BYTES);
        StreamId stream = new StreamId(new UUID(in.getLong(), in.getLong()));
        return new ShardId(new ChunkId(stream, in.getInt()), in.getShort());
    }

    static ShardIndex.DeadRecord dead(byte[] key, byte[] value) {
        LogPoint at = point(Arrays.copyOfRange(key, 1 + SHARD_BYTES, key.length));
        return new ShardIndex.DeadRecord(shard(key), at, number(value));
    }

    static long segment(byte[] key) {
        return ByteBuffer.wrap(key).getLong(1);
    }

    static byte[] encode(LogPoint point) {
        return ByteBuffer.allocate(POINT_BYTES)
                .putLong(point.segment())
                .putLong(point.offset())
                .array();
    }

    static byte[] encode(LogPoint checkpoint, List<LogPoint> reservations) {
        ByteBuffer out = ByteBuffer.allocate((1 + reservations.size()) * POINT_BYTES);
        out.putLong(checkpoint.segment()).putLong(checkpoint.offset());
        for (LogPoint at : reservations) {
            out.putLong(at.segment()).putLong(at.offset());
        }
        return out.array();
    }

    static List<LogPoint> reservations(byte[] checkpoint) {
        ByteBuffer in = ByteBuffer.wrap(checkpoint).position(POINT_BYTES);
        List<LogPoint> positions = new ArrayList<>();
        while (in.hasRemaining()) {
            positions.add(new LogPoint(in.getLong(), in.getLong()));
        }
        return positions;
    }

    static LogPoint point(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        return new LogPoint(in.getLong(), in.getLong());
    }

    static byte[] encode(Long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    static long number(byte[] value) {
        return ByteBuffer.wrap(value).getLong();
    }

    /** Returns the smallest key after all keys with this prefix. */
    static byte[] successor(byte[] prefix) {
        int length = prefix.length;
        while (prefix[length - 1] == (byte) 0xFF) { // The key type is a letter.
            length--;
        }
        byte[] next = Arrays.copyOf(prefix, length);
        next[length - 1]++;
        return next;
    }

    private static ByteBuffer put(char kind, ShardId shard, int moreBytes) {
        UUID stream = shard.chunk().stream().value();
        return ByteBuffer.allocate(1 + SHARD_BYTES + moreBytes)
                .put((byte) kind)
                .putLong(stream.getMostSignificantBits())
                .putLong(stream.getLeastSignificantBits())
                .putInt(shard.chunk().index())
                .putShort((short) shard.index());
    }

    private static byte[] segment(char kind, long segment) {
        return ByteBuffer.allocate(1 + Long.BYTES).put((byte) kind).putLong(segment).array();
    }
}
