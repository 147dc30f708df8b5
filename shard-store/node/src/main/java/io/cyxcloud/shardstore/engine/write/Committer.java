package io.cyxcloud.shardstore.engine.write;

import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.engine.log.PendingRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements group commit: one thread passes queued records to the log in batches. The queue fills
 * during each sync, so batches grow with load and a single record is never delayed.
 */
public final class Committer {
    private static final Logger LOG = LoggerFactory.getLogger(Committer.class);

    private final CommitLog log;
    private final long batchBytesMax;
    // An empty element is the stop signal.
    private final BlockingQueue<Optional<PendingRecord>> queue;
    private final Thread thread;
    private final AtomicBoolean stopping = new AtomicBoolean();
    // The record that did not fit in the previous batch. Confined to the committer thread.
    private @Nullable PendingRecord overflow;

    public Committer(String name, CommitLog log, EngineConfig config) {
        this.log = log;
        this.batchBytesMax = config.batchBytesMax();
        this.queue = new ArrayBlockingQueue<>(config.queueCountMax() + 1);
        this.thread = Thread.ofPlatform().name("committer-" + name).unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    /** Queues a record. The engine enforces {@code queueCountMax}, so the queue cannot overflow. */
    public void enqueue(PendingRecord record) {
        queue.add(Optional.of(record));
    }

    /** Commits the queued records and stops. Callers must not enqueue afterwards. */
    public void close() throws InterruptedException {
        if (stopping.compareAndSet(false, true)) {
            queue.put(Optional.empty());
        }
        thread.join();
    }

    private void run() {
        try {
            for (PendingRecord first = next(); first != null; first = next()) {
                log.commit(gather(first));
            }
        } catch (InterruptedException e) {
            LOG.error("committer interrupted");
        }
    }

    private @Nullable PendingRecord next() throws InterruptedException {
        PendingRecord held = overflow;
        overflow = null;
        return held != null ? held : queue.take().orElse(null);
    }

    /** Takes queued records up to the batch size limit. */
    private List<PendingRecord> gather(PendingRecord first) {
        List<PendingRecord> batch = new ArrayList<>();
        batch.add(first);
        long bytes = first.recordBytes();
        while (true) {
            Optional<PendingRecord> more = queue.peek();
            // Leave the stop signal in the queue for the main loop.
            if (more == null || more.isEmpty()) {
                return batch;
            }
            PendingRecord record = queue.remove().orElseThrow();
            bytes += record.recordBytes();
            if (bytes > batchBytesMax) {
                overflow = record;
                return batch;
            }
            batch.add(record);
        }
    }
}
