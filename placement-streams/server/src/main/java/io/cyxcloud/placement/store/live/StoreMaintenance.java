package io.cyxcloud.placement.store.live;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots, compacts stores, and deletes the stores of tasks that have moved away. The
 * periodic work and purges take turns. Thread-safe.
 */
final class StoreMaintenance {
    /** A task that returns within this time finds its rows. */
    private static final Duration UNUSED_MAX = Duration.ofMinutes(10);

    private static final Duration UNUSED_MIN = Duration.ofSeconds(30);

    /** A purge fails if a store makes no progress for this long. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);

    /** Each snapshot adds a file to level 0, which may have to wait for the compaction. */
    private static final Duration COMPACTING_SNAPSHOT_PAUSE = Duration.ofSeconds(10);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Logger LOG = LoggerFactory.getLogger(StoreMaintenance.class);

    private final Collection<StoreSlot> slots;
    private final StoreContext context;
    private final BooleanSupplier isSettled;
    private final ReentrantLock turn = new ReentrantLock(true);
    private final DurableStore.Compactor compactor =
            compaction -> snapshotDuring(compaction, COMPACTING_SNAPSHOT_PAUSE);

    // guarded by turn
    private final Map<DurableStore, StoreSchedule> schedules = new WeakHashMap<>();
    private final Set<StoreSlot> failing = new HashSet<>();

    /**
     * Creates the maintenance of a changing set of stores.
     *
     * @param slots a thread-safe view
     * @param isSettled whether every task of the instance has asked for its store
     */
    StoreMaintenance(Collection<StoreSlot> slots, StoreContext context, BooleanSupplier isSettled) {
        this.slots = slots;
        this.context = context;
        this.isSettled = isSettled;
    }

    /** Does the work that is due. */
    void step() throws InterruptedException {
        for (StoreSlot slot : slots) {
            turn.lockInterruptibly();
            DurableStore store = slot.current();
            try {
                if (store != null) {
                    if (maintain(store)) {
                        failing.remove(slot);
                    }
                } else if (isSettled.getAsBoolean()) {
                    var _ = slot.deleteIfUnused(unusedMax());
                }
            } catch (IOException | RuntimeException e) {
                reportFailure(slot, store, e);
            } finally {
                turn.unlock();
            }
        }
    }

    /** See {@link LiveStores#purge}. */
    void purge() throws IOException, InterruptedException {
        Set<StoreSlot> purged = new HashSet<>();
        // A store that appears meanwhile may restore the rows from its changelog.
        while (!purged.containsAll(slots)) {
            for (StoreSlot slot : List.copyOf(slots)) {
                if (purged.add(slot)) {
                    purge(slot);
                }
            }
        }
    }

    /** Returns whether a snapshot was taken. */
    private boolean maintain(DurableStore durable) throws IOException, InterruptedException {
        long nowMs = System.currentTimeMillis();
        StoreSchedule schedule = schedule(durable, nowMs);
        OpenStore store = durable.store();
        long growthBytes = store.growthBytes();
        Snapshot.Compaction last = durable.lastCompaction();
        if (store.position().next() != last.offset()
                && schedule.isCompactionDue(
                        nowMs, growthBytes, store.rows().sizeBytes(), last.timeMs())) {
            boolean isDone = false;
            try {
                isDone = durable.compact(context.changelogs(), compactor);
                return isDone;
            } finally {
                schedule.onCompaction(nowMs, System.currentTimeMillis(), growthBytes, isDone);
            }
        }
        if (snapshotIfDue(durable)) {
            return true;
        }
        durable.compactSlowGap(compactor);
        return false;
    }

    private StoreSchedule schedule(DurableStore durable, long nowMs) {
        return schedules.computeIfAbsent(
                durable, _ -> new StoreSchedule(context.settings().retention(), nowMs));
    }

    private boolean snapshotIfDue(DurableStore durable) throws IOException, InterruptedException {
        long nowMs = System.currentTimeMillis();
        StoreSchedule schedule = schedule(durable, nowMs);
        long growthBytes = durable.store().growthBytes();
        if (!durable.isAheadOfSnapshot()
                || !schedule.isSnapshotDue(
                        nowMs, growthBytes, durable.store().rows().sizeBytes())) {
            return false;
        }
        schedule.onSnapshot(nowMs, growthBytes);
        return durable.snapshot();
    }

    /** A compaction takes longer as its store grows, but the tails to restore must not grow. */
    void snapshotDuring(Runnable compaction, Duration pause) throws InterruptedException {
        try (ExecutorService thread =
                Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().daemon().name("store-compaction").factory())) {
            Future<?> result = thread.submit(compaction);
            thread.shutdown();
            while (!thread.awaitTermination(pause.toMillis(), TimeUnit.MILLISECONDS)) {
                for (StoreSlot slot : slots) {
                    DurableStore store = slot.current();
                    try {
                        var _ = store != null && snapshotIfDue(store);
                    } catch (IOException | RuntimeException e) {
                        reportFailure(slot, store, e);
                    }
                }
            }
            result.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(e);
        }
    }

    private void purge(StoreSlot slot) throws IOException, InterruptedException {
        TopicPartition changelog = slot.directory().changelog();
        long end = -1;
        long reached = -1;
        long deadlineNs = System.nanoTime() + STALL_TIMEOUT.toNanos();
        while (true) {
            DurableStore store = slot.current();
            String reason;
            if (store == null) {
                if (isSettled.getAsBoolean() && deleteUnused(slot)) {
                    return;
                }
                reason = slot.failure().orElse("its task is not running yet");
            } else {
                end = end < 0 ? context.changelogs().extent(changelog).end() : end;
                long next = store.store().position().firstNeeded();
                boolean isMoving = next > reached;
                if (isMoving) {
                    reached = next;
                    deadlineNs = System.nanoTime() + STALL_TIMEOUT.toNanos();
                }
                // An active task does not read its changelog, so it never passes aborted records.
                boolean isCurrent =
                        next >= end
                                || (!isMoving
                                        && context.changelogs().isEmpty(changelog, next, end));
                if (isCurrent && compact(store)) {
                    return;
                }
                reason = isCurrent ? "its rows are not committed" : "it is behind its changelog";
            }
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IOException("cannot purge the store " + slot + ": " + reason);
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private boolean compact(DurableStore store) throws IOException, InterruptedException {
        turn.lockInterruptibly();
        try {
            return store.compact(context.changelogs(), compactor);
        } catch (IOException | RuntimeException e) {
            if (store.isClosed()) {
                return false;
            }
            throw new IOException("cannot compact a store: " + e.getMessage(), e);
        } finally {
            turn.unlock();
        }
    }

    /** Takes a turn, so that no snapshot of a store that has just closed is still on disk. */
    private boolean deleteUnused(StoreSlot slot) throws IOException, InterruptedException {
        turn.lockInterruptibly();
        try {
            return slot.deleteIfUnused(Duration.ZERO);
        } finally {
            turn.unlock();
        }
    }

    private Duration unusedMax() {
        long halfRetentionMs = context.settings().retention().toMillis() / 2;
        return Duration.ofMillis(
                Math.clamp(halfRetentionMs, UNUSED_MIN.toMillis(), UNUSED_MAX.toMillis()));
    }

    private void reportFailure(StoreSlot slot, @Nullable DurableStore store, Exception e) {
        boolean isExpected =
                Thread.currentThread().isInterrupted() || (store != null && store.isClosed());
        if (!isExpected && failing.add(slot)) {
            LOG.warn("Cannot maintain the store {}; retrying: {}", slot, e.toString());
        }
    }
}
