package io.cyxcloud.runtime.process;

import com.sun.management.ThreadMXBean;
import io.cyxcloud.events.thread.BackgroundThread;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/**
 * Returns unused heap to the operating system when the process becomes idle. The serial collector
 * shrinks the heap only in a full collection, which an idle process never needs. One runs after
 * each busy period; it pauses the process for a few tenths of a second. G1 runs a concurrent cycle
 * instead. Has a thread of its own.
 */
public final class IdleMemory implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /** Heartbeats and polls allocate far less than this per interval. */
    static final long BUSY_BYTES_MIN = 16L << 20;

    /** Keeps short bursts of requests from causing a pause each. */
    static final long RELEASE_BYTES_MIN = 256L << 20;

    static final int IDLE_INTERVALS_MIN = 2;

    private final BackgroundThread thread = new BackgroundThread("idle-memory");
    private long busyBytes;
    private int idleIntervals;

    IdleMemory() {}

    public static IdleMemory start() {
        IdleMemory memory = new IdleMemory();
        memory.thread.start(memory::run);
        return memory;
    }

    /** Takes the bytes allocated in the last interval, and returns whether to collect now. */
    boolean isReleaseDue(long allocatedBytes) {
        if (allocatedBytes >= BUSY_BYTES_MIN) {
            busyBytes += allocatedBytes;
            idleIntervals = 0;
            return false;
        }
        if (busyBytes < RELEASE_BYTES_MIN || ++idleIntervals < IDLE_INTERVALS_MIN) {
            return false;
        }
        busyBytes = 0;
        return true;
    }

    private void run() throws InterruptedException {
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        for (long before = 0; thread.pause(INTERVAL); ) {
            long total = threads.getTotalThreadAllocatedBytes();
            if (isReleaseDue(total - before)) {
                System.gc();
            }
            before = total;
        }
    }

    @Override
    public void close() {
        thread.stop(Duration.ZERO);
    }
}
