package io.cyxcloud.events.topic;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.StreamId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Builds record keys and maps them to partitions. Writers set the partition explicitly, so the
 * mapping does not depend on a client's partitioner.
 */
public final class RecordKeys {
    private RecordKeys() {}

    /**
     * Returns the first 16 bytes of the SHA-256 of the bucket's family and the UTF-8 key. The rest
     * of the bucket id is XORed into the first 8, which do not select the partition.
     */
    public static byte[] ofObject(BucketId bucket, String key) {
        MessageDigest sha = MessageDigests.sha256();
        sha.update(bytes(bucket.value()), 0, Long.BYTES);
        ByteBuffer digest = ByteBuffer.wrap(sha.digest(key.getBytes(StandardCharsets.UTF_8)));
        long high = digest.getLong() ^ bucket.value().getLeastSignificantBits();
        long low = digest.getLong();
        // About one hash in 50 million would be taken for the id of a pinned stream.
        return bytes(new UUID(pinnedPartition(high, low) < 0 ? high : ~high, low));
    }

    public static byte[] ofBucket(BucketId bucket) {
        return bytes(bucket.value());
    }

    public static byte[] ofStream(StreamId stream) {
        return bytes(stream.value());
    }

    public static byte[] ofText(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns the key of the object or stream that a command or event concerns, or null if the
     * record is valid on any partition.
     */
    public static byte @Nullable [] ofSubject(Object record) {
        return switch (record) {
            case ObjectCommand.ForKey command -> ofObject(command.bucket(), command.key());
            case PlacementEvent event -> ofStream(event.chunk().stream());
            case ShardEvent event -> ofStream(event.shard().chunk().stream());
            case StreamEvent.ForStream event -> ofStream(event.stream());
            case ChunkEvent event -> ofStream(event.chunk().stream());
            case RepairEvent event -> ofStream(event.shard().chunk().stream());
            default -> null;
        };
    }

    /**
     * Returns the partition of a record key: the one that a {@link StreamId#pinned} id names, or
     * else its last 4 bytes, unsigned, modulo the partition count.
     */
    public static int partition(byte[] key, int partitionCount) {
        ByteBuffer id = ByteBuffer.wrap(key);
        int pinned = key.length == 16 ? pinnedPartition(id.getLong(), id.getLong()) : -1;
        if (pinned >= 0) {
            return pinned;
        }
        // the last bytes of an id are random in every UUID version, the first are not
        int tail = 0;
        for (int i = Math.max(0, key.length - 4); i < key.length; i++) {
            tail = (tail << 8) | (key[i] & 0xff);
        }
        return Integer.remainderUnsigned(tail, partitionCount);
    }

    static byte[] bytes(UUID id) {
        return ByteBuffer.allocate(16)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array();
    }

    private static int pinnedPartition(long high, long low) {
        return new StreamId(new UUID(high, low)).pinnedPartition();
    }
}
