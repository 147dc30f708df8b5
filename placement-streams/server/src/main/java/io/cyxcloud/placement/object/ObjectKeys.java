package io.cyxcloud.placement.object;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.OwnerId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.object.core.KeyHistory.FormerPack;
import io.cyxcloud.placement.store.KeyBuilder;
import io.cyxcloud.placement.store.StoreKeys;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Builds the keys of the object store; {@link StoreKeys} has the conventions. Sizes are in bytes.
 *
 * <pre>
 * 'A'  bucket(16) escaped-key version(16)         count and size of a version's annotations
 * 'B'  bucket(16)                                 source of a snapshot or fork
 * 'C'  bucket(16)                                 snapshots and forks of the bucket
 * 'D'  bucket(16)                                 position of the sweep of a snapshot or fork
 * 'E'  offset(8)                                  purge that no purge pass has completed yet
 * 'F'                                             history time of the latest fence for copies
 * 'G'  bucket(16)                                 highest epoch of the claims in 'c', if any exist
 * 'I'                                             count and size of the non-empty bodies in 'i'
 * 'J'  bucket(16) row-key-prefix                  range of 'o' or 'v' to index under new rules
 * 'K'                                             log time's distance from the brokers' clock
 * 'L'  bucket(16)                                 lifecycle configuration
 * 'M'                                             settings that the instances have proposed
 * 'N'  bucket(16)                                 notification configuration
 * 'O'  due(8) bucket(16) escaped-key              index of 'V' by time; no value
 * 'P'  bucket(16)                                 totals of 'Q' and 'Z'
 * 'Q'  bucket(16) escaped-key sequence(8)         time from which a version awaits replication
 * 'S'  bucket(16)                                 share of the bucket's stored size
 * 'T'  bucket(16) slot(8)                         time of the first deletion in ten seconds
 * 'U'  bucket(16) escaped-key version(16)         sequence of a version that an upload created
 * 'V'  bucket(16) escaped-key                     time at which a lifecycle rule acts on the key
 * 'W'  bucket(16) escaped-key                     write counter of a key that has uploads
 * 'X'  bucket(16) escaped-key                     time of the key's latest purge
 * 'Y'                                             history trim cutoff, Unix ms
 * 'Z'  bucket(16) escaped-key sequence(8)         why a version is an exception of the replication
 * 'a'  bucket(16) escaped-key annotation(16)      annotation
 * 'b'  bucket(16) escaped-key version(16)         id of the annotation with a name, and the
 *      name-hash(16)                              time at which it was written
 * 'c'  bucket(16) escaped-key                     baseline of a key changed during a read-through
 * 'd'  bucket(16) escaped-key command(16)         announced write: 1 if it claims, and its epoch(8)
 * 'e'  bucket(16) escaped-key sequence(8)         the key's object at the cuts since the previous
 *                                                 entry and up to this one; no value if it had none
 * 'f'  [1 or 2]                                   layout; proposals that await OPEN; journal lease
 * 'g'  bucket(16) escaped-key ~sequence(8)        version or delete marker that was deleted by its
 *      ~until(8)                                  id; no value after a purge of another version
 * 'h'  bucket(16) escaped-key version(16)         removed annotation; its text is in 'j'
 *      until(8) annotation(16) since(8)
 * 'i'  modified(8) bucket(16) escaped-key         inline ciphertext of an existing version, oldest
 *      [annotation(16)] sequence(8)               first; or of an annotation
 * 'j'  bucket(16) escaped-key version(16)         removed version with an inline or packed body
 * 'k'  bucket(16) escaped-key until(8) offset(8)  history row, superseded by that command
 * 'l'  bucket(16) escaped-key pack(16) entry(2)   pack entry that a version was relocated from;
 *      version(16)                                no value
 * 'm'  bucket(16) escaped-key owner(16)           released streams that no history row has
 *      offset(8)
 * 'n'  bucket(16) escaped-key                     sequence of the null version, if it is in 'v'
 * 'o'  bucket(16) key                             current version, if it is an object; UTF-8, so
 *                                                 scans are in S3 order
 * 'p'  bucket(16) escaped-key upload(16) part(2)  part
 * 'q'  bucket(16) since(8) sequence(8) key        index of 'Q', oldest first: failed(1) size(8)
 * 'r'  bucket(16)                                 bucket rules
 * 's'  bucket(16)                                 bucket fence
 * 't'  stream(16)                                 history time at which its lease was revoked
 * 'u'  bucket(16) escaped-key upload(16)          upload
 * 'v'  bucket(16) escaped-key ~sequence(8)        noncurrent versions and delete markers, newest
 *                                                 first
 * 'w'  bucket(16) escaped-key                     key that a fork no longer inherits; no value, or
 *                                                 the id of the object that a purge left it
 * 'x'  until(8) row-key                           expiry index for 'T', 'd', 'g', 'h' and 'j' to
 *                                                 'm'; no value
 * 'y'                                             history expiry cutoff, Unix ms
 * 'z'  offset(8) row-key                          row that changed during a growth; no value
 * </pre>
 *
 * <p>A version is in either 'o' or 'v', never both. The newest version is in 'o' unless it is a
 * delete marker. An object listing therefore reads neither noncurrent versions nor deleted keys.
 * {@code Erasure} lists the tables whose superseded rows a purge need not remove from the disks.
 * {@link RowOwners} has a rule for each table.
 */
