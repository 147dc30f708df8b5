package io.cyxcloud.server.metrics;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.ingest.DataPath;
import io.cyxcloud.runtime.metrics.MeterFamily;
import io.cyxcloud.runtime.metrics.MeterGroup;
import io.cyxcloud.runtime.metrics.Metric;
import io.cyxcloud.s3.S3Gateway;
import io.cyxcloud.s3.logging.AccessLog;
import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.RequestListener;
import io.cyxcloud.shardstore.engine.api.LatencyWindow;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Records a gateway's request metrics by operation, outcome and error code. */
public final class GatewayMeters implements RequestListener {
    /** The label for requests that were rejected before their operation was identified. */
    private static final String NO_OPERATION = "none";

    private static final Set<String> WRITES =
            Set.of(Operation.PUT_OBJECT.text(), Operation.DELETE_OBJECT.text());

    private record RequestLabels(String operation, String outcome) {}

    private final MeterFamily<RequestLabels, Timer> requests;
    private final MeterFamily<String, Counter> errors;
    private final Counter received;
    private final Counter sent;
    private final LatencyWindow logWrites;
    private final long inlineBytesMax;

    /** Also records the latencies of inline uploads and deletes in {@code logWrites}. */
    public GatewayMeters(MeterGroup group, LatencyWindow logWrites, long inlineBytesMax) {
        this.logWrites = logWrites;
        this.inlineBytesMax = inlineBytesMax;
        this.requests =
                new MeterFamily<>(labels ->
                        group.timer(
                                Metric.S3_REQUESTS,
                                labels.operation.isEmpty() ? NO_OPERATION : labels.operation,
                                labels.outcome));
        this.errors = new MeterFamily<>(code -> group.counter(Metric.S3_ERRORS, code));
        this.received = group.counter(Metric.S3_RECEIVED_BYTES);
        this.sent = group.counter(Metric.S3_SENT_BYTES);
        // Register the series early so that it reports 0 instead of being absent.
        var _ = errors.of(S3Error.SLOW_DOWN.code());
    }

    /** Registers the counter of lost access log records. */
    public static void watch(MeterGroup group, AccessLog log) {
        group.functionCounter(Metric.S3_ACCESS_RECORDS_LOST, log::lostCount);
    }

    /** Registers the gauges of a running gateway. Close the group before the gateway. */
    public static void watch(MeterGroup group, S3Gateway gateway) {
        group.gauge(Metric.S3_IN_FLIGHT, gateway::requestsInFlight);
        group.gauge(Metric.S3_QUEUED, gateway::requestsQueued);
        group.gauge(Metric.S3_IN_FLIGHT_MAX, gateway::requestsInFlightMax);
        group.gauge(Metric.S3_CONNECTIONS, gateway::connections);
    }

    /** Registers the gauge of free chunk buffer memory. */
    public static void watch(MeterGroup group, DataPath path) {
        group.gauge(Metric.S3_MEMORY_FREE_BYTES, path::freeBytes);
    }

    @Override
    public void onCompleted(AccessRecord request) {
        requests.of(new RequestLabels(request.operation(), outcome(request)))
                .record(request.durationUs(), TimeUnit.MICROSECONDS);
        if (!request.errorCode().isEmpty()) {
            errors.of(request.errorCode()).increment();
        } else if (WRITES.contains(request.operation()) && request.bytesIn() <= inlineBytesMax) {
            logWrites.record(TimeUnit.MICROSECONDS.toNanos(request.durationUs()));
        }
        received.increment((double) request.bytesIn());
        sent.increment((double) request.bytesOut());
    }

    private static String outcome(AccessRecord request) {
        if (request.responseIncomplete()) {
            return "incomplete";
        }
        return request.status() >= 500
                ? "server_error"
                : request.status() >= 400 ? "client_error" : "done";
    }
}
