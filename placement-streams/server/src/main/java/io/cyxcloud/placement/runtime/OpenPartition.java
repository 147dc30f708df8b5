package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.value.CommandId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A partition that this process serves. It tracks the applied offset, the reads that wait for an
 * offset, and the replies to recent commands. The task's thread opens, publishes and closes; any
 * thread may wait and read.
 *
 * <p>Closing waits for reads in progress, because a native store must not be closed while it is
 * being read.
 *
 * @param <R> the reply type of the partition's commands
 */
public final class OpenPartition<R> {
    /** The maximum number of waiting reads. Further reads fail immediately. */
    static final int WAITERS_MAX = 10_000;

    private final int partition;
    private final ReentrantReadWriteLock storeLock = new ReentrantReadWriteLock();
    private final StampedLock rowsLock = new StampedLock();
    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>();
    private final @Nullable ReplyCache<R> outcomes;
    private final Map<AlertKind, Alert> alerts = new ConcurrentSkipListMap<>();
    private long applied;
    private long waitCount;
    private Runnable onClose = () -> {};
    private boolean rejectsWaits;
    private volatile boolean closing;
    private boolean closed; // guarded by storeLock

    /**
     * Opens the partition.
     *
     * @param replies the codec for replies, or null if the partition has none
     */
    public OpenPartition(int partition, long applied, @Nullable AvroCodec<R> replies) {
        this.outcomes = replies == null ? null : new ReplyCache<>(replies);
        this.partition = partition;
        this.applied = applied;
    }

    public int partition() {
        return partition;
    }

    /** Returns the last applied offset, or -1 if there is none. */
    public synchronized long applied() {
        return applied;
    }

