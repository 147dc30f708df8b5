package io.cyxcloud.ingest.write;

import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.object.StreamLabel;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ChunkSizes;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.ChunkTarget;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.ingest.core.ChunkGeometry;
import io.cyxcloud.ingest.core.ChunkPlan;
import io.cyxcloud.ingest.core.LabelFooter;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.crypto.KeyProvider;
import io.cyxcloud.ingest.crypto.SegmentCipher;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.KeyChoice;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.keys.LabelCipher;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.ingest.shards.Workspace;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Writes streams in a pipeline. The calling thread reads and encrypts chunk n + 1 while earlier
 * chunks are encoded and pushed. Thread-safe, because the state of each write is on its caller's
 * stack.
 */
public final class PipelinedWriter implements StreamWriter {
    /**
     * One node may hold an eighth of the memory budget, so two hung nodes leave three quarters
     * free.
     */
    private static final int LAGGING_BUDGET_DIVISOR = 8;

    private final IngestConfig config;
    private final ChunkDirectory directory;
    private final KeyRing ring;
    private final KeyProvider keys;
    private final @Nullable StreamOrigin origin;
    private final Workspace workspace;
    private final WriterDependencies parts;

    /**
     * The parameters for writing one stream.
     *
     * @param label the encrypted label; empty if there is none
     */
    private record WritePlan(
            StreamId stream,
            StorageClass storageClass,
            ChunkSizes sizes,
            long leaseEndMs,
            Bytes label) {}

    public PipelinedWriter(
            IngestConfig config,
            ChunkDirectory directory,
            ShardTransport transport,
            KeyRing ring,
            DataPathLog log,
            Workspace workspace) {
        this(
                config,
                directory,
                ring,
                ring,
                null,
                workspace,
                new WriterDependencies(
                        transport,
                        log,
                        new LaggingNodes(config.bytesInFlightMax() / LAGGING_BUDGET_DIVISOR),
                        new Semaphore(config.coresMax(), true)));
    }

    private PipelinedWriter(
            IngestConfig config,
            ChunkDirectory directory,
            KeyRing ring,
            KeyProvider keys,
            @Nullable StreamOrigin origin,
            Workspace workspace,
            WriterDependencies parts) {
        this.config = config;
        this.directory = directory;
        this.ring = ring;
        this.keys = keys;
        this.origin = origin;
        this.workspace = workspace;
        this.parts = parts;
    }

    /** Returns a writer of one-stripe chunks that shares this writer's state. */
    public ChunkWriter chunks() {
        return new ChunkWriter(directory, workspace, parts, config.leaseMs());
    }

    @Override
    public StreamWriter with(KeyChoice choice) {
        return new PipelinedWriter(
                config, directory, ring, choice.of(ring), origin, workspace, parts);
    }

    @Override
    public StreamWriter withOrigin(StreamOrigin next) {
        return new PipelinedWriter(config, directory, ring, keys, next, workspace, parts);
    }

    @Override
    public StreamManifest write(
            StreamId stream, StorageClass storageClass, BodySource body, long lengthBytes)
            throws IOException {
        requireQuorum(directory.choose(new ChunkId(stream, 0), storageClass), storageClass);
        long leaseEndMs = directory.leaseClockMs() + config.leaseMs();
        ChunkSizes sizes =
                lengthBytes == UNKNOWN_LENGTH
                        ? config.chunks().ofUnknownLength()
                        : config.chunks().ofLength(lengthBytes);
        try (DataKey key = DataKey.generate()) {
            WrappedKey wrapped = keys.wrap(key);
            SegmentFeed feed = new SegmentFeed(body, lengthBytes);
            SegmentCipher cipher = SegmentCipher.ofStream(key, wrapped.noncePrefix(), stream);
            Bytes label = label(stream, storageClass, wrapped, sizes);
            WritePlan plan = new WritePlan(stream, storageClass, sizes, leaseEndMs, label);
            int chunkCount = pushAll(plan, feed, cipher);
            return new StreamManifest(
                    stream,
                    chunkCount == 0 ? 0 : sizes.firstBytes(),
                    chunkCount,
                    feed.readBytes(),
                    wrapped,
                    chunkCount == 0 ? 0 : sizes.largestBytes(),
                    leaseEndMs);
        } catch (IngestException e) {
            if (e.kind() == IngestException.Kind.STORAGE_FULL) {
                // Otherwise its shards would keep the disks full until the lease ends.
                var _ = parts.log().append(new StreamAbandoned(stream, System.currentTimeMillis()));
            }
            throw e;
        }
    }

