package io.cyxcloud.runtime.metrics;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.access.RequestTotals;
import io.cyxcloud.events.access.Traffic;
import io.cyxcloud.shardstore.engine.api.LatencyWindow;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Sums the requests of a process between two of its role reports. Thread-safe. */
public final class TrafficWindow {
    /** Keeps a report at about 1 KiB. */
    private static final int REPORTED_NAMES_MAX = 16;

    private static final int BUCKET_CHARS_MAX = 63;
    private static final Set<String> NO_BUCKET = Set.of("NoSuchBucket", "InvalidBucketName");

    private final LatencyWindow latencies = new LatencyWindow();
    private RequestTotals totals = RequestTotals.ZERO;
    private BusiestNames buckets = new BusiestNames();
    private BusiestNames users = new BusiestNames();
    private long startNs = System.nanoTime();
    private @Nullable LongSupplier lostCount;
    private long reportedLostCount;

    /** Sets the access log's count of lost records. Without one, no request counts as logged. */
    public synchronized void watchAccessLog(LongSupplier lost) {
        lostCount = lost;
        reportedLostCount = 0;
    }

    public synchronized void add(AccessRecord request) {
        RequestTotals one = RequestTotals.of(request);
        totals = totals.plus(one);
        if (!request.operation().startsWith("listen_")) { // These last as long as the client likes.
            latencies.record(TimeUnit.MICROSECONDS.toNanos(request.durationUs()));
        }
        if (request.user().isEmpty()) {
            return;
        }
        users.add(request.user(), one);
        String bucket = request.bucket();
        if (!bucket.isEmpty()
                && bucket.length() <= BUCKET_CHARS_MAX
                && !NO_BUCKET.contains(request.errorCode())) {
            buckets.add(bucket, one);
        }
    }

    /** Returns the window, or null if nothing happened in it, and starts a new one. */
    public synchronized @Nullable Traffic take() {
        long durationNs = System.nanoTime() - startNs;
        startNs += durationNs;
        long unlogged =
                lostCount == null ? totals.requests() : lostCount.getAsLong() - reportedLostCount;
        reportedLostCount += unlogged;
        if (totals.requests() == 0 && unlogged == 0) {
            return null;
        }
        var taken =
                new Traffic(
                        TimeUnit.NANOSECONDS.toMillis(durationNs),
                        totals,
                        Arrays.stream(latencies.takeCounts()).boxed().toList(),
                        buckets.top(REPORTED_NAMES_MAX),
                        users.top(REPORTED_NAMES_MAX),
                        unlogged);
        totals = RequestTotals.ZERO;
        buckets = new BusiestNames();
        users = new BusiestNames();
        return taken;
    }
}
