package io.cyxcloud.shardstore.engine.write;

import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.engine.log.RecordHeader;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the number and size of accepted writes that are not yet completed. Thread-safe. */
public final class WriteGate {
    private static final int BUSY_RETRY_MS = 20;

    /** Open uploads hold no buffers, so far more of them are allowed than of queued records. */
    private static final int UPLOADS_PER_QUEUE_SLOT = 4;

    private final EngineConfig config;
    private final AtomicInteger uploads = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger count = new AtomicInteger();

    public WriteGate(EngineConfig config) {
        this.config = config;
    }

    /** Acquires a queue slot or throws BUSY. */
    public void acquire(RecordHeader header) {
        long bytesNow = bytes.addAndGet(header.recordBytes());
        int countNow = count.incrementAndGet();
        if (bytesNow > config.queueBytesMax() || countNow > config.queueCountMax()) {
            release(header);
            throw new ShardException(ShardFailure.BUSY, "write queue full", BUSY_RETRY_MS, null);
        }
    }

    public void release(RecordHeader header) {
        bytes.addAndGet(-header.recordBytes());
        count.decrementAndGet();
    }

    /** Acquires a slot for a streamed shard or throws BUSY. */
    void acquireUpload() {
        if (uploads.incrementAndGet() > (long) UPLOADS_PER_QUEUE_SLOT * config.queueCountMax()) {
            releaseUpload();
            throw new ShardException(
                    ShardFailure.BUSY, "too many open uploads", BUSY_RETRY_MS, null);
        }
    }

    void releaseUpload() {
        uploads.decrementAndGet();
    }

    /** Returns the number of queued records and open uploads. */
    public int count() {
        return count.get() + uploads.get();
    }
}
