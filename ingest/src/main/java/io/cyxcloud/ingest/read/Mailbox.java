package io.cyxcloud.ingest.read;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A closeable queue. After it is closed, senders keep ownership of their messages. Its size is
 * bounded by the number of requests that the owner has issued. Thread-safe.
 */
final class Mailbox<T> {
    private final LinkedBlockingQueue<T> queue = new LinkedBlockingQueue<>();
    private boolean closed;

    /** Returns whether the message was accepted. If not, the sender still owns it. */
    synchronized boolean offer(T message) {
        return !closed && queue.offer(message);
    }

    @Nullable T poll(long timeoutNanos) throws InterruptedException {
        return queue.poll(timeoutNanos, TimeUnit.NANOSECONDS);
    }

    /** Stops accepting messages and returns those that were not polled. */
    synchronized List<T> close() {
        closed = true;
        List<T> rest = new ArrayList<>();
        queue.drainTo(rest);
        return rest;
    }
}
