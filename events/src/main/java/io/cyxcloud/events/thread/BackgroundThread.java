package io.cyxcloud.events.thread;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A daemon thread that runs one task until it is asked to stop. The task learns of that from {@link
 * #pause} or {@link #isStopping}. It is interrupted only by {@link #interrupt}, because an
 * interrupt closes file channels and breaks Kafka's clients. Thread-safe.
 */
public final class BackgroundThread {
    /** The thread's work. An {@link InterruptedException} ends it silently. */
    public interface Task {
        void run() throws InterruptedException;
    }

    private final String name;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private volatile @Nullable Thread thread;
    private Runnable wakeup = () -> {}; // guarded by this

    public BackgroundThread(String name) {
        this.name = name;
    }

    /** Starts the task on a platform thread. */
    public void start(Task task) {
        start(Thread.ofPlatform().daemon(), task);
    }

    /** Starts the task on a virtual thread. */
    public void startVirtual(Task task) {
        start(Thread.ofVirtual(), task);
    }

    private synchronized void start(Thread.Builder builder, Task task) {
        if (thread != null) {
            throw new IllegalStateException(name + " has already started");
        }
        thread = builder.name(name).start(() -> run(task));
    }

    private static void run(Task task) {
        try {
            task.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public synchronized boolean hasStarted() {
        return thread != null;
    }

    public boolean isStopping() {
        return stopping.getCount() == 0;
    }

    /** Waits for the given time. Returns false as soon as the thread is asked to stop. */
    public boolean pause(Duration time) throws InterruptedException {
        return !stopping.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Sets the action that ends the task's next blocking call, in place of the previous action. It
     * runs at once if the thread is already stopping.
     *
     * @param action must not block, and may run repeatedly or after that call has ended
     */
    public synchronized void wakeWith(Runnable action) {
        wakeup = action;
        if (isStopping()) {
            action.run();
        }
    }

    /** Runs the action of {@link #wakeWith}, without asking the thread to stop. */
    public synchronized void wake() {
        wakeup.run();
    }

    /** Asks the task to stop, and returns whether it has ended within the timeout. */
    public boolean stop(Duration timeout) {
        stopping.countDown();
        wake();
        Thread running = thread;
        try {
            return running == null || running.join(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Like {@link #stop}, but also interrupts the task. */
    public boolean interrupt(Duration timeout) {
        stopping.countDown();
        Thread running = thread;
        if (running != null) {
            running.interrupt();
        }
        return stop(timeout);
    }
}
