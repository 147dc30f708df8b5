package io.cyxcloud.shardstore.client;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.LocalDisk;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.netty.buffer.ByteBuf;
import io.netty.util.collection.LongObjectHashMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Hands requests to a disk in this process, with the limits and timeouts of a {@link
 * DiskConnection}. A request within the limits starts on the caller's thread. Others queue, and the
 * thread that completes an earlier request starts them.
 *
 * <p>Thread-safe. The monitor guards all state, including that of the requests, and is never held
 * while calling the disk or completing a future.
 */
final class LocalConnection implements DiskRoute {
    /**
     * Limits the buffers that started writes retain; a slice retains its whole buffer. A hung disk
     * keeps them after their requests have timed out, when the caller's budget no longer counts
     * them.
     */
    private static final int RETAINED_BYTES_MAX = 16 << 20;

    private final DiskId id;
    private final LocalDisk disk;
    private final LocalDisk.Session session;
    private final ShardClientConfig config;
    private final ScheduledExecutorService timer;
    private final int requestsMax;
    private final int bytesMax;
    private final ArrayDeque<Request<?>> waiting = new ArrayDeque<>();

    /** A request that has timed out stays here until the disk completes it. */
    private final LongObjectHashMap<Request<?>> inFlight = new LongObjectHashMap<>();

    /** The draining thread sends these, so that none overtakes a piece that it is starting. */
    private final ArrayDeque<Frame.Abort> aborts = new ArrayDeque<>();

    private long bytesInFlight;
    private long retainedBytes;
    private long lastRequestId;
    private boolean draining;
    private boolean checkScheduled;
    private boolean closed;

    private LocalConnection(
            DiskId id,
            LocalDisk disk,
            PeerIdentity self,
            ShardClientConfig config,
            ScheduledExecutorService timer) {
        this.id = id;
        this.disk = disk;
        this.config = config;
        this.timer = timer;
        session = disk.connect(self);
        requestsMax = Math.min(config.requestsInFlightMax(), session.hello().requestsMax());
        bytesMax = Math.min(config.bytesInFlightMax(), session.hello().bytesMax());
    }

    static LocalConnection open(
            DiskId id,
            LocalDisk disk,
            PeerIdentity self,
            ShardClientConfig config,
            ScheduledExecutorService timer) {
        LocalConnection connection = new LocalConnection(id, disk, self, config, timer);
        var _ = connection.session.closed().thenRun(connection::onClosed);
        return connection;
    }

    boolean leadsTo(LocalDisk other) {
        return disk.equals(other);
    }

    @Override
    public void submit(Request<?> request) {
        ShardException rejection = null;
        ByteBuf payload = null;
        boolean startsNow = false;
        synchronized (this) {
            if (closed) {
                rejection = failure(ShardFailure.UNAVAILABLE, "connection closed");
            } else if (!draining && waiting.isEmpty() && fits(request)) {
                payload = begin(request);
                startsNow = true;
            } else if (inFlight.size() + waiting.size() < config.requestsMax()) {
                waiting.add(request);
            } else {
                rejection = failure(ShardFailure.BUSY, "too many requests are queued");
            }
            scheduleCheck();
        }
        if (startsNow) {
            call(request, payload);
        } else if (rejection != null) {
            request.complete(rejection);
        } else {
            request.cancelWithFuture(this);
        }
    }

    private boolean fits(Request<?> request) {
        if (request.retainedBytes() > 0
                && retainedBytes > 0
                && retainedBytes + request.retainedBytes() > RETAINED_BYTES_MAX) {
            return false;
        }
        return inFlight.isEmpty()
                || (inFlight.size() < requestsMax && bytesInFlight + request.costBytes <= bytesMax);
    }

    private @Nullable ByteBuf begin(Request<?> request) {
        request.id = ++lastRequestId;
        inFlight.put(request.id, request);
        bytesInFlight += request.costBytes;
        retainedBytes += request.retainedBytes();
        return request.takePayload();
    }

    private void call(Request<?> request, @Nullable ByteBuf payload) {
        Frame.RequestStart start = request.start();
        var _ =
                TraceContext.within(request.trace, () -> session.call(start, payload))
                        .handle((result, failure) -> {
                            onResponse(request, result, failure);
                            return null;
                        });
    }

