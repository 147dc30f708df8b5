package io.cyxcloud.ingest.pack;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.api.BodySink;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.crypto.KeyProvider;
import io.cyxcloud.ingest.keys.KeyChoice;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.read.ChunkReader;
import io.cyxcloud.ingest.shards.ByteBudget;
import io.cyxcloud.ingest.shards.Workspace;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Stores and reads small bodies that share a chunk with others. Calls block and are meant for
 * virtual threads. Thread-safe.
 */
public final class PackedBodies {
    /** The largest body that can be packed. */
    public static final int SIZE_BYTES_MAX = 1 << 20;

    /** Four of the largest bodies with their labels. More would only delay the first of them. */
    private static final int PACK_BYTES_MAX = 4 * SIZE_BYTES_MAX + (64 << 10);

    /**
     * Entries keep their memory while their pack waits for its own. They may take a quarter of the
     * budget and prefetching or stalled streams a half, so the pack always gets its share.
     */
    private static final int ENTRY_BUDGET_DIVISOR = 4;

    private final PackDependencies parts;
    private final ChunkDirectory directory;
    private final KeyProvider keys;
    private final @Nullable StreamOrigin origin;

    /**
     * Creates an instance that uses the cluster's key.
     *
     * @param budgetBytes the size of the workspace's memory budget
     */
    public PackedBodies(
            PackStore store,
            ChunkReader reader,
            ChunkDirectory directory,
            KeyRing ring,
            Workspace workspace,
            long budgetBytes) {
        this(
                new PackDependencies(
                        ring,
                        workspace,
                        new Semaphore(
                                Math.clamp(
                                        budgetBytes / ENTRY_BUDGET_DIVISOR, 0, Integer.MAX_VALUE)),
                        new PackQueue(store::write, PACK_BYTES_MAX),
                        reader,
                        new PackDisks(directory)),
                directory,
                ring,
                null);
    }

    private PackedBodies(
            PackDependencies parts,
            ChunkDirectory directory,
            KeyProvider keys,
            @Nullable StreamOrigin origin) {
        this.parts = parts;
        this.directory = directory;
        this.keys = keys;
        this.origin = origin;
    }

    /**
     * Returns an instance that wraps and unwraps data keys with the chosen key.
     *
     * @throws io.cyxcloud.ingest.error.IngestException {@code NO_SUCH_KEY} or {@code KEY_DISABLED}
     */
    public PackedBodies with(KeyChoice choice) {
        return new PackedBodies(parts, directory, choice.of(parts.ring()), origin);
    }

    /** Returns an instance that labels its bodies, so that they can be salvaged. */
    public PackedBodies withOrigin(StreamOrigin next) {
        return new PackedBodies(parts, directory, keys, next);
    }

    /**
     * Returns an instance that accepts stale pack locations, and so reads without the event log.
     */
    public PackedBodies staleOk() {
        return new PackedBodies(parts, directory.staleOk(), keys, origin);
    }

    /**
     * Reads and encrypts a body, and returns once the pack that it joined is durable.
     *
     * @param lengthBytes 1 to {@link #SIZE_BYTES_MAX}
     * @return null, with the body unread, if other entries hold all the memory meant for them; the
     *     caller then stores a stream, so that slow clients cannot block small uploads
     * @throws io.cyxcloud.ingest.error.IngestException as for {@link PackStore#write}
     * @throws IOException if the source throws it; an {@code EOFException} if the body is shorter
     *     than {@code lengthBytes}, a {@code ProtocolException} if it is longer
     */
    public ObjectBody.@Nullable Packed tryStore(
            StorageClass storageClass, BodySource body, int lengthBytes) throws IOException {
        if (lengthBytes < 1 || lengthBytes > SIZE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "packed body of " + lengthBytes + " bytes: expected 1.." + SIZE_BYTES_MAX);
        }
        int encryptedBytes = EntryCipher.encryptedBytes(lengthBytes);
        if (!parts.entryBytes().tryAcquire(encryptedBytes)) {
            return null;
        }
        try (ByteBudget.Lease _ = parts.workspace().budget().acquire(encryptedBytes)) {
            ByteBuf ciphertext = parts.workspace().buffer(encryptedBytes);
            try {
                long atMs = System.currentTimeMillis();
                WrappedKey key = encrypt(body, lengthBytes, ciphertext);
                PackLabel label = new PackLabel(origin, key, lengthBytes, atMs);
                return parts.queue().store(storageClass, new PackEntry(label, ciphertext));
            } finally {
                ciphertext.release();
            }
        } finally {
            parts.entryBytes().release(encryptedBytes);
        }
    }

    private WrappedKey encrypt(BodySource body, int lengthBytes, ByteBuf out) throws IOException {
        try (DataKey key = DataKey.generate()) {
            WrappedKey wrapped = keys.wrap(key);
            new EntryCipher(key, wrapped, lengthBytes).encrypt(body, out);
            return wrapped;
        }
    }

    /**
     * Writes a range of a body to the sink. Every byte is authenticated before it reaches the sink.
     * If the read fails after the first byte, the sink has received a prefix of the range.
     *
     * @throws io.cyxcloud.ingest.error.IngestException {@code UNREADABLE}, {@code CORRUPT}, {@code
     *     OVERLOADED} or {@code KEY}
     * @throws IOException if the sink throws it
     */
    public void read(ObjectBody.Packed body, long offset, long length, BodySink sink)
            throws IOException {
        Objects.checkFromIndexSize(offset, length, body.lengthBytes());
        try (DataKey key = keys.unwrap(body.key())) {
            new EntryRead(parts, directory, body, key)
                    .run((int) offset, (int) (offset + length), sink);
        }
    }
}
