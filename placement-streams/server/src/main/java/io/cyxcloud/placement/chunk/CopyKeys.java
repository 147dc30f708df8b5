package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.events.value.OwnerId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.store.KeyBuilder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.kafka.common.utils.Bytes;

/**
 * Builds the keys of the chunk store's rows about copies. Sizes are in bytes.
 *
 * <pre>
 * 'C'  stream(16) removed(8) owner(16) copy(8)  the key of a copy; removed is 0 while it exists
 * 'E'  stream(16) bucket(16) key                a holder of a kept stream was purged; no value
 * 'F'  stream(16) owner(16) copy(8)             the time at which a copy was removed
 * 'G'  removed(8) stream(16) owner(16) copy(8)  index of removed copies by that time; no value
 * </pre>
 */
final class CopyKeys {
    private static final int UUID_BYTES = 16;

    /** One reference of a copy to a stream. */
    record Copy(StreamId stream, OwnerId owner, long id) {}

    private CopyKeys() {}

    static Bytes holder(Copy copy, long removedMs) {
        return new KeyBuilder('C')
                .uuid(copy.stream().value())
                .number(removedMs)
                .uuid(copy.owner().value())
                .number(copy.id())
                .key();
    }

    /** Returns the lowest key of a stream's copies that were removed at or after a time. */
    static Bytes holdersFrom(StreamId stream, long removedMs) {
        return new KeyBuilder('C').uuid(stream.value()).number(removedMs).key();
    }

    /** Extracts the removal time in Unix ms from a {@link #holder} key. */
    static long removedMs(Bytes holder) {
        return ByteBuffer.wrap(holder.get()).getLong(1 + UUID_BYTES);
    }

    static Bytes removal(Copy copy) {
        return append(new KeyBuilder('F'), copy);
    }

    static Bytes expiry(Copy copy, long removedMs) {
        return append(new KeyBuilder('G').number(removedMs), copy);
    }

    /** Returns the lowest {@link #expiry} key of the copies removed at or after a time. */
    static Bytes expiriesFrom(long removedMs) {
        return new KeyBuilder('G').number(removedMs).key();
    }

    static long expiryRemovedMs(Bytes expiry) {
        return ByteBuffer.wrap(expiry.get()).getLong(1);
    }

    static Copy expiryCopy(Bytes expiry) {
        ByteBuffer key = ByteBuffer.wrap(expiry.get()).position(1 + Long.BYTES);
        return new Copy(new StreamId(uuid(key)), new OwnerId(uuid(key)), key.getLong());
    }

    static Bytes purge(StreamId stream, ObjectName object) {
        return new KeyBuilder('E')
                .uuid(stream.value())
                .uuid(object.bucket().value())
                .text(object.key())
                .key();
    }

    /** Returns the key prefix of all purged holders of a stream. */
    static Bytes purges(StreamId stream) {
        return new KeyBuilder('E').uuid(stream.value()).key();
    }

    static StreamId purgeStream(Bytes purge) {
        return new StreamId(uuid(ByteBuffer.wrap(purge.get()).position(1)));
    }

    static ObjectName purgeObject(Bytes purge) {
        ByteBuffer key = ByteBuffer.wrap(purge.get()).position(1 + UUID_BYTES);
        return new ObjectName(
                new BucketId(uuid(key)), StandardCharsets.UTF_8.decode(key).toString());
    }

    private static Bytes append(KeyBuilder key, Copy copy) {
        return key.uuid(copy.stream().value()).uuid(copy.owner().value()).number(copy.id()).key();
    }

    private static UUID uuid(ByteBuffer key) {
        return new UUID(key.getLong(), key.getLong());
    }
}
