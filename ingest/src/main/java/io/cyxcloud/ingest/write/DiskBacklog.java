package io.cyxcloud.ingest.write;

import java.util.concurrent.TimeUnit;

/**
 * Tracks how far one disk is behind a writer's other disks. Its backlog is the memory of the
 * stripes that the write quorum has consumed and this disk has not.
 *
 * <p>Writers wait for a disk that is too far behind, so that a brief delay loses no shard. The disk
 * catches up by consuming a piece that leaves its backlog within the limit, or when its requests
 * have ended. Once writers have waited for the grace period, it is stalled, and gets no more shards
 * until it catches up. Disks that are equally slow have no backlog. Waiting is counted in short
 * ticks, so a pause of this process does not count against the disk.
 *
 * <p>A disk may also have a shorter limit for consuming nothing at all. It is then silent, and
 * stalls without a grace period until it consumes a piece. Thread-safe.
 */
final class DiskBacklog {
    static final long TICK_MS = 100;

    private static final long TICK_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(2 * TICK_MS);

    private final long bytesMax;
    private final long graceNanos;
    private final long silenceNanosMax;
    private volatile long bytes;
    private volatile boolean stalled;
    private volatile boolean progressed;
    private volatile long silentNanos;
    private boolean awaited;
    private long lastTickNanos;
    private long waitedNanos;

    DiskBacklog(long bytesMax, int graceMs, long silenceMsMax) {
        this.silenceNanosMax = TimeUnit.MILLISECONDS.toNanos(silenceMsMax);
        this.bytesMax = bytesMax;
        this.graceNanos = TimeUnit.MILLISECONDS.toNanos(graceMs);
    }

    boolean isStalled() {
        return stalled;
    }

    /** Returns whether writers have waited too long since the disk last consumed a piece. */
    boolean isSilent() {
        return silentNanos >= silenceNanosMax;
    }

    /** Returns whether the disk has consumed a piece since writers began to wait for it. */
    boolean hasProgressed() {
        return progressed;
    }

    synchronized void add(long stripeBytes) {
        bytes += stripeBytes;
    }

    /**
     * Records the end of a request.
     *
     * @param addedBytes the bytes that were added for it, or 0
     */
    void requestEnded(long addedBytes, boolean consumed) {
        if (bytes == 0 && silentNanos == 0) {
            return;
        }
        synchronized (this) {
            if (consumed) {
                silentNanos = 0;
            }
            bytes -= addedBytes;
            if (bytes == 0 || (consumed && bytes <= bytesMax)) {
                progressed = false;
                stalled = false;
                awaited = false;
                waitedNanos = 0;
            } else if (consumed && awaited) {
                progressed = true;
            }
            if (bytes <= bytesMax) {
                notifyAll();
            }
        }
    }

    /** Records that a writer is waiting for this disk. Called at least once per tick. */
    synchronized void tick() {
        if (bytes > 0) {
            long nowNanos = System.nanoTime();
            long tickNanos = awaited ? Math.min(nowNanos - lastTickNanos, TICK_NANOS_MAX) : 0;
            waitedNanos += tickNanos;
            silentNanos = Math.min(silenceNanosMax, silentNanos + tickNanos);
            awaited = true;
            lastTickNanos = nowNanos;
            stalled = waitedNanos >= graceNanos || isSilent();
        }
    }

    /** Blocks until the backlog is within its limit or the disk is stalled. */
    void awaitWithinLimit() throws InterruptedException {
        if (bytes <= bytesMax) {
            return;
        }
        synchronized (this) {
            for (tick(); bytes > bytesMax && !stalled; tick()) {
                wait(TICK_MS);
            }
        }
    }
}