    private void onResponse(
            Request<?> request, @Nullable Object result, @Nullable Throwable failure) {
        boolean late;
        boolean drains;
        synchronized (this) {
            inFlight.remove(request.id);
            bytesInFlight -= request.costBytes;
            retainedBytes -= request.retainedBytes();
            late = request.completed;
            request.completed = true;
            drains = startDraining();
        }
        if (late) {
            if (result instanceof ShardSlice slice) {
                slice.blocks().release();
            }
        } else if (failure == null) {
            request.completeWith(result);
        } else {
            request.complete(ShardException.of(failure));
        }
        if (drains) {
            drain();
        }
    }

    /** Only one thread at a time starts queued requests, which keeps their order. */
    private boolean startDraining() {
        if (draining || (waiting.isEmpty() && aborts.isEmpty())) {
            return false;
        }
        draining = true;
        return true;
    }

    private void drain() {
        for (Runnable next = takeNext(); next != null; next = takeNext()) {
            next.run();
        }
    }

    /** Returns the next call to the disk, or ends the draining and returns null. */
    private synchronized @Nullable Runnable takeNext() {
        Frame.Abort abort = aborts.poll();
        if (abort != null) {
            return () -> {
                var _ = session.call(abort, null);
            };
        }
        if (waiting.isEmpty() || !fits(waiting.peek())) {
            draining = false;
            return null;
        }
        Request<?> request = waiting.remove();
        ByteBuf payload = begin(request);
        return () -> call(request, payload);
    }

    @Override
    public void abort(long uploadId, Request<?> first) {
        boolean drains;
        synchronized (this) {
            if (closed || first.id == 0) {
                return;
            }
            aborts.add(new Frame.Abort(++lastRequestId, uploadId));
            drains = startDraining();
        }
        if (drains) {
            drain();
        }
    }

    @Override
    public void cancel(Request<?> request, ShardException cause) {
        boolean drains;
        synchronized (this) {
            if (!waiting.remove(request)) {
                return;
            }
            drains = startDraining();
        }
        request.complete(cause);
        if (drains) {
            drain();
        }
    }

    private void scheduleCheck() {
        if (checkScheduled || closed || (inFlight.isEmpty() && waiting.isEmpty())) {
            return;
        }
        try {
            var _ = timer.schedule(this::check, config.checkPeriodMs(), TimeUnit.MILLISECONDS);
            checkScheduled = true;
        } catch (RejectedExecutionException e) {
            // The process is stopping, and the disk closes the session.
        }
    }

    private void check() {
        List<Request<?>> expired;
        boolean drains;
        synchronized (this) {
            long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(config.requestTimeoutMs());
            expired = takeSubmittedUntil(System.nanoTime() - timeoutNanos);
            drains = startDraining();
            checkScheduled = false;
            scheduleCheck();
        }
        for (Request<?> request : expired) {
            request.complete(failure(ShardFailure.TIMEOUT, "request timed out"));
        }
        if (drains) {
            drain();
        }
    }

    /** Returns the incomplete requests up to the given time. The caller must complete them. */
    private List<Request<?>> takeSubmittedUntil(long nanos) {
        List<Request<?>> taken = new ArrayList<>();
        for (Request<?> request : inFlight.values()) {
            if (!request.completed && request.submittedNanos - nanos <= 0) {
                request.completed = true;
                taken.add(request);
            }
        }
        while (!waiting.isEmpty() && waiting.peek().submittedNanos - nanos <= 0) {
            taken.add(waiting.remove());
        }
        return taken;
    }

    private void onClosed() {
        List<Request<?>> open;
        synchronized (this) {
            closed = true;
            open = takeSubmittedUntil(System.nanoTime());
        }
        for (Request<?> request : open) {
            request.complete(failure(ShardFailure.UNAVAILABLE, "connection closed"));
        }
    }

    /** Fails every request and aborts the open uploads. */
    void close() {
        session.close();
    }

    private ShardException failure(ShardFailure failure, String reason) {
        return new ShardException(failure, "disk " + id + ": " + reason);
    }
}
