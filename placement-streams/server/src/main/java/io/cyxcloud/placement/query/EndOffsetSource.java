package io.cyxcloud.placement.query;

import io.cyxcloud.events.topic.Topic;
import java.util.concurrent.CompletableFuture;

/** Supplies the current end offsets of log partitions. Thread-safe. */
public interface EndOffsetSource extends AutoCloseable {
    /**
     * Returns the partition's high watermark, fetched from the broker after this call began. Every
     * append that was acknowledged before the call has a lower offset.
     */
    CompletableFuture<Long> endOffset(Topic<?> topic, int partition);

    @Override
    void close();
}
