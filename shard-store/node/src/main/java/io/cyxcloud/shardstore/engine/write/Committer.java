package io.cyxcloud.shardstore.engine.write;

import io.cyxcloud.shardstore.engine.log.PendingRecord;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Implements group commit: one thread passes all queued work to the log. The queue fills during
 * each sync, so batches grow with load and a single record is never delayed. The engine limits the
 * queued records, and the server limits the queued pieces. Thread-safe.
 */
public final class Committer {
    private final CommitLog log;
    private final Thread thread;
    private final Object lock = new Object();
    // All guarded by the lock.
    private List<PendingPiece> pieces = new ArrayList<>();
    private List<PendingRecord> records = new ArrayList<>();
    private boolean parked;
    private boolean closed;

    public Committer(String name, CommitLog log) {
        this.log = log;
        this.thread = Thread.ofPlatform().name("committer-" + name).unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    /** Queues a record behind all queued pieces, or fails it if the committer is closed. */
    public void enqueue(PendingRecord record) {
        boolean accepted;
        boolean wake;
        synchronized (lock) {
            accepted = !closed && records.add(record);
            wake = parked;
            parked = false;
        }
        if (wake) {
            LockSupport.unpark(thread);
        }
        if (!accepted) {
            record.fail(shuttingDown());
        }
    }

    /** Queues a piece. Returns false if the committer is closed. Runs no callbacks. */
    boolean enqueue(PendingPiece piece) {
        boolean accepted;
        boolean wake;
        synchronized (lock) {
            accepted = !closed && pieces.add(piece);
            wake = parked;
            parked = false;
        }
        if (wake) {
            LockSupport.unpark(thread);
        }
        return accepted;
    }

    static ShardException shuttingDown() {
        return new ShardException(ShardFailure.UNAVAILABLE, "node is shutting down");
    }

    /** Rejects further work, finishes the queued work and stops. */
    public void close() throws InterruptedException {
        synchronized (lock) {
            closed = true;
        }
        LockSupport.unpark(thread);
        thread.join();
    }

    private void run() {
        boolean running = true;
        while (running) {
            running = step();
        }
    }

    /** Does the queued work, or waits for some. Returns false when the committer has finished. */
    private boolean step() {
        List<PendingPiece> takenPieces;
        List<PendingRecord> takenRecords;
        boolean idle;
        synchronized (lock) {
            takenPieces = pieces;
            takenRecords = records;
            idle = pieces.isEmpty() && records.isEmpty();
            if (idle && closed) {
                return false;
            }
            if (!idle) {
                pieces = new ArrayList<>();
                records = new ArrayList<>();
            }
            parked = idle;
        }
        if (idle) {
            // A callback may have set the flag, which would close the next channel used.
            var _ = Thread.interrupted();
            LockSupport.park(this);
            return true;
        }
        for (PendingPiece piece : takenPieces) {
            piece.writeTo(log);
        }
        if (!takenRecords.isEmpty()) {
            log.commit(takenRecords);
        }
        return true;
    }
}
