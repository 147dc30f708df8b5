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

    private final EngineConfig config;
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

    public int count() {
        return count.get();
    }
}
