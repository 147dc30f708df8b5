package io.cyxcloud.admin.status;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One part of the status, read on its own thread so that a caller can stop waiting. Callers share
 * the read in flight. It connects on first use, and again after a failed read. Thread-safe.
 */
public final class StatusSource<T> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StatusSource.class);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

    /** An open client. One thread uses it at a time. */
    public record Connection<T>(Callable<T> read, Runnable close) {}

    private final Callable<Connection<T>> connect;
    private final Duration patience;
    private volatile @Nullable T last;
    private @Nullable Connection<T> connection;
    private @Nullable FutureTask<T> task;
    private @Nullable Thread reading;
    private boolean closed;

    /** Creates a source that retries Kafka's transient errors for as long as {@code patience}. */
    public StatusSource(Duration patience, Callable<Connection<T>> connect) {
        this.patience = patience;
        this.connect = connect;
    }

    /** Returns the read in flight, or starts one. Does not block. */
    public synchronized Future<T> start() {
        if (closed) {
            throw new IllegalStateException("the status reader is closed");
        }
        if (task == null || reading == null) {
            task = new FutureTask<>(this::run);
            reading = Thread.ofPlatform().daemon().name("status-source").start(task);
        }
        return task;
    }

    /** Returns the result of the last successful read, of any age. */
    Optional<T> last() {
        return Optional.ofNullable(last);
    }

    /** Returns a read's result, unless it fails or lasts beyond a {@link System#nanoTime}. */
    static <T> Optional<T> await(Future<T> read, long deadlineNs) throws InterruptedException {
        try {
            return Optional.of(read.get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("a part of the status is unknown", e);
            return Optional.empty();
        }
    }

    private T run() throws Exception {
        try {
            T value = readWithRetries();
            last = value;
            return value;
        } catch (Exception e) {
            var _ = Thread.interrupted(); // a consumer's close throws on an interrupted thread
            disconnect();
            throw e;
        } finally {
            synchronized (this) {
                reading = null;
                if (closed) {
                    var _ = Thread.interrupted();
                    disconnect();
                }
            }
        }
    }

    private T readWithRetries() throws Exception {
        long startNs = System.nanoTime();
        while (true) {
            try {
                if (connection == null) {
                    connection = connect.call();
                }
                return connection.read().call();
            } catch (RuntimeException e) {
                if (!isTransient(e) || System.nanoTime() - startNs > patience.toNanos()) {
                    throw e;
                }
                Thread.sleep(RETRY_PAUSE);
            }
        }
    }

    private static boolean isTransient(@Nullable Throwable e) {
        return e != null && (e instanceof RetriableException || isTransient(e.getCause()));
    }

    private void disconnect() {
        Connection<T> open = connection;
        connection = null;
        if (open != null) {
            open.close().run();
        }
    }

    /** Disconnects. A read in flight is interrupted, and disconnects when it ends. */
    @Override
    public synchronized void close() {
        closed = true;
        if (reading == null) {
            disconnect();
        } else {
            reading.interrupt();
        }
    }
}