    @Override
    public void requireWritable(StorageClass storageClass) {
        ChunkId any = new ChunkId(new StreamId(UUID.randomUUID()), 0);
        requireQuorum(directory.choose(any, storageClass), storageClass);
    }

    private Bytes label(
            StreamId stream, StorageClass storageClass, WrappedKey key, ChunkSizes sizes) {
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
                        System.currentTimeMillis());
        return Bytes.copyOf(new LabelCipher(ring).encrypt(stream, label));
    }

    /** Pushes all chunks and returns their number once each has reached its quorum. */
    private int pushAll(WritePlan plan, SegmentFeed feed, SegmentCipher cipher) throws IOException {
        ChunkSizes sizes = plan.sizes();
        RedundancyScheme scheme = plan.storageClass().scheme();
        int tailBytes = LabelFooter.tailBytes(plan.label());
        ArrayDeque<ChunkPush> pushes = new ArrayDeque<>();
        ByteBuffer encrypted =
                ByteBuffer.allocate(
                        Math.min(sizes.firstBytes(), ChunkPlan.SEGMENT_BYTES)
                                + ChunkGeometry.TAG_BYTES);
        int chunkCount = 0;
        long segment = 0;
        while (!feed.ended()) {
            if (pushes.size() == config.chunksInFlightMax()) {
                await(pushes.removeFirst().quorumReached());
            }
            int chunkSizeBytes = sizes.sizeBytes(chunkCount);
            Stripe stripe =
                    Stripe.acquire(
                            workspace,
                            scheme,
                            new ChunkGeometry(feed.upcomingBytesMax(chunkSizeBytes), 1, tailBytes)
                                    .chunkBytes());
            ChunkPush push;
            try {
                feed.whenPaused(stripe::pause);
                while (stripe.plainBytes() < chunkSizeBytes && !feed.ended()) {
                    ByteBuffer plain = feed.next();
                    cipher.encrypt(segment++, feed.ended(), plain, encrypted.clear());
                    stripe.append(encrypted.array(), encrypted.position());
                }
                stripe.end(LabelFooter.tail(plan.label(), stripe.plainBytes(), feed.ended()));
                ChunkId chunk = new ChunkId(plan.stream(), chunkCount++);
                push =
                        new ChunkPush(
                                chunk,
                                plan.storageClass(),
                                directory.choose(chunk, plan.storageClass()),
                                plan.leaseEndMs(),
                                stripe,
                                parts);
            } catch (Throwable e) {
                stripe.close();
                throw e;
            }
            pushes.add(push);
            var _ = Thread.ofVirtual().name("push-" + push.chunk()).start(push);
        }
        while (!pushes.isEmpty()) {
            await(pushes.removeFirst().quorumReached());
        }
        return chunkCount;
    }

    static void await(CompletableFuture<@Nullable Void> quorumReached)
            throws InterruptedIOException {
        try {
            quorumReached.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while pushing shards");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException("chunk push failed unexpectedly", e.getCause());
        }
    }

    static void requireQuorum(ChunkTarget target, StorageClass storageClass) {
        int quorum = storageClass.scheme().writeQuorum();
        if (target.usableCount() < quorum) {
            if (target.usableCount() + target.fullCount() >= quorum) {
                throw IngestException.nodesFull(target.fullCount());
            }
            throw new IngestException(
                    IngestException.Kind.TOO_FEW_NODES,
                    "%d of %d shards must be stored, only %d nodes can accept one"
                            .formatted(
                                    quorum,
                                    storageClass.scheme().totalShards(),
                                    target.usableCount()));
        }
    }
}
