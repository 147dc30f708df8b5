package io.cyxcloud.admin.status;

import io.cyxcloud.events.access.RequestTotals;
import io.cyxcloud.events.access.Traffic;
import io.cyxcloud.runtime.metrics.BusiestNames;
import io.cyxcloud.shardstore.engine.api.LatencyWindow;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Folds the traffic in the role reports of all gateways into the cluster's last hour. Times are the
 * broker's, in Unix ms. It needs at most about 3 MB. Thread-safe.
 */
public final class TrafficHistory {
    static final long STEP_MS = 10_000;
    static final long KEPT_MS = 3_600_000;
    private static final long MINUTE_MS = 60_000;
    private static final int SHOWN_NAMES_MAX = 10;

    /** A step is shown once every gateway has had time to report its end. */
    private static final long SETTLE_MS = 2_000;

    /**
     * Rates per second in the step that starts at {@code atMs}. Latencies are 0 without requests.
     */
    public record TrafficSample(
            long atMs,
            double requests,
            double clientErrors,
            double serverErrors,
            double bytesIn,
            double bytesOut,
            long p50Us,
            long p99Us) {}

    /** Oldest first. A step is missing if no report covers it. */
    public record TrafficSeries(long stepMs, List<TrafficSample> samples) {}

    public record NamedTotals(String name, RequestTotals totals) {}

    /** The busiest first. */
    public record Busiest(List<NamedTotals> buckets, List<NamedTotals> users) {}

    private record Names(BusiestNames buckets, BusiestNames users) {
        Names() {
            this(new BusiestNames(), new BusiestNames());
        }
    }

    private static final class Step {
        private final double[] rates = new double[5];
        private long[] latencies = {};

        void add(Traffic traffic, double share) {
            RequestTotals of = traffic.totals();
            long[] sums = {
                of.requests(), of.clientErrors(), of.serverErrors(), of.bytesIn(), of.bytesOut()
            };
            for (int i = 0; i < sums.length; i++) {
                rates[i] += sums[i] * share * 1_000 / STEP_MS;
            }
            if (latencies.length == 0) {
                latencies = new long[LatencyWindow.BUCKET_COUNT];
            }
            for (int i = 0; i < Math.min(latencies.length, traffic.latencyCounts().size()); i++) {
                // In thousandths, so that a share of one request counts.
                latencies[i] += Math.round(traffic.latencyCounts().get(i) * share * 1_000);
            }
        }

        TrafficSample sample(long atMs) {
            return new TrafficSample(
                    atMs,
                    rates[0],
                    rates[1],
                    rates[2],
                    rates[3],
                    rates[4],
                    LatencyWindow.quantileUs(latencies, 0.5),
                    LatencyWindow.quantileUs(latencies, 0.99));
        }
    }

    private final NavigableMap<Long, Step> steps = new TreeMap<>();
    private final NavigableMap<Long, Names> minutes = new TreeMap<>();
    private long lastOffset = -1;
    private long lastMs;

    /** Applies a report, unless a reader that has reconnected repeats it. */
    synchronized void apply(long offset, long atMs, @Nullable Traffic traffic) {
        if (offset <= lastOffset && atMs <= lastMs) { // A crash can reuse offsets.
            return;
        }
        lastOffset = offset;
        lastMs = atMs;
        steps.computeIfAbsent(atMs - atMs % STEP_MS, _ -> new Step());
        if (traffic != null) {
            long durationMs = Math.max(1, traffic.durationMs());
            for (long fromMs = atMs - Math.min(durationMs, KEPT_MS); fromMs < atMs; ) {
                long stepMs = fromMs - Math.floorMod(fromMs, STEP_MS);
                long toMs = Math.min(atMs, stepMs + STEP_MS);
                steps.computeIfAbsent(stepMs, _ -> new Step())
                        .add(traffic, (double) (toMs - fromMs) / durationMs);
                fromMs = toMs;
            }
            Names names = minutes.computeIfAbsent(atMs - atMs % MINUTE_MS, _ -> new Names());
            traffic.buckets().forEach(names.buckets()::add);
            traffic.users().forEach(names.users()::add);
        }
        for (NavigableMap<Long, ?> byTime : List.of(steps, minutes)) {
            byTime.headMap(atMs - KEPT_MS).clear();
            byTime.tailMap(atMs + MINUTE_MS).clear(); // The clock was set back.
        }
    }

    public synchronized TrafficSeries series() {
        List<TrafficSample> samples = new ArrayList<>();
        steps.headMap(lastMs - STEP_MS - SETTLE_MS, true)
                .forEach((atMs, step) -> samples.add(step.sample(atMs)));
        return new TrafficSeries(STEP_MS, samples);
    }

    public synchronized Busiest busiest() {
        Names all = new Names();
        for (Names minute : minutes.values()) {
            all.buckets().addAll(minute.buckets());
            all.users().addAll(minute.users());
        }
        return new Busiest(top(all.buckets()), top(all.users()));
    }

    private static List<NamedTotals> top(BusiestNames names) {
        return names.top(SHOWN_NAMES_MAX).entrySet().stream()
                .map(one -> new NamedTotals(one.getKey(), one.getValue()))
                .toList();
    }
}
