package io.cyxcloud.server.metrics;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.ingest.DataPath;
import io.cyxcloud.s3.S3Gateway;
import io.cyxcloud.s3.logging.AccessLog;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.RequestListener;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;

import java.util.concurrent.TimeUnit;

/** Records a gateway's request metrics by operation, outcome and error code. */
public final class GatewayMeters implements RequestListener {
    /** The label for requests that were rejected before their operation was identified. */
    private static final String NO_OPERATION = "none";

    private record RequestLabels(String operation, String outcome) {}

    private final MeterFamily<RequestLabels, Timer> requests;
    private final MeterFamily<String, Counter> errors;
    private final Counter received;
    private final Counter sent;

    public GatewayMeters(MeterGroup group) {
        this.requests =
                new MeterFamily<>(ended ->
                        group.timer(
                                "cyxcloud.s3.requests",
                                "S3 request latency, from the request headers to the last response"
                                    + " byte",
                                Tags.of(
                                        "operation",
                                        ended.operation.isEmpty() ? NO_OPERATION : ended.operation,
                                        "outcome",
                                        ended.outcome)));
        this.errors =
                new MeterFamily<>(code ->
                        group.counter(
                                "cyxcloud.s3.errors",
                                "S3 error responses, by error code",
                                Tags.of("code", code)));
        this.received =
                group.byteCounter(
                        "cyxcloud.s3.received", "Bytes received in S3 requests", Tags.empty());
        this.sent =
                group.byteCounter("cyxcloud.s3.sent", "Bytes sent in S3 responses", Tags.empty());
        var _ =
                errors.of(
                        S3Error.SLOW_DOWN
                                .code()); // Register the series early so that it reports 0 instead
                                          // of being absent.
    }

    /** Registers the counter of lost access log records. */
    public static void watch(MeterGroup group, AccessLog log) {
        group.functionCounter(
                "cyxcloud.s3.access.records.lost",
                "Access log records that could not be written to cyx.access-log",
                Tags.empty(),
                _ -> log.lostCount());
    }

    /** Registers the gauges of a running gateway. Close the group before the gateway. */
    public static void watch(MeterGroup group, S3Gateway gateway) {
        group.gauge(
                "cyxcloud.s3.in.flight",
                "S3 requests in flight",
                Tags.empty(),
                gateway::requestsInFlight);
        group.gauge(
                "cyxcloud.s3.in.flight.max",
                "Limit on S3 requests in flight; further requests are rejected with SlowDown",
                Tags.empty(),
                gateway::requestsInFlightMax);
        group.gauge(
                "cyxcloud.s3.connections",
                "Open S3 client connections",
                Tags.empty(),
                gateway::connections);
    }

    /** Registers the gauge of free chunk buffer memory. */
    public static void watch(MeterGroup group, DataPath path) {
        group.gauge(
                "cyxcloud.s3.memory.free.bytes",
                "Unused part of ingest.bytesInFlightMax; at 0, requests are rejected with SlowDown",
                Tags.empty(),
                path::freeBytes);
    }

    @Override
    public void onCompleted(AccessRecord request) {
        requests.of(new RequestLabels(request.operation(), outcome(request)))
                .record(request.durationUs(), TimeUnit.MICROSECONDS);
        if (!request.errorCode().isEmpty()) {
            errors.of(request.errorCode()).increment();
        }
        received.increment((double) request.bytesIn());
        sent.increment((double) request.bytesOut());
    }

    private static String outcome(AccessRecord request) {
        if (request.responseIncomplete()) {
            return "cut_off";
        }
        return request.status() >= 500
                ? "server_error"
                : request.status() >= 400 ? "client_error" : "done";
    }
}
