package io.cyxcloud.s3.logging;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.s3.request.RequestListener;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Appends a record of each request to {@code cyx.access-log} on a background thread, so requests
 * never wait for it. Records that cannot be appended in time are dropped and counted. Thread-safe.
 */
public final class AccessLog implements RequestListener, AutoCloseable {
    /** At about 512 bytes per record, this holds a few seconds of a busy gateway's requests. */
    static final int QUEUED_MAX = 16_384;

    /**
     * Producer limits. Records are batched, and at most 8 MiB is buffered while Kafka is
     * unavailable.
     */
    public static final EventLog.Limits LIMITS =
            new EventLog.Limits(500, 8L << 20, Duration.ofSeconds(5), Duration.ofMinutes(2));

    private static final Duration CLOSE_MAX = Duration.ofSeconds(3);

    /**
     * The queue is drained at this interval, so that only the first request after a pause wakes the
     * writer.
     */
    private static final long DRAIN_INTERVAL_MS = 100;

    private final BlockingQueue<AccessRecord> queue = new ArrayBlockingQueue<>(QUEUED_MAX);
    private final Function<AccessRecord, CompletableFuture<?>> append;
    private final LongAdder lost = new LongAdder();
    private final Thread writer;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean idle;

    /** Starts an access log. Does not take ownership of the event log. */
    public static AccessLog of(EventLog log) {
        return new AccessLog(request ->
                log.append(Topics.ACCESS_LOG, RecordKeys.ofText(request.bucket()), request));
    }

    /**
     * Starts the writer thread.
     *
     * @param append may block; its future fails if the record is lost
     */
    AccessLog(Function<AccessRecord, CompletableFuture<?>> append) {
        this.append = append;
        this.writer = Thread.ofPlatform().daemon().name("access-log").start(this::run);
    }

    @Override
    public void onCompleted(AccessRecord request) {
        if (!queue.offer(request)) {
            lost.increment();
        } else if (idle) {
            LockSupport.unpark(writer);
        }
    }

    /** Counts a record as lost instead of appending it. */
    public void drop() {
        lost.increment();
    }

    /** Returns the number of records that were permanently lost. */
    public long lostCount() {
        return lost.sum();
    }

    /** Appends the queued records, waiting a few seconds at most. */
    @Override
    public void close() {
        closed.countDown();
        LockSupport.unpark(writer);
        try {
            if (!writer.join(CLOSE_MAX)) {
                writer.interrupt();
                var _ = writer.join(CLOSE_MAX); // lets the writer count the lost records
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            for (boolean last = false; !last; ) {
                idle = true;
                if (queue.isEmpty() && closed.getCount() > 0) {
                    LockSupport.park(this);
                }
                idle = false;
                last = closed.await(DRAIN_INTERVAL_MS, TimeUnit.MILLISECONDS);
                for (AccessRecord next = take(); next != null; next = take()) {
                    var _ =
                            append.apply(next)
                                    .whenComplete((_, failure) -> {
                                        if (failure != null) {
                                            lost.increment();
                                        }
                                    });
                }
            }
        } catch (InterruptedException e) {
            lost.add(queue.size());
        }
    }

    /** Returns the next record without waiting, or null. */
    private @Nullable AccessRecord take() throws InterruptedException {
        return queue.poll(0, TimeUnit.MILLISECONDS);
    }
}
