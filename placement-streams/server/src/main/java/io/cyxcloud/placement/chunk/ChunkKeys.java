package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.api.query.CompactionReason;
import io.cyxcloud.placement.store.KeyBuilder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.kafka.common.utils.Bytes;

/**
 * Builds the keys of the chunk store; {@link StoreKeys} has the conventions. Sizes are in bytes.
 *
 * <pre>
 * 'C', 'E', 'F', 'G'                              copies; see {@link CopyKeys}
 * 'D'  stream(16)                                 index of released and unplaced streams, and of
 *                                                 packs with purged or uncommitted entries
 * 'M'  stream(16) removed(8) version(16)          member of a pack; removed is 0 while it exists
 * 'P'  reason(1) since(8) stream(16)              index of packs to compact; no value
 * 'T'  partition(4)                               latest history trim of an object partition
 * 'W'                                             a scan for trimmed streams is pending; no value
 * 'c'  stream(16) index(4)                        chunk
 * 'd'  disk                                       sums of its stored shards, and of those to replace
 * 'e'  owned(1) stream(16) index(4)               index of erased chunks; no value
 * 'e'  0x02 stream(16) index(4)                   time of a deletion that preceded the release
 * 'f'  partition(4)                               watermark of an object partition
 * 'g'                                             down and draining disks
 * 'h'  escaped-disk stream(16)                    index of streams with a current, former or
 *                                                 planned shard on the disk; no value
 * 'n'  coding                                     counters of chunks by level
 * 'q'  due(8) stream(16)                          index of streams by due time; no value
 * 't'  stream(16)                                 stream
 * 'u'  disk                                       the scan in 'w' changes levels; 1 if only those
 * 'w'  disk                                       position of the scan over the disk's chunks
 * </pre>
 */
final class ChunkKeys {
    private static final int UUID_BYTES = 16;

    private ChunkKeys() {}

    static Bytes chunk(StreamId stream, int index) {
        return new KeyBuilder('c').uuid(stream.value()).number(index, 4).key();
    }

    /** Returns the key prefix of all chunks of a stream. */
    static Bytes chunks(StreamId stream) {
        return new KeyBuilder('c').uuid(stream.value()).key();
    }

    /** Extracts the stream id from a chunk key. */
    static StreamId chunkStream(Bytes row) {
        ByteBuffer key = ByteBuffer.wrap(row.get(), 1, UUID_BYTES);
        return new StreamId(new UUID(key.getLong(), key.getLong()));
    }

    /** Extracts the chunk index from a chunk key. */
    static int chunkIndex(Bytes row) {
        return ByteBuffer.wrap(row.get()).getInt(1 + UUID_BYTES);
    }

    static KeyBuilder erased(boolean wasOwned) {
        return new KeyBuilder('e').number(wasOwned ? 1 : 0, 1);
    }

    static Bytes erased(boolean wasOwned, ChunkId chunk) {
        return erased(wasOwned).uuid(chunk.stream().value()).number(chunk.index(), 4).key();
    }

    static Bytes earlyDeletion(ChunkId chunk) {
        return new KeyBuilder('e')
                .number(2, 1)
                .uuid(chunk.stream().value())
                .number(chunk.index(), 4)
                .key();
    }

    static ChunkId erasedChunk(Bytes row) {
        ByteBuffer key = ByteBuffer.wrap(row.get()).position(2);
        return new ChunkId(new StreamId(new UUID(key.getLong(), key.getLong())), key.getInt());
    }

    static Bytes due(long dueMs, StreamId stream) {
        return new KeyBuilder('q').number(dueMs).uuid(stream.value()).key();
    }

    /** Returns the exclusive upper bound of the keys of streams that are due before a time. */
    static Bytes dueBefore(long dueMs) {
        return new KeyBuilder('q').number(dueMs).key();
    }

    /** Extracts the stream id from a due index key. */
    static StreamId dueStream(Bytes row) {
        ByteBuffer key = ByteBuffer.wrap(row.get(), 1 + Long.BYTES, UUID_BYTES);
        return new StreamId(new UUID(key.getLong(), key.getLong()));
    }

    static Bytes watermark(int partition) {
        return new KeyBuilder('f').number(partition, 4).key();
    }

    static Bytes stream(StreamId stream) {
        return new KeyBuilder('t').uuid(stream.value()).key();
    }

    static Bytes disksDown() {
        return new KeyBuilder('g').key();
    }

    static Bytes streamOnDisk(DiskId disk, StreamId stream) {
        return new KeyBuilder('h').escaped(disk.value()).uuid(stream.value()).key();
    }

    /** Returns the key prefix of all streams on a disk. */
    static Bytes streamsOnDisk(DiskId disk) {
        return new KeyBuilder('h').escaped(disk.value()).key();
    }

    /** Extracts the stream id from a key of any index. */
    static StreamId indexedStream(Bytes row) {
        ByteBuffer key = ByteBuffer.wrap(row.get(), row.get().length - UUID_BYTES, UUID_BYTES);
        return new StreamId(new UUID(key.getLong(), key.getLong()));
    }

    static Bytes diskScan(DiskId disk) {
        return new KeyBuilder('w').text(disk.value()).key();
    }

    static Bytes recount(DiskId disk) {
        return new KeyBuilder('u').text(disk.value()).key();
    }

    static Bytes diskSums(DiskId disk) {
        return new KeyBuilder('d').text(disk.value()).key();
    }

    /** Extracts the disk id from a disk scan key. */
    static DiskId diskOfScanKey(Bytes row) {
        byte[] bytes = row.get();
        return new DiskId(new String(bytes, 1, bytes.length - 1, StandardCharsets.UTF_8));
    }

    static Bytes suspect(StreamId stream) {
        return new KeyBuilder('D').uuid(stream.value()).key();
    }

    static Bytes trim(int partition) {
        return new KeyBuilder('T').number(partition, 4).key();
    }

    static Bytes trimScan() {
        return new KeyBuilder('W').key();
    }

    static Bytes member(StreamId pack, long removedMs, VersionId version) {
        return new KeyBuilder('M').uuid(pack.value()).number(removedMs).uuid(version.value()).key();
    }

    /** Returns the key prefix of all members of a pack. */
    static Bytes members(StreamId pack) {
        return new KeyBuilder('M').uuid(pack.value()).key();
    }

    /** Extracts the removal time in Unix ms from a member's key. */
    static long memberRemovedMs(Bytes row) {
        return ByteBuffer.wrap(row.get()).getLong(1 + UUID_BYTES);
    }

    static VersionId memberVersion(Bytes row) {
        ByteBuffer key = ByteBuffer.wrap(row.get(), 1 + UUID_BYTES + Long.BYTES, UUID_BYTES);
        return new VersionId(new UUID(key.getLong(), key.getLong()));
    }

    static Bytes compaction(CompactionReason reason, long sinceMs, StreamId pack) {
        return compactions(reason).number(sinceMs).uuid(pack.value()).key();
    }

    /**
     * Returns the exclusive upper bound of the keys of packs that a reason applied to before a
     * time.
     */
    static Bytes compactionsBefore(CompactionReason reason, long sinceMs) {
        return compactions(reason).number(Math.max(0, sinceMs)).key();
    }

    static KeyBuilder compactions(CompactionReason reason) {
        char code =
                switch (reason) {
                    case PURGE -> 'p';
                    case GARBAGE -> 'g';
                    case SMALL -> 's';
                    case EXPIRED -> 'e';
                };
        return new KeyBuilder('P').number(code, 1);
    }
}
