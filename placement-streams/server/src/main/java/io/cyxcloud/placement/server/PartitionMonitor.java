package io.cyxcloud.placement.server;

import io.cyxcloud.placement.clock.ClockMonitor;
import io.cyxcloud.placement.runtime.NotServedException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link EmptyOffsets} and {@link ClockMonitor} on one thread. Any thread may close it. */
final class PartitionMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionMonitor.class);

    /** A read behind a transaction marker waits for two steps. */
    private static final long STEP_MS = 200;

    /** A check of the clocks reads a row from every object partition. */
    private static final int STEPS_PER_CLOCK_CHECK = 5;

    private final CountDownLatch closed = new CountDownLatch(1);

    /** Starts the thread, which closes {@code offsets} when it ends. */
    PartitionMonitor(EmptyOffsets offsets, ClockMonitor clocks) {
        Thread.ofPlatform().daemon().name("partition-monitor").start(() -> run(offsets, clocks));
    }

    @Override
    public void close() {
        closed.countDown();
    }

    private void run(EmptyOffsets offsets, ClockMonitor clocks) {
        try (offsets) {
            for (long step = 0; !closed.await(STEP_MS, TimeUnit.MILLISECONDS); step++) {
                attempt(offsets::step);
                boolean isDue = step % STEPS_PER_CLOCK_CHECK == 0;
                attempt(() -> {
                    if (isDue || clocks.hasNewPartition()) {
                        clocks.step(System.currentTimeMillis());
                    }
                });
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void attempt(Runnable step) {
        try {
            step.run();
        } catch (NotServedException | KafkaException e) {
            LOG.debug("a partition has moved or a broker is unavailable", e);
        } catch (RuntimeException e) {
            LOG.warn("a partition check failed and will be retried", e);
        }
    }
}
