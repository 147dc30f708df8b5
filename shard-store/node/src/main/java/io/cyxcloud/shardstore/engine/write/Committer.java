package io.cyxcloud.shardstore.engine.write;

import io.cyxcloud.shardstore.engine.api.DiskThreads;
import io.cyxcloud.shardstore.engine.log.PendingRecord;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Implements group commit: one thread passes all queued work to the log. The queue fills during
 * each sync, so batches grow with load and a single record is never delayed. The engine limits the
 * queued records, and the server limits the queued pieces. Thread-safe.
 */
public final class Committer {
    private final CommitLog log;
    private final ExecutorService thread;
    private final Object lock = new Object();
    // All guarded by the lock.
    private List<PendingPiece> pieces = new ArrayList<>();
    private List<PendingRecord> records = new ArrayList<>();
    private boolean closed;

    public Committer(String name, CommitLog log) {
        this.log = log;
        this.thread = DiskThreads.pool("committer-" + name, 1, 1);
    }

    /** Queues a record behind all queued pieces, or fails it if the committer is closed. */
    public void enqueue(PendingRecord record) {
        boolean accepted;
        synchronized (lock) {
            accepted = scheduleStep() && records.add(record);
        }
        if (!accepted) {
            record.fail(shuttingDown());
        }
    }

    /** Queues a piece. Returns false if the committer is closed. Runs no callbacks. */
    boolean enqueue(PendingPiece piece) {
        synchronized (lock) {
            return scheduleStep() && pieces.add(piece);
        }
    }

    /** Returns false if closed. Work that is already queued has a step, which has not taken it. */
    private boolean scheduleStep() {
        if (!closed && pieces.isEmpty() && records.isEmpty()) {
            thread.execute(this::step);
        }
        return !closed;
    }

    static ShardException shuttingDown() {
        return new ShardException(ShardFailure.UNAVAILABLE, "disk is shutting down");
    }

    /** Rejects further work, finishes the queued work and stops. */
    public void close() throws InterruptedException {
        synchronized (lock) {
            closed = true;
        }
        thread.shutdown();
        var _ = thread.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    }

    private void step() {
        List<PendingPiece> takenPieces;
        List<PendingRecord> takenRecords;
        synchronized (lock) {
            takenPieces = pieces;
            takenRecords = records;
            pieces = new ArrayList<>();
            records = new ArrayList<>();
        }
        for (PendingPiece piece : takenPieces) {
            piece.writeTo(log);
        }
        if (!takenRecords.isEmpty()) {
            log.commit(takenRecords);
        }
    }
}
