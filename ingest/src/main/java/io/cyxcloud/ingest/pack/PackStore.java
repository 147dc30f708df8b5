package io.cyxcloud.ingest.pack;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.PackIndex;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.core.ChunkPlan;
import io.cyxcloud.ingest.core.ChunkTail;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.LabelCipher;
import io.cyxcloud.ingest.read.ChunkPieces;
import io.cyxcloud.ingest.read.ChunkReader;
import io.cyxcloud.ingest.write.ChunkBuffer;
import io.cyxcloud.ingest.write.ChunkWriter;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads whole packs. It handles only ciphertext, so it needs the cluster's key for the
 * index but no object's key. Calls block. Thread-safe.
 *
 * <pre>
 * | entry 0 | entry 1 | ... | 0 .. k-1 zeros | encrypted index | footer |
 * footer: | entries' length (4) | entries' CRC32C (4) | index length (4) | "CYXP" |
 * </pre>
 */
public final class PackStore {
    /**
     * An entry that is never committed keeps its pack until the lease ends, which also delays a
     * purge from it. The commits follow the write at once, so a short lease is enough.
     */
    public static final long LEASE_MS_MAX = 3_600_000;

    /** The time within which the packer writes the bytes that it has read, unless it is stalled. */
    public static final Duration HOLD_MAX = Duration.ofSeconds(20);

    private static final int FOOTER_BYTES = ChunkTail.FOOTER_BYTES_MAX;
    private static final int MAGIC = ChunkTail.PACK_MAGIC;

    private final ChunkWriter writer;
    private final ChunkReader reader;
    private final LabelCipher indexes;

    public PackStore(ChunkWriter writer, ChunkReader reader, LabelCipher indexes) {
        this.writer = writer;
        this.reader = reader;
        this.indexes = indexes;
    }

    /**
     * Stores the entries as a new pack and returns their bodies, in order, once it is durable.
     *
     * @param entries 1 to {@link PackShape#ENTRIES_MAX} entries of at most 16 MiB with their labels
     * @throws IngestException {@code TOO_FEW_DISKS}, {@code STORAGE_FULL}, {@code OVERLOADED} or
     *     {@code KEY}
     * @throws io.cyxcloud.events.log.LogUnavailableException if the placement was not appended
     */
    public List<ObjectBody.Packed> write(StorageClass storageClass, List<PackEntry> entries)
            throws InterruptedIOException {
        StreamId pack = writer.newStreamId();
        List<PackLabel> labels = new ArrayList<>(entries.size());
        CRC32C crc = new CRC32C();
        int entriesBytes = 0;
        for (PackEntry entry : entries) {
            labels.add(entry.label());
            crc.update(entry.ciphertext().nioBuffer());
            entriesBytes += entry.ciphertext().readableBytes();
        }
        PackIndex index = new PackIndex(storageClass.name(), labels, (int) crc.getValue());
        byte[] tail = tail(indexes.encrypt(pack, index), entriesBytes, index.crc32c());
        try (ChunkBuffer chunk = writer.allocate(storageClass, entriesBytes + tail.length)) {
            for (PackEntry entry : entries) {
                ByteBuf bytes = entry.ciphertext();
                chunk.bytes().writeBytes(bytes, bytes.readerIndex(), bytes.readableBytes());
            }
            ChunkBuffer.Stored stored = chunk.store(pack, tail, LEASE_MS_MAX);
            var shape =
                    new PackShape(
                            storageClass.name(),
                            storageClass.datacenters(),
                            chunk.scheme(),
                            stored.lengthBytes(),
                            labels.size());
            return bodies(pack, labels, shape, stored.leaseEndMs());
        }
    }

    /** Returns the bodies of a pack's entries, in the order of their labels. */
    public static List<ObjectBody.Packed> bodies(
            StreamId pack, List<PackLabel> labels, PackShape shape, long leaseEndMs) {
        List<ObjectBody.Packed> bodies = new ArrayList<>(labels.size());
        int offset = 0;
        for (PackLabel label : labels) {
            int length = label.lengthBytes();
            bodies.add(
                    new ObjectBody.Packed(
                            pack, bodies.size(), offset, length, label.key(), leaseEndMs, shape));
            offset += EntryCipher.encryptedBytes(length);
        }
        return bodies;
    }

