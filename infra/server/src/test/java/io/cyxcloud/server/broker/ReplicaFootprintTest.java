package io.cyxcloud.server.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.yammer.metrics.core.Meter;
import com.yammer.metrics.core.MetricsRegistry;
import java.nio.ByteBuffer;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.raft.internals.BatchMemoryPool;
import org.junit.jupiter.api.Test;

/** Checks the assumptions that {@link RaftBuffers} and {@link MeterTicks} make about Kafka. */
class ReplicaFootprintTest {
    @Test
    void releasingDropsOnlyUnusedBuffers() throws Exception {
        assertThat(RaftBuffers.poolField().getType()).isEqualTo(MemoryPool.class);
        BatchMemoryPool pool = new BatchMemoryPool(5, 16);
        ByteBuffer used = pool.tryAllocate(16);
        ByteBuffer unused = pool.tryAllocate(16);
        pool.release(unused);

        pool.releaseRetained();

        assertThat(pool.tryAllocate(16)).isNotSameAs(unused);
        pool.release(used);
        assertThat(pool.tryAllocate(16)).isSameAs(used);
    }

    @Test
    void meterCountsWithoutItsTimer() {
        MetricsRegistry registry = new MetricsRegistry();
        try {
            var timers =
                    (ScheduledThreadPoolExecutor) registry.newScheduledThreadPool(2, "meter-tick");
            timers.setRemoveOnCancelPolicy(true);
            registry.addListener(MeterTicks.STOPPED);

            Meter meter = registry.newMeter(getClass(), "requests", "requests", TimeUnit.SECONDS);
            meter.mark();

            assertThat(meter.count()).isOne();
            assertThat(timers.getQueue()).isEmpty();
        } finally {
            registry.shutdown();
        }
    }
}