    /**
     * Returns a future that completes once the offset is applied, or fails with {@link
     * NotServedException} if the partition closes.
     */
    public CompletableFuture<Void> whenApplied(long offset) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        synchronized (this) {
            if (rejectsWaits) {
                return CompletableFuture.failedFuture(new NotServedException(partition));
            }
            waitCount++;
            if (applied < offset) {
                if (waiters.size() >= WAITERS_MAX) {
                    return CompletableFuture.failedFuture(
                            new IllegalStateException(
                                    "too many reads are waiting for the partition (limit "
                                            + WAITERS_MAX
                                            + ")"));
                }
                waiters.add(new Waiter(offset, done));
                return done;
            }
        }
        done.complete(null);
        return done;
    }

    /** Counts the calls of {@link #whenApplied}, which each write and linearizable read makes. */
    public synchronized long waitCount() {
        return waitCount;
    }

    /** Returns the active alerts, ordered by kind. */
    public List<Alert> alerts() {
        return List.copyOf(alerts.values());
    }

    /** Replaces the alert of the same kind. Alerts are in memory: a task raises them on opening. */
    public void raise(Alert alert) {
        alerts.put(alert.kind(), alert);
    }

    public void clear(AlertKind kind) {
        alerts.remove(kind);
    }

    /** Returns whether a read waits for an offset that is not applied yet. */
    public synchronized boolean hasWaiters() {
        return !waiters.isEmpty();
    }

    /**
     * Counts offsets that have no record as applied. Any thread may call it.
     *
     * @param from the last applied offset; the call has no effect if the task has moved on
     * @param to the last of the offsets after {@code from} that have no record
     */
    public void skip(long from, long to) {
        List<Waiter> ready = List.of();
        synchronized (this) {
            if (applied == from && to > from) {
                ready = advanceTo(to);
            }
        }
        ready.forEach(waiter -> waiter.done().complete(null));
    }

    /** Cancels a future returned by {@link #whenApplied} and unregisters it. */
    public void cancelWait(CompletableFuture<Void> waiting) {
        waiting.cancel(false);
        synchronized (this) {
            waiters.removeIf(waiter -> waiter.done().isDone());
        }
    }

    /** Returns the reply at an offset if this instance recently applied {@code command} there. */
    public Optional<R> outcome(long offset, CommandId command) {
        return Optional.ofNullable(outcomes == null ? null : outcomes.find(offset, command));
    }

    /**
     * Reads from the store.
     *
     * @throws NotServedException if the partition was closed
     */
    public <T extends @Nullable Object> T read(Supplier<T> reader) {
        if (closing) {
            // Fail fast instead of queuing behind a close that is waiting for a long read.
            throw new NotServedException(partition);
        }
        storeLock.readLock().lock();
        try {
            if (closed) {
                throw new NotServedException(partition);
            }
            return reader.get();
        } finally {
            storeLock.readLock().unlock();
        }
    }

    /**
     * Reads several rows and sees either all or none of each command's writes. The read is
     * optimistic, and is repeated under a lock if a command was applied concurrently.
     *
     * @throws NotServedException if the partition was closed
     */
    public <T extends @Nullable Object> T readAtomically(Supplier<T> reader) {
        return read(() -> {
            long stamp = rowsLock.tryOptimisticRead();
            if (stamp != 0) {
                try {
                    T value = reader.get();
                    if (rowsLock.validate(stamp)) {
                        return value;
                    }
                } catch (RuntimeException e) {
                    // The failure may result from seeing a partially applied command.
                    if (rowsLock.validate(stamp)) {
                        throw e;
                    }
                }
            }
            return locked(reader);
        });
    }

    /**
     * Reads while no command is being applied. The next command waits, so the read must be brief.
     *
     * @throws NotServedException if the partition was closed
     */
    public <T extends @Nullable Object> T readBetweenCommands(Supplier<T> reader) {
        return read(() -> locked(reader));
    }

    private <T extends @Nullable Object> T locked(Supplier<T> reader) {
        long stamp = rowsLock.readLock();
        try {
            return reader.get();
        } finally {
            rowsLock.unlockRead(stamp);
        }
    }

    /** Writes all rows of one command, including its position. Calls must not be nested. */
    public void write(Runnable writer) {
        long stamp = rowsLock.writeLock();
        try {
            writer.run();
        } finally {
            rowsLock.unlockWrite(stamp);
        }
    }

    public void publish(long offset, @Nullable R reply) {
        publish(offset, null, reply);
    }

    public void publish(long offset, @Nullable CommandId command, @Nullable R reply) {
        if (reply != null && outcomes != null) {
            outcomes.put(offset, command, reply);
        }
        advanceTo(offset).forEach(waiter -> waiter.done().complete(null));
    }

    /** Returns the waiters to complete, which the caller must do outside the monitor. */
    private synchronized List<Waiter> advanceTo(long offset) {
        List<Waiter> ready = new ArrayList<>();
        applied = offset;
        while (!waiters.isEmpty() && waiters.element().offset() <= offset) {
            ready.add(waiters.remove());
        }
        return ready;
    }

    /**
     * Sets the action that runs when the partition starts to close. Call it on the task's thread.
     */
    public void onClose(Runnable action) {
        onClose = action;
    }

    /**
     * Fails all current and later waits with {@link NotServedException}. Any thread may call it.
     */
    public void rejectWaits() {
        List<Waiter> pending;
        synchronized (this) {
            rejectsWaits = true;
            pending = List.copyOf(waiters);
            waiters.clear();
        }
        pending.forEach(w -> w.done().completeExceptionally(new NotServedException(partition)));
    }

    public void close() {
        onClose.run();
        closing = true;
        rejectWaits();
        storeLock.writeLock().lock();
        try {
            closed = true; // No read is in progress, and none can start.
        } finally {
            storeLock.writeLock().unlock();
        }
    }

    private record Waiter(long offset, CompletableFuture<Void> done) implements Comparable<Waiter> {
        @Override
        public int compareTo(Waiter other) {
            return Long.compare(offset, other.offset);
        }
    }
}
