package io.cyxcloud.perf.s3;

import io.cyxcloud.perf.measure.Latencies;
import java.util.SortedMap;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/**
 * One worker's latencies and error counts. Only that worker writes them; read them after it has
 * exited.
 */
final class OperationStats {
    /** Bounds memory if a server returns arbitrary error codes. */
    private static final int ERROR_KINDS_MAX = 32;

    private final Histogram puts = Latencies.histogram();
    private final Histogram gets = Latencies.histogram();
    private final SortedMap<String, Long> errors = new TreeMap<>();

    void success(boolean get, long durationNs) {
        (get ? gets : puts).recordValue(durationNs);
    }

    void error(String kind) {
        boolean known = errors.containsKey(kind) || errors.size() < ERROR_KINDS_MAX;
        errors.merge(known ? kind : "other", 1L, Long::sum);
    }

    void add(OperationStats other) {
        puts.add(other.puts);
        gets.add(other.gets);
        other.errors.forEach((kind, count) -> errors.merge(kind, count, Long::sum));
    }

    Histogram puts() {
        return puts;
    }

    Histogram gets() {
        return gets;
    }

    SortedMap<String, Long> errors() {
        return errors;
    }
}
