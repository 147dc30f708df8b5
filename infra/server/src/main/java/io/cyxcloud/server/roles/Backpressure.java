package io.cyxcloud.server.roles;

import io.cyxcloud.backup.checkpoint.CheckpointClient;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.jobs.replication.ReplicationProgress;
import io.cyxcloud.placement.api.Metadata;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives the delay of a gateway's writes from the backlogs of checkpoints and replication. Work
 * that fails or is held back delays nothing, because fewer writes would not help it. One thread
 * updates the delays, and any may call {@link #onWrite}.
 */
final class Backpressure {
    private static final Logger LOG = LoggerFactory.getLogger(Backpressure.class);
    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final long DELAY_MS_MAX = 1_000;

    /** An idle gateway reads no backlogs. */
    private static final int WRITES_PER_CHECK_MIN = 1_000;

    /** The burst that a replication queue absorbs, in versions. */
    private static final long QUEUE_GROWTH_MAX = 1_000_000;

    private final LongAdder writeCount = new LongAdder();
    private volatile long logDelayMs;
    private volatile Map<String, Long> bucketDelaysMs = Map.of();

    /** Growth counts from here, so that writers do not wait for the queue that an outage left. */
    private Map<String, Long> shortestQueues = Map.of();

    /** Counts a write, and returns its delay. */
    Duration onWrite(String bucket) {
        writeCount.increment();
        return Duration.ofMillis(Math.max(logDelayMs, bucketDelaysMs.getOrDefault(bucket, 0L)));
    }

    /** Reads the backlogs until the result is closed. */
    AutoCloseable follow(KafkaAccess kafka, Metadata metadata) {
        BackgroundThread thread = new BackgroundThread("backpressure");
        thread.startVirtual(() -> {
            while (thread.pause(PERIOD)) {
                poll(
                        () -> readLog(kafka),
                        () -> ReplicationProgress.readAll(metadata),
                        System.currentTimeMillis());
            }
        });
        // Kafka's clients do not close on an interrupted thread.
        return () -> thread.stop(Duration.ZERO);
    }

    void update(CheckpointStatus log, List<ReplicationProgress> replications, long nowMs) {
        boolean wasActive = isActive();
        Map<String, Long> shortest = new HashMap<>();
        Map<String, Long> delaysMs = new HashMap<>();
        for (ReplicationProgress one : replications) {
            if (one.runsAtFullSpeed()) {
                long count = one.pendingVersions();
                long least = Math.min(count, shortestQueues.getOrDefault(one.bucket(), count));
                shortest.put(one.bucket(), least);
                delaysMs.put(one.bucket(), delayMs(count - least, QUEUE_GROWTH_MAX));
            }
        }
        delaysMs.values().removeIf(ms -> ms == 0);
        shortestQueues = shortest;
        bucketDelaysMs = delaysMs;
        logDelayMs =
                log.isWorking(nowMs) ? delayMs(log.uncoveredBytes(), log.uncoveredBytesMax()) : 0;
        if (isActive() && !wasActive) {
            LOG.warn(
                    "{} cannot keep up, so writes are slower; see 'cyxcloud status'",
                    logDelayMs > 0 ? "checkpoints" : "the replication of " + delaysMs.keySet());
        }
    }

    void poll(
            Supplier<CheckpointStatus> log,
            Supplier<List<ReplicationProgress>> replications,
            long nowMs) {
        if (!isActive() && writeCount.sum() < WRITES_PER_CHECK_MIN) {
            return;
        }
        writeCount.reset();
        try {
            update(log.get(), replications.get(), nowMs);
        } catch (RuntimeException e) {
            LOG.info("cannot read the backlogs, so they do not slow writes: {}", e.getMessage());
            logDelayMs = 0;
            bucketDelaysMs = Map.of();
        }
    }

    private static CheckpointStatus readLog(KafkaAccess kafka) {
        try (CheckpointClient checkpoints = new CheckpointClient(kafka)) {
            return checkpoints.status();
        }
    }

    private boolean isActive() {
        return logDelayMs > 0 || !bucketDelaysMs.isEmpty();
    }

    /** Rises gently above the allowance, so that writers settle at the rate of the work. */
    private static long delayMs(long amount, long allowance) {
        double excess = Math.clamp((double) amount / allowance - 1, 0, 1);
        return Math.round(DELAY_MS_MAX * excess * excess);
    }
}
