package io.cyxcloud.shardstore.protocol;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/**
 * Runs tasks one at a time and in order, on the threads that submit them. A task runs immediately
 * unless another is running, whose thread then runs it too. No lock is held while a task runs, so
 * tasks may complete futures with arbitrary callbacks. Thread-safe.
 */
public final class SerialExecutor implements Executor {
    private final ArrayDeque<Runnable> queued = new ArrayDeque<>(4);
    private boolean running;

    /** Runs or queues a task, which must neither block nor throw. */
    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            if (running) {
                queued.add(task);
                return;
            }
            running = true;
        }
        Runnable next = task;
        while (next != null) {
            next.run();
            synchronized (this) {
                next = queued.poll();
                running = next != null;
            }
        }
    }
}
