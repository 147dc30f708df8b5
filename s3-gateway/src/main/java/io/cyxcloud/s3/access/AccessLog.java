package io.cyxcloud.s3.access;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.s3.RequestListener;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/**
 * Appends a record of each request to {@code cyx.access-log}, by a thread of its own: no request
 * waits for it. What the log does not take in time is lost, and counted. Thread-safe.
 */
public final class AccessLog implements RequestListener, AutoCloseable {
    /** Half a KiB each: some seconds of a busy gateway. */
    static final int WAITING_MAX = 16_384;

    /** Of the log's client: records go in company, and a log that is away costs 8 MiB. */
    public static final EventLog.Limits LIMITS =
            new EventLog.Limits(200, 8L << 20, Duration.ofSeconds(5), Duration.ofMinutes(2));

    private static final Duration CLOSE_MAX = Duration.ofSeconds(3);
    private static final long LOOK_MS = 100;

    private final BlockingQueue<AccessRecord> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
    private final Function<AccessRecord, CompletableFuture<?>> append;
    private final LongAdder lost = new LongAdder();
    private final Thread writer;
    private volatile boolean closed;

    /** Begins; the log stays open. */
    public static AccessLog of(EventLog log) {
        return new AccessLog(request ->
                log.append(Topics.ACCESS_LOG, RecordKeys.ofText(request.bucket()), request));
    }

    /**
     * Begins.
     *
     * @param append may block; fails when the record is lost
     */
    AccessLog(Function<AccessRecord, CompletableFuture<?>> append) {
        this.append = append;
        this.writer = Thread.ofPlatform().daemon().name("access-log").start(this::run);
    }

    @Override
    public void ended(AccessRecord request) {
        if (!waiting.offer(request)) {
            lost.increment();
        }
    }

    /** Counts a record as lost instead of appending it. */
    public void drop() {
        lost.increment();
    }

    /** Records that the log has not got and never will. */
    public long lostCount() {
        return lost.sum();
    }

    /** Appends what is waiting, for a few seconds at most. */
    @Override
    public void close() {
        closed = true;
        try {
            if (!writer.join(CLOSE_MAX)) {
                writer.interrupt();
                var _ = writer.join(CLOSE_MAX); // it counts what is lost
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (!closed || !waiting.isEmpty()) {
                AccessRecord next = waiting.poll(LOOK_MS, TimeUnit.MILLISECONDS);
                if (next != null) {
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
            lost.add(waiting.size());
        }
    }
}