    /**
     * Reads the index of a chunk, for recovery after metadata is lost.
     *
     * @return empty if the chunk is not a pack, or has another scheme than {@code location} states
     * @throws IngestException {@code UNREADABLE}, {@code CORRUPT}, or {@code KEY} if the index is
     *     encrypted with an unknown key
     */
    public Optional<PackIndex> index(ChunkLocation location) throws IOException {
        int footerAt = end(location) - FOOTER_BYTES;
        if (footerAt < 0) {
            return Optional.empty();
        }
        int length = reader.read(location, footerAt, FOOTER_BYTES, bytes -> indexBytes(bytes, 0));
        if (length <= 0 || length > footerAt) {
            return Optional.empty();
        }
        PackIndex index =
                reader.<PackIndex>read(
                        location,
                        footerAt - length,
                        length,
                        bytes -> decryptIndex(location, bytes, 0, length));
        // Under another k, a shard that ends with the footer can pass for the last data shard.
        int paddingBytes = footerAt - length - entriesBytes(index);
        return paddingBytes >= 0 && paddingBytes < location.scheme().dataShards()
                ? Optional.of(index)
                : Optional.empty();
    }

    /**
     * Returns the ciphertext of some entries of a pack, in order. The whole pack is verified
     * against its authenticated index first, so that damage which parity can still correct is never
     * copied. Bodies that share an entry share an array.
     *
     * @throws IngestException {@code UNREADABLE}, {@code CORRUPT}, {@code OVERLOADED} or {@code
     *     KEY}
     */
    public List<byte[]> ciphertexts(ChunkLocation location, List<ObjectBody.Packed> bodies)
            throws IOException {
        return reader.<List<byte[]>>read(
                location, 0, end(location), pack -> verifiedEntries(location, pack, bodies));
    }

    private @Nullable List<byte[]> verifiedEntries(
            ChunkLocation location, ChunkPieces pack, List<ObjectBody.Packed> bodies) {
        if (!isIntact(location, pack)) {
            return null;
        }
        Map<Integer, byte[]> copies = new HashMap<>();
        List<byte[]> ciphertexts = new ArrayList<>(bodies.size());
        for (ObjectBody.Packed body : bodies) {
            int size = EntryCipher.encryptedBytes(Math.toIntExact(body.lengthBytes()));
            ciphertexts.add(copies.computeIfAbsent(body.offsetBytes(), at -> copy(pack, at, size)));
        }
        return ciphertexts;
    }

    /** The footer's checksum is not authenticated, so it counts only if the index is gone. */
    private boolean isIntact(ChunkLocation location, ChunkPieces pack) {
        int footerAt = end(location) - FOOTER_BYTES;
        int length = indexBytes(pack, footerAt);
        if (length <= 0 || length > footerAt) {
            return false;
        }
        if (indexes.hasDestroyedKey(copy(pack, footerAt - length, length))) {
            ByteBuffer footer = ByteBuffer.wrap(copy(pack, footerAt, FOOTER_BYTES));
            int entriesBytes = footer.getInt();
            return entriesBytes > 0
                    && entriesBytes <= footerAt - length
                    && footer.getInt() == entriesCrc(pack, entriesBytes);
        }
        PackIndex index = decryptIndex(location, pack, footerAt - length, length);
        return index != null && index.crc32c() == entriesCrc(pack, entriesBytes(index));
    }

    private static int entriesBytes(PackIndex index) {
        return index.labels().stream()
                .mapToInt(label -> EntryCipher.encryptedBytes(label.lengthBytes()))
                .sum();
    }

    private static int entriesCrc(ChunkPieces pack, int entriesBytes) {
        CRC32C crc = new CRC32C();
        byte[] block = new byte[Math.min(entriesBytes, ChunkPlan.SEGMENT_BYTES)];
        for (int at = 0; at < entriesBytes; at += block.length) {
            int size = Math.min(block.length, entriesBytes - at);
            pack.copy(at, block, size);
            crc.update(block, 0, size);
        }
        return (int) crc.getValue();
    }

    private @Nullable PackIndex decryptIndex(
            ChunkLocation location, ChunkPieces bytes, int offset, int length) {
        StreamId pack = location.chunk().stream();
        return indexes.decryptIndex(pack, copy(bytes, offset, length)).orElse(null);
    }

    private static byte[] tail(byte[] index, int entriesBytes, int crc32c) {
        return ByteBuffer.allocate(index.length + FOOTER_BYTES)
                .put(index)
                .putInt(entriesBytes)
                .putInt(crc32c)
                .putInt(index.length)
                .putInt(MAGIC)
                .array();
    }

    /** Returns the index length in a footer, or 0 if the bytes are not the footer of a pack. */
    private static int indexBytes(ChunkPieces bytes, int footerAt) {
        ByteBuffer footer = ByteBuffer.wrap(copy(bytes, footerAt, FOOTER_BYTES));
        return footer.getInt(3 * Integer.BYTES) == MAGIC ? footer.getInt(2 * Integer.BYTES) : 0;
    }

    private static byte[] copy(ChunkPieces bytes, int offset, int length) {
        byte[] copy = new byte[length];
        bytes.copy(offset, copy, length);
        return copy;
    }

    private static int end(ChunkLocation location) {
        return location.shardSizeBytes() * location.scheme().dataShards();
    }
}