final class ObjectKeys {
    static final char LIFECYCLES = 'L';
    static final char LAYOUT = 'f';
    static final char REVOKED = 't';
    static final char JOURNAL = 'z';
    private static final int UUID_BYTES = 16;
    private static final int SEQUENCE_BYTES = 8;

    private ObjectKeys() {}

    static Bytes proposals() {
        return new KeyBuilder('M').key();
    }

    static Bytes layout() {
        return new KeyBuilder(LAYOUT).key();
    }

    static Bytes deferredProposals() {
        return new KeyBuilder(LAYOUT).number(1, 1).key();
    }

    static Bytes journalLease() {
        return new KeyBuilder(LAYOUT).number(2, 1).key();
    }

    static Bytes journalEntry(long offset, Bytes row) {
        return new KeyBuilder(JOURNAL).number(offset).bytes(row.get()).key();
    }

    static Bytes journalEntryTarget(Bytes entry) {
        return expiryEntryTarget(entry);
    }

    static Bytes clock() {
        return new KeyBuilder('K').key();
    }

    static Bytes object(BucketId bucket, String key) {
        return new KeyBuilder('o').uuid(bucket.value()).text(key).key();
    }

    /** Extracts the bucket id from a key that starts with one, such as an object's. */
    static BucketId bucketOf(Bytes row) {
        ByteBuffer bytes = ByteBuffer.wrap(row.get(), 1, UUID_BYTES);
        return new BucketId(new UUID(bytes.getLong(), bytes.getLong()));
    }

    /** Extracts the object key from the key of a current version. */
    static String objectKey(Bytes row) {
        byte[] bytes = row.get();
        return new String(
                bytes, 1 + UUID_BYTES, bytes.length - 1 - UUID_BYTES, StandardCharsets.UTF_8);
    }

    static Bytes rules(BucketId bucket) {
        return new KeyBuilder('r').uuid(bucket.value()).key();
    }

    static Bytes storedSize(BucketId bucket) {
        return new KeyBuilder('S').uuid(bucket.value()).key();
    }

    static Bytes lifecycle(BucketId bucket) {
        return new KeyBuilder(LIFECYCLES).uuid(bucket.value()).key();
    }

    static Bytes notifications(BucketId bucket) {
        return new KeyBuilder('N').uuid(bucket.value()).key();
    }

    /** Returns the key of the row that stores the sequence of a noncurrent null version. */
    static Bytes nullVersion(BucketId bucket, String key) {
        return new KeyBuilder('n').uuid(bucket.value()).escaped(key).key();
    }

    static Bytes version(BucketId bucket, String key, long sequence) {
        return new KeyBuilder('v')
                .uuid(bucket.value())
                .escaped(key)
                .number(~sequence, SEQUENCE_BYTES)
                .key();
    }

    /** Returns the key of inline bytes. Empty objects sort last, where the packer never scans. */
    static Bytes inline(BucketId bucket, String key, ObjectRow row) {
        KeyBuilder at =
                new KeyBuilder('i')
                        .number(
                                row.version().sizeBytes() == 0
                                        ? Long.MAX_VALUE
                                        : Math.max(0, row.modifiedMs()))
                        .uuid(bucket.value())
                        .escaped(key);
        return (row.isAnnotation() ? at.uuid(row.id().value()) : at).number(row.sequence()).key();
    }

    /** Returns the exclusive upper bound of the inline bytes of versions modified before a time. */
    static Bytes inlineBefore(long modifiedMs) {
        return new KeyBuilder('i').number(Math.max(0, modifiedMs)).key();
    }

