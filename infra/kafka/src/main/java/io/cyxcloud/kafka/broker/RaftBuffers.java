package io.cyxcloud.kafka.broker;

import io.cyxcloud.events.log.KafkaFields;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.internals.BatchMemoryPool;

/**
 * Frees the active controller's write buffers after a burst of metadata changes. Kafka keeps up to
 * five of 8 MiB each for as long as the controller leads, and has no setting for them. Thread-safe.
 */
final class RaftBuffers {
    /** Lets the writes of one election or reassignment share their buffers. */
    private static final Duration DELAY = Duration.ofSeconds(5);

    private final BatchMemoryPool pool;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    RaftBuffers(KafkaRaftClient<?> client) {
        this.pool = (BatchMemoryPool) KafkaFields.read(KafkaRaftClient.class, "memoryPool", client);
    }

    /** Schedules the release of the buffers that are unused by then. Does not block. */
    void releaseSoon() {
        if (!scheduled.getAndSet(true)) {
            CompletableFuture.delayedExecutor(DELAY.toSeconds(), TimeUnit.SECONDS)
                    .execute(() -> {
                        scheduled.set(false);
                        pool.releaseRetained();
                    });
        }
    }
}
