package io.cyxcloud.placement.store;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;

import org.apache.kafka.common.utils.Bytes;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;

/**
 * Builds and parses the keys of store rows. The first byte selects the table, so that a partition's
 * rows and its applied offsets share one store, one changelog and one write order.
 *
 * <pre>
 * 0x00 source                                     offset and checksum of the last record applied
 * 0x00 0x7e                                       offset of the last command that had events
 * 0x00 0x7f                                       offset up to which events were emitted before
 *                                                 this store was created
 * 'A'                                             responses to recent admin commands
 * 'B'  escaped-owner name                         index of buckets by owner; no value
 * 'C'  [escaped-owner]                            bucket count of the owner or of the cluster
 * 'E'  kind name                                  policies, groups, roles; kind: U, G, R or P
 * 'H'                                             log time of the last command, Unix ms
 * 'K'                                             log time's distance from the brokers' clock
 * 'L'  bucket(16)                                 lifecycle configuration
 * 'N'  bucket(16)                                 notification configuration
 * 'R'  partition(4)                               checksum of the references sent to, or received
 *                                                 from, that partition
 * 'S'  bucket(16)                                 stored size of the bucket
 * 'T'  partition(4)                               latest history trim of an object partition
 * 'W'                                             a scan for trimmed streams is pending; no value
 * 'Y'                                             history trim cutoff, Unix ms
 * 'X'  bucket(16) escaped-key                     time of the key's latest erasure
 * 'a'  access-key                                 owner of the access key
 * 'b'  name                                       bucket
 * 'c'  stream(16) index(4)                        chunk
 * 'd'  escaped-name setting                       configuration document of a bucket
 * 'e'  name                                       user
 * 'g'                                             down and draining nodes
 * 'h'  escaped-node stream(16)                    index of streams with a current, former or
 *                                                 planned shard on the node; no value
 * 'i'  bucket(16) escaped-key ~sequence(8)        inline ciphertext of a small object's version
 * 'f'  partition(4)                               watermark of an object partition
 * 'j'  bucket(16) escaped-key version(16)         inline ciphertext of a removed version
 * 'k'  bucket(16) escaped-key until(8) offset(8)  history row, superseded by that command
 * 'l'  command(16)                                reply to a recent identity command
 * 'm'                                             cluster map
 * 'n'  bucket(16) escaped-key                     sequence of the null version, if it is in 'v'
 * 'o'  bucket(16) key                             current version, if it is an object; UTF-8, so
 *                                                 scans are in S3 order
 * 'p'  bucket(16) escaped-key upload(16) part(2)  part
 * 'q'  due(8) stream(16)                          index of streams by due time; no value
 * 'r'  bucket(16)                                 bucket rules
 * 's'  bucket(16)                                 bucket fence
 * 't'  stream(16)                                 stream
 * 'u'  bucket(16) escaped-key upload(16)          upload
 * 'v'  bucket(16) escaped-key ~sequence(8)        noncurrent versions and delete markers, newest
 *                                                 first
 * 'w'  node                                       position of the scan over the node's chunks
 * 'x'  until(8) row-key                           purge index for 'k' and 'j'; no value
 * 'y'                                             history purge cutoff, Unix ms
 * 'z'  offset(8) command(16)                      index of 'l' by offset; no value
 * </pre>
 *
 * <p>A version is in either 'o' or 'v', never both. The newest version is in 'o' unless it is a
 * delete marker. An object listing therefore reads neither noncurrent versions nor deleted keys.
 *
 * <p>An escaped key encodes 0x00 as 0x00 0xFF and ends with 0x00 0x00, which preserves key order
 * when more fields follow.
 */
public final class StoreKeys {
    public static final char USERS = 'e';
    public static final char ENTITIES = 'E';
    public static final char LIFECYCLES = 'L';
    static final char SIZES = 'S';
    public static final char DECIDED_AT = 'z';

    /** A position index that no source topic uses. */
    private static final int EMITTED_UP_TO = 0x7f;

    private static final int LAST_EMITTED = 0x7e;

    private static final int UUID_BYTES = 16;
    private static final int SEQUENCE_BYTES = 8;

    private StoreKeys() {}

    static Bytes position(int source) {
        return Bytes.wrap(new byte[] {0, (byte) source});
    }

    /**
     * Returns the key of the offset up to which events were emitted before this store was created.
     */
    public static Bytes emittedUpTo() {
        return position(EMITTED_UP_TO);
    }

    static Bytes time() {
        return table('H');
    }

    public static Bytes lastEmitted() {
        return position(LAST_EMITTED);
    }

    /**
     * Returns whether the row describes the topics that a running task reads and writes, rather
     * than metadata.
     */
    static boolean isTaskBookkeeping(Bytes key) {
        return key.get()[0] == 0;
    }

