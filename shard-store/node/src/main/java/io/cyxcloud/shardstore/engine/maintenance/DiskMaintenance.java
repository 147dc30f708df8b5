package io.cyxcloud.shardstore.engine.maintenance;

import io.cyxcloud.shardstore.engine.api.DiskMaintenanceConfig;
import io.cyxcloud.shardstore.engine.api.DiskThreads;
import io.cyxcloud.shardstore.engine.api.RequestPriority;
import io.cyxcloud.shardstore.engine.api.SpacePressure;
import io.cyxcloud.shardstore.engine.index.DamageSigns;
import io.cyxcloud.shardstore.engine.index.SegmentUsage;
import io.cyxcloud.shardstore.engine.log.DiskErrors;
import java.io.IOException;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an engine's background maintenance step by step: probing the disk, verifying suspect
 * segments, and rate-limited compaction and scrubbing. The thread is never interrupted, because
 * that would close the file channels it is reading.
 */
public final class DiskMaintenance {
    private static final Logger LOG = LoggerFactory.getLogger(DiskMaintenance.class);
    private static final double NANOS = 1e9;

    /**
     * Scrubbing starts after this fraction of its period. It takes whole steps on credit, so it
     * would otherwise hash the first shard on every disk while the process is still cold.
     */
    private static final int SCRUB_DELAY_DIVISOR = 1_000;

    /** A hard disk takes several times as long to read this as to seek to it. */
    private static final long SCRUB_STEP_BYTES = 4 << 20;

    private final long startedNanos = System.nanoTime();
    private final String name;
    private final DiskProbe probe;
    private final Compactor compactor;
    private final Scrubber scrubber;
    private final SegmentUsage usage;
    private final DiskMaintenanceConfig config;
    private final Supplier<SpacePressure> space;
    private final ConcurrentSkipListSet<Long> suspects = new ConcurrentSkipListSet<>();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final DamageSigns damage;
    private final RequestPriority priority;
    private final Thread thread;
    private volatile @Nullable String compactionError;
    // Bytes that may be scrubbed now; can be negative. Confined to the maintenance thread.
    private double scrubBudgetBytes;
    private long compactingSinceNanos;
    private long probedNanos = System.nanoTime();

    /**
     * Creates the maintenance thread without starting it.
     *
     * @param space restores the space reserve if it fits and returns the current space pressure
     */
    public DiskMaintenance(
            String name,
            DiskProbe probe,
            Compactor compactor,
            Scrubber scrubber,
            SegmentUsage usage,
            DiskMaintenanceConfig config,
            Supplier<SpacePressure> space,
            RequestPriority priority,
            DamageSigns damage) {
        this.priority = priority;
        this.damage = damage;
        this.name = name;
        this.probe = probe;
        this.compactor = compactor;
        this.scrubber = scrubber;
        this.usage = usage;
        this.config = config;
        this.space = space;
        this.thread = Thread.ofVirtual().name("upkeep-" + name).unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    /** Schedules full verification of a segment on which an operation failed. */
    public void markSuspect(long segment) {
        suspects.add(segment);
        damage.add();
    }

    /** Returns the probe or compaction failure that degrades the disk, or null. */
    @Nullable
    public String degradedReason() {
        String probeFailure = probe.lastFailure();
        return probeFailure == null ? compactionError : probeFailure;
    }

    /** Stops the thread after its current step. */
    public void close() throws InterruptedException {
        stopping.countDown();
        if (thread.getState() != Thread.State.NEW) {
            thread.join();
        }
    }

    private void run() {
        try {
            while (!awaitStop(config.pollInterval().toNanos())) {
                DiskThreads.run(this::step);
            }
        } catch (InterruptedException e) {
            LOG.error("background maintenance of {} was interrupted", name);
        }
    }

    private void step() {
        try {
            probe();
            for (Long next = suspects.pollFirst(); next != null; next = suspects.pollFirst()) {
                scrubber.verifySegment(next);
            }
            compact();
            long corruptCount = scrubber.corruptCount();
            scrub();
            if (scrubber.corruptCount() > corruptCount) {
                damage.add();
            }
        } catch (IOException | RuntimeException e) {
            damage.add(e);
            LOG.warn("background maintenance of {} failed; will retry", name, e);
        }
    }

    private void probe() {
        long now = System.nanoTime();
        if (now - probedNanos >= config.probePeriod().toNanos()) {
            probedNanos = now;
            probe.step();
        }
    }

    private void compact() throws IOException {
        if (compactionError != null) {
            return;
        }
        try {
            compactingSinceNanos = System.nanoTime();
            while (stopping.getCount() > 0
                    && compactor.step(space.get(), this::throttleCompaction)) {
                // Continue with the next segment.
            }
        } catch (IOException e) {
            if (!DiskErrors.isFull(e)) {
                // An undeletable segment could resurrect deleted shards, so stop deleting other
                // segments.
                compactionError = "compaction failed: " + e.getMessage();
            }
            throw e;
        }
    }

    private boolean throttleCompaction(long bytes) {
        if (space.get() == SpacePressure.NONE) { // otherwise requests need the space more
            priority.yieldAfterStep(compactingSinceNanos);
        }
        boolean isStopping = awaitStop((long) (bytes * NANOS / config.compactionBytesPerSecond()));
        compactingSinceNanos = System.nanoTime();
        return !isStopping;
    }

    private void scrub() throws IOException {
        if (System.nanoTime() - startedNanos
                < config.scrubPeriod().toSeconds() * NANOS / SCRUB_DELAY_DIVISOR) {
            return;
        }
        double bytesPerSecond =
                Math.min(
                        (double) config.scrubBytesPerSecond(),
                        (double) usage.sizeBytes() / config.scrubPeriod().toSeconds());
        double seconds = config.pollInterval().toNanos() / NANOS;
        scrubBudgetBytes = Math.min(scrubBudgetBytes, 0) + bytesPerSecond * seconds;
        while (scrubBudgetBytes > 0 && stopping.getCount() > 0) {
            long startNanos = System.nanoTime();
            long verified = scrubber.step(SCRUB_STEP_BYTES);
            priority.yieldAfterStep(startNanos);
            scrubBudgetBytes -= verified;
            if (verified == 0) {
                return;
            }
        }
    }

    private boolean awaitStop(long waitNanos) {
        try {
            return stopping.await(waitNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            LOG.error("background maintenance of {} was interrupted", name);
            return true;
        }
    }
}
