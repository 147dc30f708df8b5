package io.cyxcloud.runtime.process;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * Blocks the main thread until shutdown is requested by SIGINT or SIGTERM. Create it on the main
 * thread. A request during startup interrupts that thread.
 */
public final class ShutdownSignal {
    /** The process halts if a graceful shutdown takes longer than this. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(35);

    private final CountDownLatch requested = new CountDownLatch(1);
    private final Thread main = Thread.currentThread();
    private boolean starting = true;
    private @Nullable String failure;

    private ShutdownSignal() {}

    /** Installs the signal handlers. */
    public static ShutdownSignal install() {
        ShutdownSignal stop = new ShutdownSignal();
        Signals.onStop(stop::request);
        return stop;
    }

    /** Requests shutdown. The first request starts the shutdown timeout. */
    public synchronized void request() {
        if (isRequested()) {
            return;
        }
        requested.countDown();
        Thread.ofPlatform().daemon().name("stop-deadline").start(ShutdownSignal::haltAfterTimeout);
        if (starting) {
            main.interrupt();
        }
    }

    /** Requests shutdown because of a failure. Only the first reason is kept. */
    public synchronized void fail(String reason) {
        if (!isRequested()) {
            failure = reason;
        }
        request();
    }

    /** Returns the failure that caused the shutdown, or null if there was none. */
    public synchronized @Nullable String failure() {
        return failure;
    }

    public boolean isRequested() {
        return requested.getCount() == 0;
    }

    /**
     * Marks startup as finished or abandoned, after which the main thread is no longer interrupted.
     * Call it on the main thread.
     */
    public synchronized void startupFinished() {
        starting = false;
        var _ = Thread.interrupted();
    }

    /** Blocks until shutdown is requested. */
    public void await() {
        startupFinished();
        boolean waiting = true;
        while (waiting) {
            try {
                requested.await();
                waiting = false;
            } catch (InterruptedException e) {
                // Only a shutdown request ends the wait.
            }
        }
    }

    private static void haltAfterTimeout() {
        try {
            Thread.sleep(SHUTDOWN_TIMEOUT);
        } catch (InterruptedException e) {
            return;
        }
        System.err.println("cyxcloud: shutdown timed out, halting");
        Runtime.getRuntime().halt(1);
    }
}