    public static Bytes referenceChecksum(int otherPartition) {
        return new Builder('R').number(otherPartition, 4).key();
    }

    public static Bytes bucket(String name) {
        return new Builder('b').text(name).key();
    }

    public static Bytes ownedBucket(String owner, String name) {
        return new Builder('B').escaped(owner).text(name).key();
    }

    public static Bytes bucketCount() {
        return table('C');
    }

    public static Bytes bucketCount(String owner) {
        return new Builder('C').escaped(owner).key();
    }

    public static Bytes user(String name) {
        return new Builder(USERS).text(name).key();
    }

    /** Returns the key prefix of all entities of a kind. */
    public static Bytes entities(EntityKind kind) {
        return new Builder(ENTITIES).letter(kind).key();
    }

    public static Bytes entity(Entity entity) {
        return new Builder(ENTITIES).letter(entity.kind()).text(entity.name()).key();
    }

    public static Bytes accessKey(String accessKey) {
        return new Builder('a').text(accessKey).key();
    }

    public static Bytes decided(CommandId command) {
        return new Builder('l').uuid(command.value()).key();
    }

    public static Bytes decidedAt(long offset, CommandId command) {
        return new Builder(DECIDED_AT).number(offset).uuid(command.value()).key();
    }

    /** Returns the exclusive upper bound of the index keys of decisions before an offset. */
    public static Bytes decidedBefore(long offset) {
        return new Builder(DECIDED_AT).number(offset).key();
    }

    /** Extracts the command id from a key built by {@link #decidedAt}. */
    public static CommandId decidedCommand(Bytes row) {
        ByteBuffer key = ByteBuffer.wrap(row.get(), 1 + Long.BYTES, UUID_BYTES);
        return new CommandId(new UUID(key.getLong(), key.getLong()));
    }

    public static Bytes chunk(StreamId stream, int index) {
        return new Builder('c').uuid(stream.value()).number(index, 4).key();
    }

    /** Returns the key prefix of all chunks of a stream. */
    public static Bytes chunks(StreamId stream) {
        return new Builder('c').uuid(stream.value()).key();
    }

    /** Extracts the chunk index from a chunk key. */
    public static int chunkIndex(Bytes row) {
        return ByteBuffer.wrap(row.get()).getInt(1 + UUID_BYTES);
    }

    public static Bytes due(long dueMs, StreamId stream) {
        return new Builder('q').number(dueMs).uuid(stream.value()).key();
    }

    /** Returns the exclusive upper bound of the keys of streams that are due before a time. */
    public static Bytes dueBefore(long dueMs) {
        return new Builder('q').number(dueMs).key();
    }

    /** Extracts the stream id from a due index key. */
    public static StreamId dueStream(Bytes row) {
        ByteBuffer key = ByteBuffer.wrap(row.get(), 1 + Long.BYTES, UUID_BYTES);
        return new StreamId(new UUID(key.getLong(), key.getLong()));
    }

    /** Extracts the due time in Unix ms from a due index key. */
    public static long dueMs(Bytes row) {
        return ByteBuffer.wrap(row.get()).getLong(1);
    }

    public static Bytes watermark(int partition) {
        return new Builder('f').number(partition, 4).key();
    }

    public static Bytes stream(StreamId stream) {
        return new Builder('t').uuid(stream.value()).key();
    }

    public static Bytes nodesDown() {
        return new Builder('g').key();
    }

    public static Bytes streamOnNode(NodeId node, StreamId stream) {
        return new Builder('h').escaped(node.value()).uuid(stream.value()).key();
    }

    /** Returns the key prefix of all streams on a node. */
    public static Bytes streamsOnNode(NodeId node) {
        return new Builder('h').escaped(node.value()).key();
    }

    /** Extracts the stream id from a key built by {@link #streamOnNode}. */
    public static StreamId streamOfNodeIndexKey(Bytes row) {
        ByteBuffer key = ByteBuffer.wrap(row.get(), row.get().length - UUID_BYTES, UUID_BYTES);
        return new StreamId(new UUID(key.getLong(), key.getLong()));
    }

    public static Bytes nodeScan(NodeId node) {
        return new Builder('w').text(node.value()).key();
    }

    /** Extracts the node id from a node scan key. */
    public static NodeId nodeOfScanKey(Bytes row) {
        byte[] bytes = row.get();
        return new NodeId(new String(bytes, 1, bytes.length - 1, StandardCharsets.UTF_8));
    }

    public static Bytes clock() {
        return new Builder('K').key();
    }

    public static Bytes adminResponses() {
        return new Builder('A').key();
    }

    public static Bytes clusterMap() {
        return new Builder('m').key();
    }

    public static Bytes object(BucketId bucket, String key) {
        return new Builder('o').uuid(bucket.value()).text(key).key();
    }

