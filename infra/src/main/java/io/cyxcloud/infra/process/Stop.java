package io.cyxcloud.infra.process;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * Blocks the main thread until shutdown is requested by SIGINT, SIGTERM or, in a child process, the parent. Create it on the main thread. A request during startup interrupts that thread.
 */
public final class Stop {
    /**
 * The process halts if a graceful shutdown takes longer than this.
 */
    private static final Duration STOP_MAX = Duration.ofSeconds(20);

    private final CountDownLatch asked = new CountDownLatch(1);
    private final Thread main = Thread.currentThread();
    private boolean starting = true;
    private @Nullable String failure;

    private Stop() {}

    /**
 * Installs the signal handlers and, in a child process, watches the parent.
 */
    public static Stop install(boolean child) {
        Stop stop = new Stop();
        Signals.onStop(stop::ask);
        if (child) {
            Signals.ignoreInterrupt();
            ParentWatch.start(stop::ask);
        }
        return stop;
    }

    /**
 * Requests shutdown. The first request starts the shutdown timeout.
 */
    public synchronized void ask() {
        if (isAsked()) {
            return;
        }
        asked.countDown();
        Thread.ofPlatform().daemon().name("stop-deadline").start(Stop::endLate);
        if (starting) {
            main.interrupt();
        }
    }

    /**
 * Requests shutdown because of a failure. Only the first reason is kept.
 */
    public synchronized void fail(String reason) {
        if (!isAsked()) {
            failure = reason;
        }
        ask();
    }

    /**
 * Returns the failure that caused the shutdown, or null if there was none.
 */
    public synchronized @Nullable String failure() {
        return failure;
    }

    public boolean isAsked() {
        return asked.getCount() == 0;
    }

    /**
 * Marks startup as finished or abandoned, after which the main thread is no longer interrupted. Call it on the main thread.
 */
    public synchronized void started() {
        starting = false;
        var _ = Thread.interrupted();
    }

    /**
 * Blocks until shutdown is requested.
 */
    public void await() {
        started();
        boolean waiting = true;
        while (waiting) {
            try {
                asked.await();
                waiting = false;
            } catch (InterruptedException e) {
                // Only a shutdown request ends the wait.
            }
        }
    }

    private static void endLate() {
        try {
            Thread.sleep(STOP_MAX);
        } catch (InterruptedException e) {
            return;
        }
        System.err.println("cyxcloud: shutdown timed out, halting");
        ChildProcess.killAllAndHalt(1);
    }
}
