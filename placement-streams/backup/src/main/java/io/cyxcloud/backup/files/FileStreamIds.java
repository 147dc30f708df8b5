package io.cyxcloud.backup.files;

import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.shardstore.protocol.ShardRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Derives stream ids from file names, so that a file or a directory is one range of every disk's
 * inventory. Pure.
 *
 * <pre>
 * bits | 24     | 8       | 16           | 4 | 36   | 4 | 4 | 32     |
 *      | prefix | level 1 | levels 1 + 2 | 8 | name | k | m | random |
 * </pre>
 *
 * <p>For {@code logs/LOG/steps/1.json}, the fields are the leading bits of the SHA-256 of {@code
 * logs/}, of {@code logs/LOG/} and of the whole name. Hashes only narrow a search: the stream's
 * label has the name. The random bits separate writes of one name. k and m are the scheme of
 * STANDARD; if k is 0, m is the position of another class in {@link #CLASSES}.
 */
public final class FileStreamIds {
    /** The classes of system files, most durable first. A class's position is stored in ids. */
    static final List<StorageClass> CLASSES =
            List.of(StorageClass.GEO, StorageClass.STANDARD, StorageClass.COMPACT);

    private static final int RANDOM_BITS = 32;
    private static final int NAME_SHIFT = RANDOM_BITS + 8;

    private FileStreamIds() {}

    /** Returns the id for one write of a file. */
    static StreamId of(String name, StorageClass storageClass, long random) {
        UUID first = first(name);
        RedundancyScheme scheme = storageClass.scheme();
        long code =
                storageClass.isStandard()
                        ? scheme.dataShards() << 4 | scheme.parityShards()
                        : CLASSES.indexOf(storageClass);
        assert classOf((int) code).equals(Optional.of(storageClass));
        long tail = code << RANDOM_BITS | (random & mask(RANDOM_BITS));
        return new StreamId(
                new UUID(first.getMostSignificantBits(), first.getLeastSignificantBits() | tail));
    }

    /** Returns the storage class of a system stream; empty for any other stream. */
    static Optional<StorageClass> storageClass(StreamId stream) {
        int code = (int) (stream.value().getLeastSignificantBits() >>> RANDOM_BITS) & 0xFF;
        return SystemBucket.owns(stream) ? classOf(code) : Optional.empty();
    }

    private static Optional<StorageClass> classOf(int code) {
        int k = code >>> 4;
        int m = code & 0xF;
        if (k > 0) {
            return Optional.of(
                    StorageClass.STANDARD.withScheme(RedundancyScheme.reedSolomon(k, m)));
        }
        return m < CLASSES.size() ? Optional.of(CLASSES.get(m)) : Optional.empty();
    }

    /** Returns the bits that all writes of a name have in common. */
    static UUID first(String name) {
        long hash = hash(name, 36);
        return new UUID(
                directory(name) << 16 | SystemBucket.STREAM_UUID_VERSION << 12 | hash >>> 24,
                hash << NAME_SHIFT);
    }

    /** Returns the bits that the files below the name's first two levels have in common. */
    static long directory(String name) {
        return SystemBucket.STREAM_PREFIX << 24
                | hash(levels(name, 1), 8) << 16
                | hash(levels(name, 2), 16);
    }

    /** Returns {@link #directory(String)} of the name that the stream was written for. */
    static long directory(StreamId stream) {
        return stream.value().getMostSignificantBits() >>> 16;
    }

    /** Selects the checkpoints and steps of the logs that a recovery has replaced by this one. */
    public static Predicate<StreamId> replacedBy(LogId log) {
        long own = directory("logs/" + log + "/");
        return stream ->
                log.generation() > 0
                        && SystemBucket.owns(stream)
                        && directory(stream) >>> 16 == own >>> 16
                        && directory(stream) != own;
    }

    /** Returns 18 bits that all writes of a name have in common. Any set of them fits a record. */
    static int nameHash(StreamId stream) {
        return (int) (stream.value().getLeastSignificantBits() >>> (Long.SIZE - 18));
    }

    /** Returns the range with all writes of a name. */
    static ShardRange ofName(String name) {
        UUID first = first(name);
        long high = first.getMostSignificantBits();
        return range(first, new UUID(high, first.getLeastSignificantBits() | mask(NAME_SHIFT)));
    }

    /** Returns a range that includes all names with a prefix. */
    static ShardRange ofPrefix(String prefix) {
        long slashes = prefix.chars().filter(c -> c == '/').count();
        long open = mask(slashes >= 2 ? 16 : slashes == 1 ? 32 : 40);
        long high = directory(prefix) << 16;
        return range(new UUID(high & ~open, 0), new UUID(high | open, -1));
    }

    private static ShardRange range(UUID first, UUID last) {
        return new ShardRange(
                ShardRange.ofChunks(new StreamId(first), 0, 1).after(),
                ShardRange.ofChunks(new StreamId(last), 0, 1).upTo());
    }

    /** Returns up to {@code count} leading directories of a name, each with its slash. */
    private static String levels(String name, int count) {
        int end = 0;
        for (int i = 0; i < count; i++) {
            end = Math.max(end, name.indexOf('/', end) + 1);
        }
        return name.substring(0, end);
    }

    private static long hash(String text, int bits) {
        byte[] digest = MessageDigests.sha256().digest(text.getBytes(StandardCharsets.UTF_8));
        return ByteBuffer.wrap(digest).getLong() >>> (Long.SIZE - bits);
    }

    private static long mask(int bits) {
        return (1L << bits) - 1;
    }
}