    /** Extracts the bucket id from a key that starts with one, such as an object's. */
    public static BucketId bucketOf(Bytes row) {
        ByteBuffer bytes = ByteBuffer.wrap(row.get(), 1, UUID_BYTES);
        return new BucketId(new UUID(bytes.getLong(), bytes.getLong()));
    }

    /** Extracts the object key from the key of a current version. */
    public static String objectKey(Bytes row) {
        byte[] bytes = row.get();
        return new String(
                bytes, 1 + UUID_BYTES, bytes.length - 1 - UUID_BYTES, StandardCharsets.UTF_8);
    }

    public static Bytes setting(String name, BucketSetting setting) {
        return new Builder('d').escaped(name).text(setting.name()).key();
    }

    public static Bytes rules(BucketId bucket) {
        return new Builder('r').uuid(bucket.value()).key();
    }

    public static Bytes storedSize(BucketId bucket) {
        return new Builder(SIZES).uuid(bucket.value()).key();
    }

    public static Bytes lifecycle(BucketId bucket) {
        return new Builder(LIFECYCLES).uuid(bucket.value()).key();
    }

    public static Bytes notifications(BucketId bucket) {
        return new Builder('N').uuid(bucket.value()).key();
    }

    /** Returns the key of the row that stores the sequence of a noncurrent null version. */
    public static Bytes nullVersion(BucketId bucket, String key) {
        return new Builder('n').uuid(bucket.value()).escaped(key).key();
    }

    public static Bytes version(BucketId bucket, String key, long sequence) {
        return new Builder('v')
                .uuid(bucket.value())
                .escaped(key)
                .number(~sequence, SEQUENCE_BYTES)
                .key();
    }

    public static Bytes inline(BucketId bucket, String key, long sequence) {
        return new Builder('i')
                .uuid(bucket.value())
                .escaped(key)
                .number(~sequence, SEQUENCE_BYTES)
                .key();
    }

    public static Bytes trim(int partition) {
        return new Builder('T').number(partition, 4).key();
    }

    public static Bytes trimScan() {
        return new Builder('W').key();
    }

    public static Bytes trimmedBefore() {
        return new Builder('Y').key();
    }

    public static Bytes purgedBefore() {
        return new Builder('y').key();
    }

    /**
     * Returns the key of the history row that was superseded by the command at {@code offset} and
     * log time {@code untilMs} (Unix ms).
     */
    public static Bytes history(BucketId bucket, String key, long untilMs, long offset) {
        return new Builder('k')
                .uuid(bucket.value())
                .escaped(key)
                .number(untilMs)
                .number(offset)
                .key();
    }

    /** Returns the lowest key of a history row that was superseded after {@code timeMs}. */
    public static Bytes historyAfter(BucketId bucket, String key, long timeMs) {
        return history(bucket, key, timeMs + 1, 0);
    }

    public static Bytes historyOfKey(BucketId bucket, String key) {
        return new Builder('k').uuid(bucket.value()).escaped(key).key();
    }

    /** Returns the key prefix of the history of all object keys that start with {@code prefix}. */
    public static Bytes historyOfPrefix(BucketId bucket, String prefix) {
        return withoutTerminator(historyOfKey(bucket, prefix));
    }

    /** Extracts the object key from a history key. */
    public static String historyKey(Bytes row) {
        return escapedKey(row, 2 * Long.BYTES);
    }

    /** Extracts the time at which a history row was superseded, in Unix ms. */
    public static long historyUntilMs(Bytes row) {
        byte[] bytes = row.get();
        return ByteBuffer.wrap(bytes).getLong(bytes.length - 2 * Long.BYTES);
    }

    public static Bytes historyInline(BucketId bucket, String key, VersionId version) {
        return new Builder('j').uuid(bucket.value()).escaped(key).uuid(version.value()).key();
    }

    public static Bytes erased(BucketId bucket, String key) {
        return new Builder('X').uuid(bucket.value()).escaped(key).key();
    }

    /**
     * Returns the index key that schedules a history row for purging once it leaves the history
     * window.
     */
    public static Bytes purgeEntry(long untilMs, Bytes row) {
        return new Builder('x').number(untilMs).bytes(row.get()).key();
    }

    /** Returns the exclusive upper bound of the purge entries of rows superseded before a time. */
    public static Bytes purgeEntriesBefore(long untilMs) {
        return new Builder('x').number(untilMs).key();
    }

    public static long purgeEntryUntilMs(Bytes row) {
        return ByteBuffer.wrap(row.get()).getLong(1);
    }

    /** Extracts the key of the row to purge from a purge entry. */
    public static Bytes purgeEntryTarget(Bytes row) {
        return Bytes.wrap(Arrays.copyOfRange(row.get(), 1 + Long.BYTES, row.get().length));
    }

