package io.cyxcloud.machine.peer;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Runs blocking code deterministically on a simulated clock. One thread runs at a time, until it
 * sleeps or ends.
 */
final class SimulatedThreads {
    interface Task {
        void run() throws Exception;
    }

    private final TreeMap<Long, Semaphore> sleepers = new TreeMap<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private long nowMs;
    private @Nullable Throwable failure;

    void start(Task task) {
        Semaphore turn = enqueue(0);
        Thread.startVirtualThread(() -> {
            turn.acquireUninterruptibly();
            try {
                task.run();
            } catch (Exception | AssertionError e) {
                failure = failure == null ? e : failure;
            } finally {
                wakeNext();
            }
        });
    }

    void sleep(long delayMs) {
        Semaphore turn = enqueue(delayMs);
        wakeNext();
        turn.acquireUninterruptibly();
        if (failure != null) {
            throw new AssertionError("another thread has failed");
        }
    }

    /** Runs a task and those that it starts to their end, and throws the first failure. */
    void run(String name, Task task) {
        start(task);
        wakeNext();
        var _ = ended.join();
        if (failure != null) {
            throw new AssertionError(name + ": " + failure.getMessage(), failure);
        }
    }

    private Semaphore enqueue(long delayMs) {
        Semaphore turn = new Semaphore(0);
        long atMs = nowMs + delayMs;
        while (sleepers.putIfAbsent(atMs, turn) != null) {
            atMs++;
        }
        return turn;
    }

    private void wakeNext() {
        Map.Entry<Long, Semaphore> next = sleepers.pollFirstEntry();
        if (next == null) {
            ended.complete(true);
        } else {
            nowMs = next.getKey();
            next.getValue().release();
        }
    }
}
