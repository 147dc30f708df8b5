package io.cyxcloud.placement.server;

import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.placement.clock.ClockMonitor;
import io.cyxcloud.placement.runtime.NotServedException;
import java.time.Duration;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@link EmptyOffsets}, {@link SettingsProposer} and {@link ClockMonitor} on one thread. Any
 * thread may close it.
 */
final class PartitionMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionMonitor.class);

    /** A read behind a transaction marker waits for two steps. */
    private static final Duration STEP = Duration.ofMillis(200);

    /** A check of the clocks reads a row from every object partition. */
    private static final int STEPS_PER_CLOCK_CHECK = 5;

    private final BackgroundThread thread = new BackgroundThread("partition-monitor");

    /** Starts the thread, which closes {@code offsets} when it ends. */
    PartitionMonitor(EmptyOffsets offsets, ClockMonitor clocks, Runnable proposer) {
        thread.start(() -> run(offsets, clocks, proposer));
    }

    @Override
    public void close() {
        thread.stop(Duration.ZERO);
    }

    private void run(EmptyOffsets offsets, ClockMonitor clocks, Runnable proposer)
            throws InterruptedException {
        try (offsets) {
            // The partitions are still opening, so this usually precedes the first write.
            attempt(proposer);
            for (long step = 0; thread.pause(STEP); step++) {
                attempt(offsets::step);
                boolean isDue = step % STEPS_PER_CLOCK_CHECK == 0;
                if (isDue) {
                    attempt(proposer);
                }
                attempt(() -> {
                    if (isDue || clocks.hasNewPartition()) {
                        clocks.step(System.currentTimeMillis());
                    }
                });
            }
        }
    }

    private static void attempt(Runnable step) {
        try {
            step.run();
        } catch (NotServedException | KafkaException | LogUnavailableException e) {
            LOG.debug("a partition has moved or a broker is unavailable", e);
        } catch (RuntimeException e) {
            LOG.warn("a partition check failed and will be retried", e);
        }
    }
}
