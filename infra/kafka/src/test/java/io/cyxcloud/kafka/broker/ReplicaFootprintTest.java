package io.cyxcloud.kafka.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.yammer.metrics.core.Meter;
import com.yammer.metrics.core.MetricsRegistry;
import io.cyxcloud.events.log.KafkaFields;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.internals.BatchMemoryPool;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;
import org.apache.kafka.server.util.timer.TimerTask;
import org.junit.jupiter.api.Test;

/**
 * Checks the assumptions that {@link RaftBuffers}, {@link DormantThreads} and {@link MeterTicks}
 * make about Kafka.
 */
class ReplicaFootprintTest {
    @Test
    void releasingDropsOnlyUnusedBuffers() throws Exception {
        assertThat(KafkaRaftClient.class.getDeclaredField("memoryPool").getType())
                .isEqualTo(MemoryPool.class);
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
    void anAdoptedTimerFiresWithoutItsThread() throws Exception {
        ThreadGroup group = new ThreadGroup("replica");
        try (var dormant = new DormantThreads();
                var starter =
                        Executors.newSingleThreadExecutor(
                                Thread.ofPlatform().group(group).factory())) {
            var timer =
                    starter.submit(() ->
                                    new SystemTimerReaper(
                                            "client-metrics-reaper", new SystemTimer("test")))
                            .get();
            Thread reaper = (Thread) KafkaFields.read(SystemTimerReaper.class, "reaper", timer);
            starter.execute(dormant::adopt);
            assertThat(reaper.join(Duration.ofMinutes(1))).isTrue();

            CountDownLatch fired = new CountDownLatch(1);
            timer.add(
                    new TimerTask(100) {
                        @Override
                        public void run() {
                            fired.countDown();
                        }
                    });
            assertThat(fired.await(1, TimeUnit.MINUTES)).isTrue();
            timer.close();
        }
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
