package io.cyxcloud.ingest.write;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ChunkSizes;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.api.ChunkTarget;
import io.cyxcloud.ingest.core.ChunkGeometry;
import io.cyxcloud.ingest.core.ChunkPlan;
import io.cyxcloud.ingest.core.LabelFooter;
import io.cyxcloud.ingest.core.StripeLayout;
import io.cyxcloud.ingest.crypto.SegmentCipher;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Performs one stream write. The calling thread reads and encrypts segments into a stripe, and
 * hands each full stripe to the chunk's push, which encodes and hashes it on a second thread while
 * the next one fills. It does not wait for a chunk's quorum before it starts the next chunk. The
 * calling thread owns all state.
 */
final class StreamWrite {
    private static final byte[] ZEROS = new byte[RedundancyScheme.SHARDS_MAX];

    private final StreamId stream;
    private final StorageClass storageClass;
    private final long leaseEndMs;
    private final SegmentCipher cipher;
    private final Function<ChunkSizes, Bytes> labels;
    private final WriterDependencies parts;
    private final int dataShards;
    private final ArrayDeque<ChunkPush> pushes = new ArrayDeque<>();
    private ChunkSizes sizes;
    private Bytes label;
    private int chunkCount;
    private long segment;
    private long readingNanos;

    /** The bytes of the current chunk that may follow its stripes so far. */
    private int unreservedBytes;

    private @Nullable Stripe stripe;

    /** The send of the previous stripe. Aborting its push ends it and frees the stripe. */
    private Future<?> sending = CompletableFuture.completedFuture(null);

    /**
     * Prepares a write.
     *
     * @param labels returns the encrypted label for the given sizes; empty if there is none
     */
    StreamWrite(
            StreamId stream,
            StorageClass storageClass,
            long leaseEndMs,
            ChunkSizes sizes,
            SegmentCipher cipher,
            Function<ChunkSizes, Bytes> labels,
            WriterDependencies parts) {
        this.stream = stream;
        this.storageClass = storageClass;
        this.leaseEndMs = leaseEndMs;
        this.sizes = sizes;
        this.cipher = cipher;
        this.labels = labels;
        this.label = labels.apply(sizes);
        this.parts = parts;
        this.dataShards = storageClass.scheme().dataShards();
    }

    /**
     * Stores all chunks, and returns the manifest once each has reached its quorum.
     *
     * @param firstTarget the disks of the first chunk
     */
    StreamManifest run(SegmentFeed feed, ChunkTarget firstTarget, WrappedKey key)
            throws IOException {
        feed.whenPaused(this::pause);
        try {
            while (!feed.ended()) {
                writeChunk(feed, firstTarget);
                awaitChunks(parts.config().stripesInFlightMax());
            }
            awaitChunks(0);
        } finally {
            if (stripe != null) {
                takeStripe().close();
            }
            for (ChunkPush unfinished : pushes) {
                unfinished.abort();
            }
        }
        return new StreamManifest(
                stream,
                chunkCount == 0 ? 0 : sizes.firstBytes(),
                chunkCount,
                feed.readBytes(),
                key,
                chunkCount == 0 ? 0 : sizes.largestBytes(),
                leaseEndMs,
                null);
    }

    private void writeChunk(SegmentFeed feed, ChunkTarget firstTarget) throws IOException {
        int plainBytesMax = sizes.sizeBytes(chunkCount);
        int chunkBytesMax =
                new ChunkGeometry(feed.upcomingBytesMax(plainBytesMax)).encryptedBytes()
                        + LabelFooter.tailBytes(label);
        ChunkId chunk = new ChunkId(stream, chunkCount);
        ChunkTarget target =
                chunkCount == 0 ? firstTarget : parts.directory().choose(chunk, storageClass);
        ChunkPush push = new ChunkPush(chunk, storageClass, target, chunkBytesMax, parts);
        pushes.add(push);
        unreservedBytes = chunkBytesMax;
        var _ = nextStripe(push);
        int segmentBytes = Math.min(sizes.firstBytes(), ChunkPlan.SEGMENT_BYTES);
        ByteBuffer encrypted = ByteBuffer.allocate(segmentBytes + ChunkGeometry.TAG_BYTES);
        int plainBytes = 0;
        while (plainBytes < plainBytesMax && !feed.ended()) {
            long startNanos = System.nanoTime();
            ByteBuffer plain = feed.next();
            readingNanos += System.nanoTime() - startNanos;
            plainBytes += plain.remaining();
            cipher.encrypt(segment++, feed.ended(), plain, encrypted.clear());
            append(push, encrypted.array(), encrypted.position());
            if (chunkCount == 0 && plainBytes == StripeLayout.ONE_STRIPE_BYTES && !feed.ended()) {
                adaptToClientSpeed();
                plainBytesMax = sizes.firstBytes();
            }
        }
        byte[] tail = LabelFooter.tail(label, plainBytes, feed.ended());
        int chunkBytes = new ChunkGeometry(plainBytes).encryptedBytes() + tail.length;
        append(push, ZEROS, Math.floorMod(-chunkBytes, dataShards));
        append(push, tail, tail.length);
        awaitSent();
        push.finish(takeStripe(), chunkBytes, leaseEndMs);
        chunkCount++;
    }

    private void adaptToClientSpeed() {
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(readingNanos);
        ChunkSizes adapted = parts.config().chunks().forClientSpeed(sizes, elapsedMs);
        if (!adapted.equals(sizes)) {
            sizes = adapted;
            label = labels.apply(adapted);
        }
    }

    /** Appends bytes to the chunk. A full stripe is sent only when more bytes follow it. */
    private void append(ChunkPush push, byte[] bytes, int length) throws InterruptedIOException {
        int done = Objects.requireNonNull(stripe).append(bytes, 0, length);
        while (done < length) {
            send(push);
            done += nextStripe(push).append(bytes, done, length - done);
        }
    }

    /** Sends the stripe, in the background if there is ample memory to fill another meanwhile. */
    private void send(ChunkPush push) throws InterruptedIOException {
        awaitSent();
        Stripe full = takeStripe();
        if (parts.workspace().budget().isScarce()) {
            push.send(full);
            return;
        }
        FutureTask<ChunkPush> task =
                new FutureTask<>(() -> {
                    push.send(full);
                    return push;
                });
        Thread.startVirtualThread(task);
        sending = task;
    }

    private void awaitSent() throws InterruptedIOException {
        try {
            var _ = sending.get();
        } catch (InterruptedException e) {
            throw ChunkPush.interrupted();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException("sending a stripe failed unexpectedly", e);
        }
    }

    private Stripe nextStripe(ChunkPush push) throws InterruptedIOException {
        assert unreservedBytes > 0;
        push.awaitBacklogs();
        int bytes =
                Math.min(unreservedBytes, dataShards * StripeLayout.streamCellBytes(dataShards));
        unreservedBytes -= bytes;
        stripe = Stripe.acquire(parts.workspace(), storageClass.scheme(), bytes);
        return stripe;
    }

    private Stripe takeStripe() {
        Stripe taken = Objects.requireNonNull(stripe);
        stripe = null;
        return taken;
    }

    private void pause() {
        if (stripe != null) {
            stripe.pause();
        }
    }

    /** Waits until at most this many chunks are below their quorum, and fails if a chunk has. */
    private void awaitChunks(int pendingMax) throws InterruptedIOException {
        while (pushes.size() > pendingMax || (!pushes.isEmpty() && pushes.getFirst().isDone())) {
            pushes.getFirst().awaitQuorum();
            pushes.removeFirst();
        }
    }
}