    /** The version that some inline bytes belong to, or the annotation if that is not null. */
    record InlineOwner(
            BucketId bucket, String key, long sequence, @Nullable VersionId annotation) {}

    static InlineOwner inlineOwner(Bytes row) {
        byte[] bytes = row.get();
        Bytes withoutTime = Bytes.wrap(Arrays.copyOfRange(bytes, Long.BYTES, bytes.length));
        long sequence = ByteBuffer.wrap(bytes).getLong(bytes.length - SEQUENCE_BYTES);
        if (sequence != Annotation.SEQUENCE) {
            return new InlineOwner(bucketOf(withoutTime), versionKey(withoutTime), sequence, null);
        }
        int suffixBytes = UUID_BYTES + SEQUENCE_BYTES;
        ByteBuffer id = ByteBuffer.wrap(bytes, bytes.length - suffixBytes, UUID_BYTES);
        return new InlineOwner(
                bucketOf(withoutTime),
                escapedKey(withoutTime, suffixBytes),
                sequence,
                new VersionId(new UUID(id.getLong(), id.getLong())));
    }

    static Bytes annotation(BucketId bucket, String key, VersionId id) {
        return new KeyBuilder('a').uuid(bucket.value()).escaped(key).uuid(id.value()).key();
    }

    /** Extracts the object key from the key of an annotation. */
    static String annotatedKey(Bytes row) {
        return escapedKey(row, UUID_BYTES);
    }

    /** Returns the key of an annotation that existed between two history times. */
    static Bytes pastAnnotation(
            BucketId bucket, String key, AnnotationRow row, long sinceMs, long untilMs) {
        return pastAnnotations(bucket, key, row.version())
                .number(untilMs)
                .uuid(row.id().value())
                .number(sinceMs)
                .key();
    }

    /** Returns the lowest key of a version's annotations that were removed at a time or later. */
    static Bytes pastAnnotationsFrom(BucketId bucket, String key, VersionId version, long untilMs) {
        return pastAnnotations(bucket, key, version).number(untilMs).key();
    }

    private static KeyBuilder pastAnnotations(BucketId bucket, String key, VersionId version) {
        return new KeyBuilder('h').uuid(bucket.value()).escaped(key).uuid(version.value());
    }

    static Bytes annotationTotal(BucketId bucket, String key, VersionId version) {
        return new KeyBuilder('A').uuid(bucket.value()).escaped(key).uuid(version.value()).key();
    }

    /** Returns the key prefix of the names of a version's annotations. */
    static Bytes annotationNames(BucketId bucket, String key, VersionId version) {
        return annotationNamePrefix(bucket, key, version).key();
    }

    /** The name is hashed, because tombstones and file boundaries keep the keys of purged rows. */
    static Bytes annotationName(BucketId bucket, String key, VersionId version, String name) {
        byte[] hash =
                MessageDigests.sha256()
                        .digest((version.value() + name).getBytes(StandardCharsets.UTF_8));
        return annotationNamePrefix(bucket, key, version)
                .bytes(Arrays.copyOf(hash, UUID_BYTES))
                .key();
    }

    private static KeyBuilder annotationNamePrefix(BucketId bucket, String key, VersionId version) {
        return new KeyBuilder('b').uuid(bucket.value()).escaped(key).uuid(version.value());
    }

    static Bytes copyFence() {
        return new KeyBuilder('F').key();
    }

    static Bytes revokedLease(StreamId stream) {
        return new KeyBuilder(REVOKED).uuid(stream.value()).key();
    }

    static Bytes trimmedBefore() {
        return new KeyBuilder('Y').key();
    }

    static Bytes expiredBefore() {
        return new KeyBuilder('y').key();
    }

    /**
     * Returns the key of the history row that was superseded by the command at {@code offset} and
     * log time {@code untilMs} (Unix ms).
     */
    static Bytes history(BucketId bucket, String key, long untilMs, long offset) {
        return new KeyBuilder('k')
                .uuid(bucket.value())
                .escaped(key)
                .number(untilMs)
                .number(offset)
                .key();
    }

    /** Returns the lowest key of a history row that was superseded after {@code timeMs}. */
    static Bytes historyAfter(BucketId bucket, String key, long timeMs) {
        return history(bucket, key, timeMs + 1, 0);
    }

