package io.cyxcloud.s3.notification;

import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clients that listen at one gateway. They share one feed and one window of recent changes,
 * which exist only while there are listeners. Each has a position in that window, and fails once
 * the window has moved past it. A slow listener therefore costs no memory and delays nobody.
 * Thread-safe.
 */
public final class Listeners implements AutoCloseable {
    /** A quarter of the connections of the smallest gateway. */
    static final int COUNT_MAX = 1_024;

    static final int PER_CALLER_MAX = 256;

    /** About 30,000 changes. The folds publish those of 1.5 seconds at once. */
    static final long WINDOW_BYTES_MAX = 32L << 20;

    private static final int BATCH_MAX = 64;
    private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

    /** Is taken before this object's monitor, which is never held during I/O. */
    private final Object opening = new Object();

    private final List<Subscription> subscriptions = new ArrayList<>();

    /** Each change by its position: the total weight of those before it. */
    private final NavigableMap<Long, LoggedChange> window = new TreeMap<>();

    private long end;
    private @Nullable ChangeFeed feed;
    private volatile boolean closed;
    private volatile Supplier<ChangeFeed> feeds =
            () -> {
                throw S3Error.SERVICE_UNAVAILABLE.failure();
            };

    /** Sets how a feed is opened. Until then, listeners get ServiceUnavailable. */
    public void readFrom(Supplier<ChangeFeed> opener) {
        feeds = opener;
    }

    /**
     * Subscribes to the changes of all commands that are appended after this returns, and of none
     * that were appended before the call. Blocking.
     *
     * @param filter must not block
     * @throws S3Exception SlowDown, ServiceUnavailable
     */
    Subscription subscribe(String caller, Predicate<LoggedChange> filter) {
        Subscription added = new Subscription(caller, filter);
        add(added);
        try {
            added.commandEnds = openFeed().commandEnds();
            return added;
        } catch (RuntimeException e) {
            added.close();
            LOG.warn("cannot read the log for a listener: {}", e.toString());
            throw S3Error.SERVICE_UNAVAILABLE.failure();
        }
    }

    private synchronized void add(Subscription added) {
        if (closed) {
            throw S3Error.SERVICE_UNAVAILABLE.failure();
        }
        if (subscriptions.size() >= COUNT_MAX
                || subscriptions.stream().filter(one -> one.caller.equals(added.caller)).count()
                        >= PER_CALLER_MAX) {
            throw S3Error.SLOW_DOWN.failure(
                    "A gateway serves %d listeners, and %d per user. Close one, or use a notification target."
                            .formatted(COUNT_MAX, PER_CALLER_MAX));
        }
        added.position = end;
        subscriptions.add(added);
    }

    private ChangeFeed openFeed() {
        synchronized (opening) {
            synchronized (this) {
                if (feed != null) {
                    return feed;
                }
            }
            ChangeFeed opened = feeds.get();
            synchronized (this) {
                feed = opened;
            }
            var _ = Thread.ofPlatform().daemon().name("s3-listeners").start(() -> run(opened));
            return opened;
        }
    }

    private void run(ChangeFeed source) {
        try {
            source.run(change -> publish(source, change));
        } catch (RuntimeException e) {
            LOG.warn("cannot read the log for listeners; disconnecting them", e);
        } finally {
            synchronized (this) {
                if (source.equals(feed)) {
                    feed = null;
                    subscriptions.forEach(one -> one.position = -1);
                    notifyAll();
                }
            }
        }
    }

    private synchronized void publish(ChangeFeed source, LoggedChange change) {
        if (!source.equals(feed)
                || subscriptions.stream().noneMatch(one -> one.filter.test(change))) {
            return;
        }
        long next = end + change.weightBytes();
        for (Subscription one : subscriptions) {
            if (one.position == end && !one.filter.test(change)) {
                one.position = next; // The traffic of other buckets must not make it fall behind.
            }
        }
        window.put(end, change);
        end = next;
        window.headMap(end - WINDOW_BYTES_MAX).clear();
        notifyAll();
    }

    boolean isClosed() {
        return closed;
    }

    /** Wakes all listeners, which then leave. Does not block. */
    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
    }

    /** One listener's place in the window. Used by its request's thread. */
    final class Subscription implements AutoCloseable {
        private final String caller;
        private final Predicate<LoggedChange> filter;
        private Map<String, Long> commandEnds = Map.of();
        private long position; // guarded by the outer object; -1 after the feed has failed

        private Subscription(String caller, Predicate<LoggedChange> filter) {
            this.caller = caller;
            this.filter = filter;
        }

        /**
         * Waits at most the given time, and returns the next changes. Fails like {@link
         * #requireComplete}.
         */
        List<LoggedChange> next(Duration within) throws InterruptedException {
            long deadlineNs = System.nanoTime() + within.toNanos();
            synchronized (Listeners.this) {
                while (position == end && !closed && deadlineNs - System.nanoTime() > 0) {
                    TimeUnit.NANOSECONDS.timedWait(Listeners.this, deadlineNs - System.nanoTime());
                }
                requireComplete();
                List<LoggedChange> batch = new ArrayList<>();
                for (Map.Entry<Long, LoggedChange> entry : window.tailMap(position).entrySet()) {
                    if (batch.size() == BATCH_MAX) {
                        position = entry.getKey();
                        return batch;
                    }
                    LoggedChange change = entry.getValue();
                    // Events trail their commands, so the feed also has changes from before.
                    if (filter.test(change)
                            && change.sourceOffset()
                                    >= commandEnds.getOrDefault(change.source(), 0L)) {
                        batch.add(change);
                    }
                }
                position = end;
                return batch;
            }
        }

        /** Throws {@link S3Exception} if this listener may have missed a change. */
        void requireComplete() {
            synchronized (Listeners.this) {
                if (position < Math.max(0, end - WINDOW_BYTES_MAX)) {
                    throw S3Error.SLOW_DOWN.failure("The listener fell behind the log.");
                }
            }
        }

        @Override
        public void close() {
            synchronized (Listeners.this) {
                subscriptions.remove(this);
                if (subscriptions.isEmpty() && feed != null) {
                    feed.stop();
                    feed = null;
                    window.clear();
                }
            }
        }
    }
}
