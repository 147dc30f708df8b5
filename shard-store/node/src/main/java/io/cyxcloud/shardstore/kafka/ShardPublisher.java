package io.cyxcloud.shardstore.kafka;

import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.DeletedShard;
import io.cyxcloud.shardstore.engine.api.DiskThreads;
import io.cyxcloud.shardstore.engine.api.DurableChange;
import io.cyxcloud.shardstore.engine.api.EngineListener;
import io.cyxcloud.shardstore.engine.api.StoredShard;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.StorageDirectoryException;
import io.cyxcloud.shardstore.protocol.ShardException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes ShardStored and ShardDeleted for every durable change on one disk, at least once and
 * across crashes. Also publishes missing and corrupt shards found by readers and the scrubber, on a
 * best-effort basis.
 *
 * <p>A dedicated thread does all appends, because they can block for seconds during an event log
 * outage and must not stall event loops or the committer. It first republishes the changes between
 * the checkpoint in the engine's index and the end of the log at startup, then publishes new
 * changes from the committer. New changes are collected for up to 250 ms, because each request
 * costs the broker a sync and no client waits for them. The checkpoint advances as appends are
 * acknowledged.
 *
 * <p>At {@code unpublishedCountMax} the node rejects new puts ({@link #isSaturated}), but puts
 * already in the engine still complete. Failed appends are retried until the publisher closes.
 * Reports that overflow the queue are dropped, because the next reader reports them again.
 */
public final class ShardPublisher implements EngineListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardPublisher.class);

    /** The reporter name for shards on a lost disk. */
    private static final String LOST_DISK = "lost disk";

    /** The reporter name for corruption found by background work. */
    private static final String REPORTER = "scrub";

    private static final int REPORT_COUNT_MAX = 256;
    private static final int REPLAY_WINDOW = 500;
    private static final long RETRY_BACKOFF_MS = 200;
    private static final long CHECKPOINT_PERIOD_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long BATCH_PERIOD_NANOS = Duration.ofMillis(250).toNanos();
    private static final long CLOSING_PERIOD_NANOS = Duration.ofMillis(2).toNanos();
    private static final long POLL_MS = 250;
    private static final long CLOSE_WAIT_MS_MAX = 2_000;

    /** Aborts a replay when the publisher is closing. */
    private static final class StoppedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final DiskId node;
    private final ShardEventSink eventSink;
    private final InstantSource clock;
    private final int unpublishedCountMax;
    private final UnpublishedChanges unpublished = new UnpublishedChanges();
    // Both are bounded by the number of unpublished changes.
    private final Queue<UnpublishedChanges.Entry> pending = new ConcurrentLinkedQueue<>();
    private final Queue<UnpublishedChanges.Entry> failed = new ConcurrentLinkedQueue<>();
    private final BlockingQueue<ShardEvent> reports = new ArrayBlockingQueue<>(REPORT_COUNT_MAX);
    private final AtomicBoolean closing = new AtomicBoolean();
    // The number of pending changes that precede a hold.
    private final AtomicInteger unheldCount = new AtomicInteger();
    private volatile long holdEndNanos = System.nanoTime();
    private volatile @Nullable Thread thread;
    // Whether the thread waits without a timeout, so that a new change must wake it.
    private volatile boolean idle;
    private volatile @Nullable ShardEngine engine;
    // Confined to the publishing thread.
    private boolean checkpointEnabled = true;

    /**
     * Creates a publisher.
     *
     * @param unpublishedCountMax number of unpublished changes at which puts are rejected
     */
    public ShardPublisher(
            DiskId node, ShardEventSink eventSink, InstantSource clock, int unpublishedCountMax) {
        this.node = node;
        this.eventSink = eventSink;
        this.clock = clock;
        this.unpublishedCountMax = unpublishedCountMax;
    }

    /** Starts publishing. Call once, with the engine that calls {@link #onDurable}. */
    public void start(ShardEngine engine) {
        this.engine = engine;
        Thread publishing =
                Thread.ofVirtual().name("publisher-" + node).unstarted(() -> run(engine));
        thread = publishing;
        publishing.start();
    }

    @Override
    public void onDurable(DurableChange change) {
        pending.add(unpublished.add(change));
        if (idle) {
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void onCorrupt(ShardId shard, String detail) {
        report(new ShardCorrupt(shard, node, REPORTER, detail, clock.millis()));
    }

    /** Reports the disk's shards as missing, as far as its index is still readable. */
    @Override
    public void onDiskLost(String reason) {
        LOG.error("disk {}: {}", node, reason);
        ShardEngine currentEngine = engine;
        if (currentEngine != null) {
            Thread.ofPlatform()
                    .daemon()
                    .name("lost-disk-" + node)
                    .start(() ->
                            reportMissing(visitor ->
                                    currentEngine.forEach((shard, stat) -> visitor.accept(shard))));
        }
    }

    /**
     * Reports the shards of a lost disk as missing, with backpressure from the event log. Shards
     * that cannot be listed are reported when a read fails.
     *
     * @param shards passes each shard to the given visitor
     */
    public void reportMissing(Consumer<Consumer<ShardId>> shards) {
        AtomicLong count = new AtomicLong();
        try {
            shards.accept(shard -> {
                reportBlocking(new ShardMissing(shard, node, LOST_DISK, clock.millis()));
                count.incrementAndGet();
            });
        } catch (ShardException | StorageDirectoryException e) {
            LOG.warn(
                    "disk {}: could not list all shards of a lost drive: {}", node, e.getMessage());
        }
        LOG.error("disk {}: reported {} shards of a lost drive as missing", node, count);
    }

    /** Returns whether the unpublished backlog is so large that puts must be rejected. */
    public boolean isSaturated() {
        return unpublished.count() >= unpublishedCountMax;
    }

    /** Delays later changes for this time, unless that could delay a report or reject a put. */
    public void hold(Duration time) {
        unheldCount.set(pending.size());
        holdEndNanos = System.nanoTime() + time.toNanos();
    }

    private boolean isHolding() {
        return System.nanoTime() - holdEndNanos < 0
                && reports.isEmpty()
                && unpublished.count() < unpublishedCountMax / 4
                && !closing.get();
    }

    /** Queues a report without blocking, or drops it if the queue is full. */
    public void report(ShardEvent event) {
        if (!reports.offer(event)) {
            LOG.warn("report queue is full, dropping {}", event);
        }
        LockSupport.unpark(thread);
    }

    /** Queues a report that would not be repeated if dropped. Blocks while the queue is full. */
    public void reportBlocking(ShardEvent event) {
        try {
            boolean taken = false;
            while (!taken && !closing.get()) {
                taken = reports.offer(event, POLL_MS, TimeUnit.MILLISECONDS);
                LockSupport.unpark(thread);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Waits a few seconds for unpublished changes and saves the checkpoint. The engine must still
     * be open.
     */
    @Override
    public void close() {
        Thread running = thread;
        if (running == null || !closing.compareAndSet(false, true)) {
            return;
        }
        LockSupport.unpark(running);
        try {
            if (!running.join(Duration.ofMillis(CLOSE_WAIT_MS_MAX))) {
                running.interrupt();
                running.join();
            }
        } catch (InterruptedException e) {
            running.interrupt();
            Thread.currentThread().interrupt();
        }
    }

    private void run(ShardEngine engine) {
        try {
            try {
                DiskThreads.run(() -> replay(engine));
            } catch (UncheckedIOException | ShardException e) {
                // Freeze the checkpoint so that the next start retries the replay. New changes are
                // still published.
                checkpointEnabled = false;
                LOG.error("disk {}: failed to republish changes from before the restart", node, e);
            }
            engine.endReplay();
            publishLoop(engine);
        } catch (InterruptedException | StoppedException e) {
            LOG.info(
                    "disk {}: stopped with {} unpublished shard events", node, unpublished.count());
        } catch (RuntimeException e) {
            // Puts are rejected once the backlog reaches its limit. A restart resumes publishing.
            LOG.error("disk {}: shard event publisher failed; restart the process", node, e);
        }
    }

    private void replay(ShardEngine engine) {
        List<DurableChange> window = new ArrayList<>();
        engine.replay(
                engine.published(),
                shard -> {
                    window.add(shard);
                    if (window.size() >= REPLAY_WINDOW) {
                        republish(engine, window);
                    }
                });
        republish(engine, window);
        engine.markPublished(engine.openedAt());
    }

    /** Publishes the window and blocks until the event log has accepted all of it. */
    private void republish(ShardEngine engine, List<DurableChange> window) {
        List<DurableChange> remaining = List.copyOf(window);
        while (!remaining.isEmpty()) {
            List<CompletableFuture<?>> appends = new ArrayList<>();
            remaining.forEach(shard -> appends.add(append(event(shard), false)));
            List<DurableChange> retries = new ArrayList<>();
            for (int i = 0; i < remaining.size(); i++) {
                if (!succeeded(appends.get(i))) {
                    retries.add(remaining.get(i));
                }
            }
            remaining = retries;
        }
        if (!window.isEmpty()) {
            LOG.info("disk {}: republished {} shard events", node, window.size());
            engine.markPublished(window.getLast().end());
            window.clear();
        }
    }

    private boolean succeeded(CompletableFuture<?> append) {
        try {
            var _ = append.get();
            return true;
        } catch (ExecutionException e) {
            backOff();
            return false;
        } catch (InterruptedException e) {
            throw new StoppedException();
        }
    }

    private void backOff() {
        if (closing.get()) {
            throw new StoppedException();
        }
        try {
            TimeUnit.MILLISECONDS.sleep(RETRY_BACKOFF_MS);
        } catch (InterruptedException e) {
            throw new StoppedException();
        }
    }

    private void publishLoop(ShardEngine engine) throws InterruptedException {
        LogPoint checkpointed = engine.openedAt();
        long checkpointedNanos = System.nanoTime();
        while (!closing.get() || unpublished.count() > 0) {
            awaitNextBatch(checkpointed);
            boolean isHolding = isHolding();
            while (!pending.isEmpty() && (!isHolding || unheldCount.getAndDecrement() > 0)) {
                publish(pending.remove());
            }
            retryFailed();
            if (!isHolding) {
                publishReports(); // A held ShardStored would undo a report.
            }
            LogPoint upTo = unpublished.watermark().orElse(checkpointed);
            boolean due = System.nanoTime() - checkpointedNanos >= CHECKPOINT_PERIOD_NANOS;
            if (due && !upTo.equals(checkpointed)) {
                checkpoint(engine, upTo);
                checkpointed = upTo;
                checkpointedNanos = System.nanoTime();
            }
        }
        checkpoint(engine, unpublished.watermark().orElse(checkpointed));
    }

    /** Waits until a batch is due. A report or {@link #close} ends the wait early. */
    private void awaitNextBatch(LogPoint checkpointed) throws InterruptedException {
        idle = true;
        while (unpublished.count() == 0
                && unpublished.watermark().orElse(checkpointed).equals(checkpointed)
                && reports.isEmpty()
                && !closing.get()
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.park(this);
        }
        idle = false;
        long dueNanos = System.nanoTime() + SharedTicks.nanosUntilNext(BATCH_PERIOD_NANOS);
        while (dueNanos - System.nanoTime() > 0
                && reports.isEmpty()
                && !closing.get()
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(this, dueNanos - System.nanoTime());
        }
        if (closing.get() && pending.isEmpty()) {
            LockSupport.parkNanos(this, CLOSING_PERIOD_NANOS);
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /**
     * Saves the published position. A failure only causes duplicate events after the next start.
     */
    private void checkpoint(ShardEngine engine, LogPoint upTo) throws InterruptedException {
        if (!checkpointEnabled) {
            return;
        }
        try {
            DiskThreads.run(() -> engine.markPublished(upTo));
        } catch (ShardException e) {
            checkpointEnabled = false;
            LOG.error("disk {}: failed to save the published position {}", node, upTo, e);
        }
    }

    private void publish(UnpublishedChanges.Entry entry) {
        // A purge also deletes shards whose partition a restore has undone.
        var _ =
                append(event(entry.change), entry.change instanceof StoredShard)
                        .whenComplete((done, failure) -> {
                            if (failure == null) {
                                unpublished.markPublished(entry);
                            } else {
                                failed.add(entry);
                            }
                        });
    }

    private void retryFailed() {
        int count = failed.size();
        if (count > 0) {
            LOG.warn("disk {}: failed to publish {} shard events; retrying", node, count);
            backOff();
        }
        for (int i = 0; i < count; i++) {
            UnpublishedChanges.Entry entry = failed.poll();
            if (entry != null) {
                publish(entry);
            }
        }
    }

    private void publishReports() {
        for (ShardEvent event = reports.poll(); event != null; event = reports.poll()) {
            ShardEvent reported = event;
            var _ =
                    append(reported, false)
                            .whenComplete((done, failure) -> {
                                if (failure != null) {
                                    LOG.warn("failed to publish {}", reported, failure);
                                }
                            });
        }
    }

    private CompletableFuture<?> append(ShardEvent event, boolean isNew) {
        try {
            return isNew ? eventSink.publishNew(event) : eventSink.publish(event);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private ShardEvent event(DurableChange change) {
        return switch (change) {
            case StoredShard shard ->
                    new ShardStored(
                            shard.shard(), node, shard.sizeBytes(), shard.blake3(), shard.atMs());
            case DeletedShard shard -> new ShardDeleted(shard.shard(), node, shard.atMs());
        };
    }
}
