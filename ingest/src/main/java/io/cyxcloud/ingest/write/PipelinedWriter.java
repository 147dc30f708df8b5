package io.cyxcloud.ingest.write;

import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.object.StreamLabel;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ChunkSizes;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.ChunkTarget;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.crypto.KeyProvider;
import io.cyxcloud.ingest.crypto.SegmentCipher;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.KeyChoice;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.keys.LabelCipher;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.ingest.shards.ShardFailureReporter;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.ingest.shards.Workspace;
import java.io.IOException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Writes streams by running a {@link StreamWrite} per call. Thread-safe. */
public final class PipelinedWriter implements StreamWriter {
    private final KeyRing ring;
    private final KeyProvider keys;
    private final @Nullable StreamOrigin origin;
    private final WriterDependencies parts;

    public PipelinedWriter(
            IngestConfig config,
            ChunkDirectory directory,
            ShardTransport transport,
            KeyRing ring,
            DataPathLog log,
            Workspace workspace) {
        this(
                ring,
                ring,
                null,
                new WriterDependencies(
                        config,
                        directory,
                        transport,
                        log,
                        new ShardFailureReporter(log, "writer"),
                        workspace,
                        new Semaphore(config.coresMax(), true),
                        new ConcurrentHashMap<>()));
    }

    private PipelinedWriter(
            KeyRing ring,
            KeyProvider keys,
            @Nullable StreamOrigin origin,
            WriterDependencies parts) {
        this.ring = ring;
        this.keys = keys;
        this.origin = origin;
        this.parts = parts;
    }

    /** Returns a writer of one-stripe chunks that shares this writer's state. */
    public ChunkWriter chunks() {
        return new ChunkWriter(parts);
    }

    @Override
    public StreamWriter with(KeyChoice choice) {
        return new PipelinedWriter(ring, choice.of(ring), origin, parts);
    }

    @Override
    public WrappedKey rewrap(WrappedKey key) {
        WrappedKey current = keys.rewrap(key);
        return current.kekId().equals(key.kekId()) ? key : current;
    }

    @Override
    public StreamWriter withOrigin(StreamOrigin next) {
        return new PipelinedWriter(ring, keys, next, parts);
    }

    @Override
    public StreamManifest write(
            StreamId stream, StorageClass requested, BodySource body, long lengthBytes)
            throws IOException {
        StorageClass storageClass = parts.directory().fit(requested);
        ChunkTarget target = parts.directory().choose(new ChunkId(stream, 0), storageClass);
        target.requireQuorum(storageClass);
        long startMs = System.currentTimeMillis();
        long leaseEndMs = parts.directory().leaseClockMs() + parts.config().leaseMs();
        ChunkSizes planned = parts.config().chunks().sizes(lengthBytes);
        try (DataKey key = DataKey.generate()) {
            WrappedKey wrapped = keys.wrap(key);
            SegmentFeed feed = new SegmentFeed(body, lengthBytes);
            return new StreamWrite(
                            stream,
                            storageClass,
                            leaseEndMs,
                            planned,
                            SegmentCipher.ofStream(key, wrapped.noncePrefix()),
                            sizes -> label(stream, storageClass, wrapped, sizes, startMs),
                            parts)
                    .run(feed, target, wrapped);
        } catch (IngestException e) {
            if (e.kind() == IngestException.Kind.STORAGE_FULL) {
                // Otherwise its shards would keep the disks full until the lease ends.
                var _ = parts.log().append(new StreamAbandoned(stream, System.currentTimeMillis()));
            }
            throw e;
        }
    }

    @Override
    public void requireWritable(StorageClass requested) {
        parts.directory().requireWritable(requested);
    }

    private Bytes label(
            StreamId stream,
            StorageClass storageClass,
            WrappedKey key,
            ChunkSizes sizes,
            long atMs) {
        if (origin == null) {
            return Bytes.EMPTY;
        }
        StreamLabel label =
                new StreamLabel(
                        origin,
                        storageClass.name(),
                        key,
                        sizes.firstBytes(),
                        sizes.largestBytes(),
                        atMs,
                        0);
        return Bytes.copyOf(new LabelCipher(ring).encrypt(stream, label));
    }
}
