package io.cyxcloud.repair.reencode;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.repair.core.pace.BackgroundThrottle;
import io.cyxcloud.repair.core.reencode.ReencodeLimits;
import io.cyxcloud.repair.core.reencode.ReencodeSchedule;
import io.cyxcloud.repair.core.reencode.ReencodeSchedule.Outcome;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs re-encoding passes while this process is the rebalancing leader. It has no timer and no
 * thread of its own between passes. Two leaders only waste effort, because claims exclude each
 * other. Thread-safe.
 */
public final class Reencoder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Reencoder.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final Map<DiskId, Heartbeat> heartbeats = new ConcurrentHashMap<>();
    private final ReencodeLimits limits;
    private final Supplier<ClusterMap> map;
    private final Supplier<ReencodePass.Sources> sources;
    private ReencodeSchedule schedule;
    private @Nullable Thread worker;

    /** Whether the worker was told to stop, so that its outcome no longer counts. */
    private boolean stopped;

    /**
     * Creates an idle re-encoder.
     *
     * @param streams supplies each pass with a writer that is pinned to the latest recovery
     * @param map supplies the latest cluster map
     * @param throttle supplies the throttle that protects gateway reads
     */
    public Reencoder(
            ReencodeLimits limits,
            int streamsInFlightMax,
            Metadata metadata,
            Supplier<StreamReencoder> streams,
            Supplier<ClusterMap> map,
            Supplier<BackgroundThrottle> throttle) {
        this.limits = limits;
        this.map = map;
        this.sources =
                () ->
                        new ReencodePass.Sources(
                                limits,
                                streamsInFlightMax,
                                metadata,
                                streams.get()::reencode,
                                map,
                                throttle,
                                heartbeats);
        this.schedule = new ReencodeSchedule(limits.afterMs());
    }

    /** Records a disk's free space. */
    public void onHeartbeat(Heartbeat heartbeat) {
        heartbeats.put(heartbeat.disk(), heartbeat);
    }

    /** Starts or stops a pass if the schedule says so. The leader calls it. Does not block. */
    public synchronized void step() {
        if (schedule.observe(map.get(), nowMs())) {
            stopPass();
        }
        if (limits.bytesPerHour() > 0
                && schedule.isDue(nowMs())
                && (worker == null || !worker.isAlive())) {
            stopped = false;
            worker = Thread.ofVirtual().name("reencode").start(this::runPass);
        }
    }

    /** Stops the pass and discards all state, after the loss of leadership. Does not block. */
    public synchronized void reset() {
        stopPass();
        heartbeats.clear();
        schedule = new ReencodeSchedule(limits.afterMs());
    }

    /** Stops the pass. No call of {@link #step} may follow. */
    @Override
    public void close() {
        Thread last;
        synchronized (this) {
            stopPass();
            last = worker;
        }
        try {
            if (last != null && !last.join(STOP_TIMEOUT)) {
                LOG.warn("re-encoding did not stop within the shutdown timeout");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void stopPass() {
        stopped = true;
        if (worker != null) {
            worker.interrupt();
        }
    }

    private void runPass() {
        Outcome outcome = Outcome.BLOCKED;
        try {
            outcome = new ReencodePass(sources.get()).run();
        } catch (InterruptedException | InterruptedIOException e) {
            LOG.debug("re-encoding was interrupted");
        } catch (IOException | RuntimeException e) {
            LOG.info("re-encoding stopped and will be retried: {}", e.toString());
        } finally {
            passEnded(outcome);
        }
    }

    private synchronized void passEnded(Outcome outcome) {
        if (!stopped) {
            schedule.passEnded(outcome, nowMs());
        }
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