    static Bytes historyOfKey(BucketId bucket, String key) {
        return new KeyBuilder('k').uuid(bucket.value()).escaped(key).key();
    }

    /** Extracts the object key from a history key. */
    static String historyKey(Bytes row) {
        return escapedKey(row, 2 * Long.BYTES);
    }

    /** Extracts the time at which a history row was superseded, in Unix ms. */
    static long historyUntilMs(Bytes row) {
        byte[] bytes = row.get();
        return ByteBuffer.wrap(bytes).getLong(bytes.length - 2 * Long.BYTES);
    }

    static Bytes deletedVersion(BucketId bucket, String key, long sequence, long untilMs) {
        return new KeyBuilder('g')
                .uuid(bucket.value())
                .escaped(key)
                .number(~sequence)
                .number(~untilMs)
                .key();
    }

    static Bytes deletionSlot(BucketId bucket, long slot) {
        return new KeyBuilder('T').uuid(bucket.value()).number(slot).key();
    }

    static Bytes removed(BucketId bucket, String key, VersionId version) {
        return new KeyBuilder('j').uuid(bucket.value()).escaped(key).uuid(version.value()).key();
    }

    /** Extracts the object key from the key of a removed version. */
    static String removedKey(Bytes row) {
        return escapedKey(row, UUID_BYTES);
    }

    /** Returns the key prefix of the removed versions of an object key. */
    static Bytes removedOfKey(BucketId bucket, String key) {
        return new KeyBuilder('j').uuid(bucket.value()).escaped(key).key();
    }

    static Bytes formerEntry(BucketId bucket, String key, Packed entry, VersionId version) {
        return new KeyBuilder('l')
                .uuid(bucket.value())
                .escaped(key)
                .uuid(entry.pack().value())
                .number(entry.index(), Short.BYTES)
                .uuid(version.value())
                .key();
    }

    /** Returns the key prefix of all former entries of an object key. */
    static Bytes formerEntries(BucketId bucket, String key) {
        return new KeyBuilder('l').uuid(bucket.value()).escaped(key).key();
    }

    /** Extracts the version and the pack from the key of a former entry. */
    static FormerPack formerPack(Bytes row) {
        int length = 2 * UUID_BYTES + Short.BYTES;
        ByteBuffer key = ByteBuffer.wrap(row.get(), row.get().length - length, length);
        StreamId pack = new StreamId(new UUID(key.getLong(), key.getLong()));
        key.position(key.position() + Short.BYTES);
        return new FormerPack(new VersionId(new UUID(key.getLong(), key.getLong())), pack);
    }

    static Bytes discardedStreams(BucketId bucket, String key, OwnerId owner, long offset) {
        return new KeyBuilder('m')
                .uuid(bucket.value())
                .escaped(key)
                .uuid(owner.value())
                .number(offset)
                .key();
    }

    /** Returns the key prefix of the discarded streams of an object key. */
    static Bytes discardedStreamsOfKey(BucketId bucket, String key) {
        return new KeyBuilder('m').uuid(bucket.value()).escaped(key).key();
    }

    /** Extracts the owner from the key of discarded streams. */
    static OwnerId discardedStreamsOwner(Bytes row) {
        ByteBuffer key =
                ByteBuffer.wrap(row.get(), row.get().length - UUID_BYTES - Long.BYTES, UUID_BYTES);
        return new OwnerId(new UUID(key.getLong(), key.getLong()));
    }

    static Bytes pendingPurge(long offset) {
        return new KeyBuilder('E').number(offset).key();
    }

    /** Extracts the object key from the key of a purge time. */
    static String purgedKey(Bytes row) {
        return escapedKey(row, 0);
    }

    static Bytes purged(BucketId bucket, String key) {
        return new KeyBuilder('X').uuid(bucket.value()).escaped(key).key();
    }

    /**
     * Returns the index key that schedules a history row for deletion once it leaves the history
     * window.
     */
    static Bytes expiryEntry(long untilMs, Bytes row) {
        return new KeyBuilder('x').number(untilMs).bytes(row.get()).key();
    }

    /** Returns the exclusive upper bound of the expiry entries of rows superseded before a time. */
    static Bytes expiryEntriesBefore(long untilMs) {
        return new KeyBuilder('x').number(untilMs).key();
    }

    static long expiryEntryUntilMs(Bytes row) {
        return ByteBuffer.wrap(row.get()).getLong(1);
    }

