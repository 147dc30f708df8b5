package io.cyxcloud.perf.compare;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Turns Ctrl-C into an interrupt of the thread that creates it, and delays the exit until it is
 * closed. A benchmark can thus remove its servers and their data.
 */
final class StopSignal implements AutoCloseable {
    private static final long STOP_SECONDS_MAX = 180;

    private final CountDownLatch finished = new CountDownLatch(1);
    private final Thread hook;

    StopSignal() {
        Thread main = Thread.currentThread();
        hook = new Thread(() -> interruptAndAwait(main), "bench-stop");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    private void interruptAndAwait(Thread main) {
        main.interrupt();
        try {
            var _ = finished.await(STOP_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        finished.countDown();
        try {
            var _ = Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException alreadyShuttingDown) {
            // The hook is running, and the latch has released it.
        }
    }
}
