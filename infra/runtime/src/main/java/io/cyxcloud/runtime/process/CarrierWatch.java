package io.cyxcloud.runtime.process;

import io.cyxcloud.events.thread.BackgroundThread;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds carrier threads while no virtual thread can start, and removes them afterwards. A virtual
 * thread keeps its carrier during a file read or a call to RocksDB, and there is one carrier per
 * core. So a few reads from a disk that hangs would otherwise stop the whole process. Thread-safe.
 */
public final class CarrierWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CarrierWatch.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final int GROWTH_FACTOR = 8;
    private static final int CARRIERS_MAX = 4_096;

    private final BackgroundThread thread = new BackgroundThread("carrier-watch");

    /** Starts watching the scheduler of this process. */
    public void start() {
        thread.start(this::watch);
    }

    private void watch() throws InterruptedException {
        while (!thread.isStopping()) {
            if (isStarved()) {
                compensate();
            }
        }
    }

    /** Takes one period. */
    private boolean isStarved() throws InterruptedException {
        Thread probe = Thread.startVirtualThread(() -> {});
        return thread.pause(PERIOD) && probe.isAlive();
    }

    /** Returns when the scheduler has its usual size again. */
    private void compensate() throws InterruptedException {
        var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        int usual = scheduler.getParallelism();
        int carriers = usual;
        boolean grows = true;
        LOG.debug("all {} carrier threads are blocked or busy; adding more", usual);
        do {
            carriers =
                    grows
                            ? Math.min(carriers * GROWTH_FACTOR, CARRIERS_MAX)
                            : Math.min(carriers, usual + scheduler.getMountedVirtualThreadCount());
            scheduler.setParallelism(carriers);
            grows = isStarved();
        } while ((grows || carriers > usual) && !thread.isStopping());
    }

    @Override
    public void close() {
        var _ = thread.stop(PERIOD);
    }
}