    /** Extracts the key of the row to drop from an expiry entry. */
    static Bytes expiryEntryTarget(Bytes row) {
        return Bytes.wrap(Arrays.copyOfRange(row.get(), 1 + Long.BYTES, row.get().length));
    }

    /** Returns the key prefix of all noncurrent versions of an object key. */
    static Bytes versionsOfKey(BucketId bucket, String key) {
        return new KeyBuilder('v').uuid(bucket.value()).escaped(key).key();
    }

    /**
     * Returns the key prefix of the noncurrent versions of all object keys that start with {@code
     * prefix}.
     */
    static Bytes versionsOfPrefix(BucketId bucket, String prefix) {
        return withoutTerminator(versionsOfKey(bucket, prefix));
    }

    /** Extracts the object key from the key of a noncurrent version. */
    static String versionKey(Bytes row) {
        return escapedKey(row, SEQUENCE_BYTES);
    }

    static Bytes fence(BucketId bucket) {
        return new KeyBuilder('s').uuid(bucket.value()).key();
    }

    static Bytes upload(BucketId bucket, String key, UploadId upload) {
        return new KeyBuilder('u').uuid(bucket.value()).escaped(key).uuid(upload.value()).key();
    }

    static Bytes announcedWrite(BucketId bucket, String key, CommandId write) {
        return new KeyBuilder('d').uuid(bucket.value()).escaped(key).uuid(write.value()).key();
    }

    static Bytes claimedEpoch(BucketId bucket) {
        return new KeyBuilder('G').uuid(bucket.value()).key();
    }

    static Bytes uploadedVersion(BucketId bucket, String key, VersionId version) {
        return new KeyBuilder('U').uuid(bucket.value()).escaped(key).uuid(version.value()).key();
    }

    static Bytes writeCount(BucketId bucket, String key) {
        return new KeyBuilder('W').uuid(bucket.value()).escaped(key).key();
    }

    static Bytes uploadsOfKey(BucketId bucket, String key) {
        return new KeyBuilder('u').uuid(bucket.value()).escaped(key).key();
    }

    /** Returns the key prefix of the uploads of all object keys that start with {@code prefix}. */
    static Bytes uploadsOfPrefix(BucketId bucket, String prefix) {
        return withoutTerminator(uploadsOfKey(bucket, prefix));
    }

    /** Extracts the object key from an upload key. */
    static String uploadKey(Bytes row) {
        return escapedKey(row, UUID_BYTES);
    }

    /** Removes the two-byte terminator from a key that ends with an escaped string. */
    private static Bytes withoutTerminator(Bytes escaped) {
        return Bytes.wrap(Arrays.copyOf(escaped.get(), escaped.get().length - 2));
    }

    /** Extracts an object key that follows a bucket id. */
    static String escapedKey(Bytes row, int bytesAfter) {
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

    static Bytes part(BucketId bucket, String key, UploadId upload, int number) {
        return new KeyBuilder('p')
                .uuid(bucket.value())
                .escaped(key)
                .uuid(upload.value())
                .number(number, 2)
                .key();
    }

    static UploadId partUpload(Bytes row) {
        ByteBuffer id = ByteBuffer.wrap(row.get(), row.get().length - UUID_BYTES - 2, UUID_BYTES);
        return new UploadId(new UUID(id.getLong(), id.getLong()));
    }

    /** Extracts the object key from the key of a part. */
    static String partKey(Bytes row) {
        return escapedKey(row, UUID_BYTES + 2);
    }

    /** Returns the key prefix of all rows of a bucket in a table. */
    static Bytes ofBucket(char table, BucketId bucket) {
        return new KeyBuilder(table).uuid(bucket.value()).key();
    }

    /** Returns the key prefix of the rows of a bucket's family in a table. */
    static Bytes ofFamily(char table, BucketId member) {
        return new KeyBuilder(table).number(member.family()).key();
    }

    /** Returns the key, or key prefix, of an object key's rows in a table. */
    static Bytes ofKey(char table, BucketId bucket, String key) {
        return new KeyBuilder(table).uuid(bucket.value()).escaped(key).key();
    }

    /** Returns the key prefix of the rows of all object keys that start with {@code prefix}. */
    static Bytes ofPrefix(char table, BucketId bucket, String prefix) {
        return withoutTerminator(ofKey(table, bucket, prefix));
    }

    static Bytes retained(BucketId bucket, String key, long sequence) {
        return new KeyBuilder('e').uuid(bucket.value()).escaped(key).number(sequence).key();
    }
}
