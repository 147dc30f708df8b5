package io.cyxcloud.admin.job;

import io.cyxcloud.admin.api.AdminException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The lines that a job has printed and its client has not acknowledged. A full buffer pauses the
 * job, so output of any length needs bounded memory. Thread-safe.
 */
final class JobOutput {
    static final int CHARS_MAX = 128 << 10;

    private final Duration readTimeout;
    private final Deque<String> lines = new ArrayDeque<>();
    private long firstIndex;
    private long charCount;
    private boolean closed;

    JobOutput(Duration readTimeout) {
        this.readTimeout = readTimeout;
    }

    /**
     * Appends a line. Throws {@link AdminException} if the buffer stays full, or on an interrupt.
     */
    synchronized void print(String line) {
        try {
            if (!await(readTimeout, () -> !isFull())) {
                throw AdminException.conflict(
                        "the job stopped, because its client no longer reads the output; it is safe to start it again");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw AdminException.conflict("the job was cancelled");
        }
        lines.addLast(line);
        charCount += line.length() + 1;
        if (isFull()) {
            notifyAll();
        }
    }

    /**
     * Discards the lines before an index, waits for a full buffer or the job's end, and returns the
     * rest.
     */
    synchronized List<String> read(long fromIndex, Duration wait) throws InterruptedException {
        if (fromIndex < firstIndex || fromIndex > firstIndex + lines.size()) {
            throw AdminException.invalid(
                    "from: expected %d to %d; a job's output can be read only once"
                            .formatted(firstIndex, firstIndex + lines.size()));
        }
        for (; firstIndex < fromIndex; firstIndex++) {
            charCount -= lines.removeFirst().length() + 1;
        }
        notifyAll();
        var _ = await(wait, () -> closed || isFull());
        return List.copyOf(lines);
    }

    synchronized void close() {
        closed = true;
        notifyAll();
    }

    private boolean isFull() {
        return charCount >= CHARS_MAX;
    }

    private boolean await(Duration timeout, BooleanSupplier condition) throws InterruptedException {
        long endNs = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            long remainingNs = endNs - System.nanoTime();
            if (remainingNs <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, remainingNs);
        }
        return true;
    }
}
