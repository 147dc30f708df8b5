package io.cyxcloud.shardstore.engine.index;

import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits calls until it is closed, and makes closing wait for running calls. RocksDB must not be
 * called after it is closed.
 */
public final class CloseGuard {
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private final DamageSigns damage;
    private boolean closed;

    public CloseGuard(DamageSigns damage) {
        this.damage = damage;
    }

    /** Runs the work. Throws UNAVAILABLE if the guard is closed or the index fails. */
    public <T extends @Nullable Object> T callIfOpen(Supplier<T> work) {
        lock.readLock().lock();
        try {
            if (closed) {
                throw new ShardException(ShardFailure.UNAVAILABLE, "disk is shutting down");
            }
            return work.get();
        } catch (ShardIndex.IndexException e) {
            damage.add(e);
            throw new ShardException(ShardFailure.UNAVAILABLE, String.valueOf(e.getMessage()), e);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Waits for running calls and rejects further ones. Returns false if already closed. */
    public boolean close() {
        lock.writeLock().lock();
        try {
            boolean first = !closed;
            closed = true;
            return first;
        } finally {
            lock.writeLock().unlock();
        }
    }
}