    /** Returns the key prefix of all noncurrent versions of an object key. */
    public static Bytes versionsOfKey(BucketId bucket, String key) {
        return new Builder('v').uuid(bucket.value()).escaped(key).key();
    }

    /**
     * Returns the key prefix of the noncurrent versions of all object keys that start with {@code
     * prefix}.
     */
    public static Bytes versionsOfPrefix(BucketId bucket, String prefix) {
        return withoutTerminator(versionsOfKey(bucket, prefix));
    }

    /** Extracts the object key from the key of a noncurrent version. */
    public static String versionKey(Bytes row) {
        return escapedKey(row, SEQUENCE_BYTES);
    }

    public static Bytes fence(BucketId bucket) {
        return new Builder('s').uuid(bucket.value()).key();
    }

    public static Bytes upload(BucketId bucket, String key, UploadId upload) {
        return new Builder('u').uuid(bucket.value()).escaped(key).uuid(upload.value()).key();
    }

    public static Bytes uploadsOfKey(BucketId bucket, String key) {
        return new Builder('u').uuid(bucket.value()).escaped(key).key();
    }

    /** Returns the key prefix of the uploads of all object keys that start with {@code prefix}. */
    public static Bytes uploadsOfPrefix(BucketId bucket, String prefix) {
        return withoutTerminator(uploadsOfKey(bucket, prefix));
    }

    /** Extracts the object key from an upload key. */
    public static String uploadKey(Bytes row) {
        return escapedKey(row, UUID_BYTES);
    }

    /** Removes the two-byte terminator from a key that ends with an escaped string. */
    private static Bytes withoutTerminator(Bytes escaped) {
        return Bytes.wrap(Arrays.copyOf(escaped.get(), escaped.get().length - 2));
    }

    private static String escapedKey(Bytes row, int bytesAfter) {
        byte[] bytes = row.get();
        ByteArrayOutputStream key = new ByteArrayOutputStream(bytes.length);
        for (int i = 1 + UUID_BYTES; i < bytes.length - bytesAfter - 2; i++) {
            key.write(bytes[i]);
            if (bytes[i] == 0) {
                i++; // Skip the escape byte.
            }
        }
        return key.toString(StandardCharsets.UTF_8);
    }

    public static Bytes part(BucketId bucket, String key, UploadId upload, int number) {
        return new Builder('p')
                .uuid(bucket.value())
                .escaped(key)
                .uuid(upload.value())
                .number(number, 2)
                .key();
    }

    /** Returns the key prefix of all configuration documents of a bucket. */
    public static Bytes settings(String name) {
        return new Builder('d').escaped(name).key();
    }

    /** Returns the key prefix of all rows of a bucket in a table. */
    public static Bytes ofBucket(char table, BucketId bucket) {
        return new Builder(table).uuid(bucket.value()).key();
    }

    public static Bytes table(char table) {
        return new Builder(table).key();
    }

    /** Returns the lowest key that sorts after every key that starts with {@code prefix}. */
    public static Bytes after(Bytes prefix) {
        byte[] end = prefix.get().clone();
        int last = end.length - 1;
        while (end[last] == (byte) 0xFF) {
            last--; // Terminates, because the table byte is ASCII.
        }
        end[last]++;
        return Bytes.wrap(Arrays.copyOf(end, last + 1));
    }

    /** Returns the immediate successor of a key. */
    public static Bytes next(Bytes key) {
        return Bytes.wrap(Arrays.copyOf(key.get(), key.get().length + 1));
    }

    private static final class Builder {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream(64);

        Builder(char table) {
            out.write(table);
        }

        Builder uuid(UUID id) {
            out.writeBytes(
                    ByteBuffer.allocate(UUID_BYTES)
                            .putLong(id.getMostSignificantBits())
                            .putLong(id.getLeastSignificantBits())
                            .array());
            return this;
        }

        Builder bytes(byte[] bytes) {
            out.writeBytes(bytes);
            return this;
        }

        Builder letter(EntityKind kind) {
            out.write(
                    switch (kind) {
                        case USER -> 'U';
                        case GROUP -> 'G';
                        case ROLE -> 'R';
                        case POLICY -> 'P';
                    });
            return this;
        }

        Builder text(String text) {
            out.writeBytes(text.getBytes(StandardCharsets.UTF_8));
            return this;
        }

        Builder escaped(String text) {
            for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
                out.write(b);
                if (b == 0) {
                    out.write(0xFF);
                }
            }
            out.write(0);
            out.write(0);
            return this;
        }

        Builder number(long value, int bytes) {
            for (int shift = 8 * (bytes - 1); shift >= 0; shift -= 8) {
                out.write((int) (value >>> shift));
            }
            return this;
        }

        Builder number(long value) {
            out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
            return this;
        }

        Bytes key() {
            return Bytes.wrap(out.toByteArray());
        }
    }
}
