package io.cyxcloud.ingest.write;

import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.PlacementEvent.ShardRedirected;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.ingest.api.ChunkTarget;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores one chunk. One thread at a time encodes and hashes each stripe and sends its cells to the
 * disks. With the last stripe it appends the placement. Cells that are outstanding when the quorum
 * is reached, including the {@link MachineQuorum}, continue in the background.
 *
 * <p>The second stripe is sent only when every disk has consumed the first. Until then, a shard
 * whose disk fails or stalls is redirected to an alternate disk. Later it is lost, and reported for
 * repair if the chunk reaches its quorum without it.
 *
 * <p>The monitor guards all state but the encoder, and is never held while calling the transport or
 * the log. Successful cells are recorded on the transport's threads. Each failure is handled on a
 * new virtual thread, because a redirect may block.
 */
final class ChunkPush {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkPush.class);
    private static final Executor NEW_THREAD = Thread::startVirtualThread;

    private final ChunkId chunk;
    private final StorageClass storageClass;
    private final ChunkTarget target;
    private final int shardBytesMax;
    private final int quorum;
    private final WriterDependencies parts;
    private final CompletableFuture<@Nullable Void> placed = new CompletableFuture<>();
    private final StripeEncoder encoder;
    private final LostShards lost;

    /** The current attempt for each shard; null if the shard has no disk. */
    private final @Nullable ShardPush[] pushes;

    private final List<SentStripe> inFlight = new ArrayList<>();
    private @Nullable AlternateDisks alternates;
    private int stripeCount;

    /** The cells that the writer is waiting for every disk to consume; 0 if it is not waiting. */
    private int awaitedCount;

    private int liveCount;
    private int storedCount;
    private int fullCount;
    private boolean logged;
    private boolean durable;
    private @Nullable Throwable failure;

    /**
     * Prepares a push.
     *
     * @param chunkBytesMax the most bytes that the chunk will have
     */
    ChunkPush(
            ChunkId chunk,
            StorageClass storageClass,
            ChunkTarget target,
            int chunkBytesMax,
            WriterDependencies parts) {
        this.chunk = chunk;
        this.storageClass = storageClass;
        this.target = target;
        this.shardBytesMax = storageClass.scheme().shardSizeBytes(chunkBytesMax);
        this.quorum = storageClass.scheme().writeQuorum();
        this.parts = parts;
        this.encoder = new StripeEncoder(parts.coders());
        this.lost = new LostShards(parts.reports());
        this.pushes = new @Nullable ShardPush[target.disks().size()];
        for (DiskInfo disk : target.disks()) {
            ShardId shard = new ShardId(chunk, liveCount);
            pushes[liveCount++] = new ShardPush(shard, disk, placed, shardBytesMax, parts);
        }
        replaceUnavailableDisks();
    }

    private synchronized void replaceUnavailableDisks() {
        for (ShardPush push : pushes) {
            if (push != null && !push.disk.health().acceptsShards()) {
                fullCount += push.disk.full() ? 1 : 0;
                var _ = replace(push);
            }
        }
    }

    /** Blocks while a disk is too far behind and not stalled. Call it before reserving a stripe. */
    void awaitBacklogs() throws InterruptedIOException {
        try {
            for (ShardPush push : current()) {
                if (push != null) {
                    push.backlog.awaitWithinLimit();
                }
            }
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    /** Sends a full stripe that is not the last. Takes ownership of it, even on failure. */
    void send(Stripe stripe) throws InterruptedIOException {
        send(stripe, false);
    }

    /**
     * Sends the last stripe and appends the placement. Takes ownership of the stripe, even on
     * failure.
     *
     * @param chunkBytes the length of the chunk without padding
     */
    void finish(Stripe stripe, int chunkBytes, long leaseEndMs) throws InterruptedIOException {
        send(stripe, true);
        List<DiskId> disks = new ArrayList<>(pushes.length);
        for (DiskInfo disk : target.disks()) {
            disks.add(disk.id());
        }
        var placement =
                new ChunkPlaced(
                        chunk,
                        storageClass.name(),
                        storageClass.scheme(),
                        target.mapEpoch(),
                        chunkBytes,
                        storageClass.scheme().shardSizeBytes(chunkBytes),
                        disks,
                        System.currentTimeMillis(),
                        leaseEndMs,
                        storageClass.datacenters());
        var _ = parts.log().append(placement).whenComplete((_, e) -> onPlaced(e));
    }

    /** Returns whether {@link #awaitQuorum} would not block. */
    synchronized boolean isDone() {
        return durable || failure != null;
    }

    /** Blocks until the chunk is durable on its write quorum and its placement is in the log. */
    void awaitQuorum() throws InterruptedIOException {
        synchronized (this) {
            try {
                while (!isDone()) {
                    if (!hasWriteQuorum()) {
                        wait();
                    } else {
                        wait(DiskBacklog.TICK_MS);
                        for (ShardPush push : pushes) {
                            if (push != null && !push.stored && !isDone()) {
                                push.backlog.tick();
                            }
                        }
                        checkDurable();
                    }
                }
            } catch (InterruptedException e) {
                throw interrupted();
            }
            throwIfFailed();
        }
        lost.chunkIsDurable();
    }

    /** Ends the uploads of a chunk that will not be committed. Must follow any failure. */
    void abort() {
        Throwable cause = new IllegalStateException("the write of " + chunk + " was aborted");
        synchronized (this) {
            fail(cause);
        }
        placed.completeExceptionally(cause);
        for (ShardPush push : current()) {
            if (push != null) {
                push.abort();
            }
        }
    }

    private void send(Stripe stripe, boolean last) throws InterruptedIOException {
        SentStripe sent;
        @Nullable ShardPush[] receivers;
        try {
            sent = new SentStripe(stripe, encoder.encode(stripe, last));
            awaitDisks();
            receivers = begin(sent);
        } catch (InterruptedException e) {
            stripe.close();
            throw interrupted();
        } catch (InterruptedIOException | RuntimeException | Error e) {
            stripe.close();
            throw e;
        }
        for (ShardPush push : receivers) {
            if (push != null) {
                sendCell(push, sent);
            }
        }
    }

    /** Blocks until every disk has room for another cell, and gives up on stalled disks. */
    private void awaitDisks() throws InterruptedException, InterruptedIOException {
        awaitBacklogs();
        do {
            for (ShardPush push : current()) {
                if (push != null && push.backlog.isStalled()) {
                    dropStalled(push);
                }
            }
        } while (!awaitWindow());
    }

    /** Waits for at most one tick, and returns whether the next stripe may be sent. */
    @SuppressWarnings("WaitNotInLoop") // The caller loops, and drops disks without the monitor.
    private synchronized boolean awaitWindow() throws InterruptedException {
        int needed = stripeCount - parts.config().stripesInFlightMax() + 1;
        needed = Math.max(needed, Math.min(stripeCount, 1));
        if (failure == null && !haveConsumed(needed)) {
            awaitedCount = needed;
            try {
                wait(DiskBacklog.TICK_MS);
            } finally {
                awaitedCount = 0;
            }
            for (ShardPush push : pushes) {
                if (push != null && push.consumedCount < needed) {
                    push.backlog.tick();
                }
            }
        }
        throwIfFailed();
        return haveConsumed(needed);
    }

    private boolean haveConsumed(int cellCount) {
        for (ShardPush push : pushes) {
            if (push != null && push.consumedCount < cellCount) {
                return false;
            }
        }
        return true;
    }

    /** Registers a stripe and returns the pushes that must send a cell of it. */
    private synchronized @Nullable ShardPush[] begin(SentStripe sent) {
        throwIfFailed();
        stripeCount++;
        inFlight.add(sent);
        for (ShardPush push : pushes) {
            if (push != null) {
                sent.cellSent(push);
            }
        }
        return pushes.clone();
    }

    private void sendCell(ShardPush push, SentStripe sent) {
        List<Bytes> hashes = sent.hashes;
        CompletableFuture<Void> done =
                push.send(sent.stripe, hashes == null ? null : hashes.get(push.shard.index()));
        var _ =
                done.whenComplete((_, e) -> {
                    if (e != null) {
                        NEW_THREAD.execute(() -> onFailed(push, sent, e));
                    } else if (hashes == null || isPrimary(push)) {
                        onConsumed(push, sent);
                    } else {
                        onStoredOnAlternate(push, sent);
                    }
                });
    }

    /** A redirected shard counts only after its redirection is in the event log. */
    private void onStoredOnAlternate(ShardPush push, SentStripe sent) {
        var _ =
                push.assigned.whenComplete((_, e) -> {
                    synchronized (this) {
                        if (e != null) {
                            fail(e);
                        }
                    }
                    onConsumed(push, sent);
                });
    }

    private synchronized void onConsumed(ShardPush push, SentStripe sent) {
        cellEnded(push, sent, true);
        if (!isCurrent(push)) {
            NEW_THREAD.execute(push::abort);
        } else if (sent.hashes != null) {
            push.stored = true;
            storedCount++;
            checkDurable();
        } else if (awaitedCount > 0 && haveConsumed(awaitedCount)) {
            notifyAll();
        }
    }

    private void onFailed(ShardPush push, SentStripe sent, Throwable cause) {
        LOG.debug("{} did not store {}", push.disk.id(), push.shard, cause);
        ShardPush next = null;
        boolean incomplete;
        synchronized (this) {
            // Failures are handled in any order, so the push may no longer be current.
            incomplete = sent.hashes == null && push.consumedCount > 0;
            if (isCurrent(push)) {
                fullCount += ShardException.of(cause).failure() == ShardFailure.DISK_FULL ? 1 : 0;
                next = replace(push);
                if (next != null) {
                    sent.cellSent(next);
                }
            }
            cellEnded(push, sent, false);
        }
        push.abort();
        if (next != null) {
            sendCell(next, sent);
        } else if (incomplete) {
            lost.add(push);
        }
    }

    /**
     * Continues without a stalled disk, unless the quorum needs it. An outstanding cell is left to
     * end by itself, because its outcome shows when the disk may be used again.
     */
    private void dropStalled(ShardPush push) {
        ShardPush next;
        SentStripe first = null;
        boolean idle;
        boolean incomplete;
        synchronized (this) {
            boolean usable = stripeCount > 0 || push.backlog.hasProgressed();
            if (!isCurrent(push) || (liveCount <= quorum && usable)) {
                return;
            }
            idle = push.consumedCount == push.sentCount;
            next = replace(push);
            incomplete = push.consumedCount > 0;
            if (next != null && stripeCount > 0) {
                first = inFlight.getFirst();
                first.cellSent(next);
            }
        }
        if (idle) {
            push.abort();
        }
        if (next != null && first != null) {
            sendCell(next, first);
        } else if (incomplete) {
            lost.add(push);
        }
    }

    /**
     * Takes a shard from its disk. Returns the push to an alternate disk, or null if there is none
     * or the first cell may be gone.
     */
    private @Nullable ShardPush replace(ShardPush push) {
        pushes[push.shard.index()] = null;
        DiskInfo disk = null;
        if (push.consumedCount == 0 && failure == null) {
            if (alternates == null) {
                alternates = new AlternateDisks(target);
            }
            disk = alternates.take(pushes, parts);
        }
        if (disk == null) {
            lost.add(push); // or the shard would count as available once its disk is back
            liveCount--;
            checkLiveCount();
            checkDurable();
            notifyAll();
            return null;
        }
        // The fold must see the placement and a shard's redirections in order.
        var redirection =
                new ShardRedirected(
                        push.shard, push.disk.id(), disk.id(), System.currentTimeMillis());
        CompletableFuture<?> assigned =
                push.assigned.thenComposeAsync(_ -> parts.log().append(redirection), NEW_THREAD);
        ShardPush next = new ShardPush(push.shard, disk, assigned, shardBytesMax, parts);
        pushes[push.shard.index()] = next;
        return next;
    }

    private void onPlaced(@Nullable Throwable cause) {
        synchronized (this) {
            if (cause != null) {
                fail(cause);
            }
            logged = cause == null;
            checkDurable();
        }
        var _ = cause == null ? placed.complete(null) : placed.completeExceptionally(cause);
    }

    private void cellEnded(ShardPush push, SentStripe sent, boolean consumed) {
        if (sent.cellEnded(push, consumed, quorum)) {
            inFlight.remove(sent);
        }
    }

    private void checkDurable() {
        if (!isDone() && hasWriteQuorum()) {
            durable = !MachineQuorum.isPending(pushes, storageClass.scheme(), parts.directory());
            notifyAll();
        }
    }

    private boolean hasWriteQuorum() {
        return logged && storedCount >= quorum;
    }

    private void checkLiveCount() {
        if (liveCount < quorum) {
            fail(
                    liveCount + fullCount >= quorum
                            ? IngestException.disksFull(fullCount)
                            : new IngestException(
                                    IngestException.Kind.TOO_FEW_DISKS,
                                    "%d of %d shards must be stored, only %s accepted one"
                                            .formatted(
                                                    quorum,
                                                    pushes.length,
                                                    Plural.of(liveCount, "disk"))));
        }
    }

    private void fail(Throwable e) {
        if (!isDone()) {
            failure = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
            inFlight.forEach(SentStripe::addToBacklogs);
            notifyAll();
        }
    }

    private void throwIfFailed() {
        if (failure != null) {
            throw failure instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException("chunk push failed unexpectedly", failure);
        }
    }

    private boolean isPrimary(ShardPush push) {
        return push.disk.id().equals(target.disks().get(push.shard.index()).id());
    }

    private boolean isCurrent(ShardPush push) {
        return pushes[push.shard.index()] == push;
    }

    private synchronized @Nullable ShardPush[] current() {
        return pushes.clone();
    }

    static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted while pushing shards");
    }
}
