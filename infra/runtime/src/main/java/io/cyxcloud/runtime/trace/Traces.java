package io.cyxcloud.runtime.trace;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.net.HttpUrl;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.placement.query.QueryListener;
import io.cyxcloud.repair.agent.RepairListener;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.request.RequestListener;
import io.cyxcloud.shardstore.node.OperationListener;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Exports traces of sampled requests to an OTLP collector. It wraps the metrics listeners, or
 * returns them unchanged if no collector is configured. Spans are exported from a bounded queue and
 * never block a request. Thread-safe.
 */
public final class Traces implements AutoCloseable {
    private static final Duration EXPORT_INTERVAL = Duration.ofSeconds(1);
    private static final Duration EXPORT_TIMEOUT = Duration.ofSeconds(5);
    private static final double MILLION = 1e6;
    private static final int SERVER_ERROR = 500;

    private static final AttributeKey<String> DISK = AttributeKey.stringKey("cyx.disk");
    private static final AttributeKey<Long> BYTES = AttributeKey.longKey("cyx.bytes");

    private final @Nullable SdkTracerProvider provider;

    private Traces(@Nullable SdkTracerProvider provider) {
        this.provider = provider;
    }

    /** Starts exporting if a collector is configured. */
    public static Traces open(CyxConfig.Traces config) {
        if (config.endpoint().isEmpty()) {
            return new Traces(null);
        }
        check(config);
        OtlpHttpSpanExporter exporter =
                OtlpHttpSpanExporter.builder()
                        .setEndpoint(config.endpoint())
                        .setTimeout(EXPORT_TIMEOUT)
                        .build();
        return new Traces(
                SdkTracerProvider.builder()
                        .setResource(
                                Resource.create(
                                        Attributes.of(
                                                AttributeKey.stringKey("service.name"),
                                                "cyxcloud")))
                        .setSampler(
                                Sampler.parentBased(
                                        Sampler.traceIdRatioBased(config.perMillion() / MILLION)))
                        .addSpanProcessor(
                                BatchSpanProcessor.builder(exporter)
                                        .setScheduleDelay(EXPORT_INTERVAL)
                                        .build())
                        .build());
    }

    /** Throws {@link OperatorException} if the collector's URL is invalid. */
    public static void check(CyxConfig.Traces config) {
        if (!config.endpoint().isEmpty() && HttpUrl.parse(config.endpoint()).isEmpty()) {
            throw new OperatorException(
                    "traces.endpoint %s: expected a URL such as http://HOST:4318/v1/traces"
                            .formatted(config.endpoint()));
        }
    }

    private static SpanRecorder spans(SdkTracerProvider provider, String role) {
        return new SpanRecorder(provider.get(role));
    }

    /** Wraps a gateway's listener so that each request may start a trace. */
    public RequestListener ofGateway(RequestListener next) {
        return provider == null ? next : new TracedRequests(spans(provider, "gateway"), next);
    }

    /** Wraps a disk's listener to record the shard operations of traced requests. */
    public OperationListener ofDisk(DiskId disk, OperationListener next) {
        if (provider == null) {
            return next;
        }
        SpanRecorder spans = spans(provider, "disk");
        return (operation, failure, shardBytes, durationNs) -> {
            next.onCompleted(operation, failure, shardBytes, durationNs);
            spans.recordChild(
                    "shard " + operation.name().toLowerCase(Locale.ROOT),
                    durationNs,
                    Attributes.of(DISK, disk.value(), BYTES, shardBytes),
                    failure == null ? null : failure.name());
        };
    }

    /** Wraps a metadata listener to record the queries of traced requests. */
    public QueryListener ofMetadata(QueryListener next) {
        if (provider == null) {
            return next;
        }
        SpanRecorder spans = spans(provider, "metadata");
        return (query, outcome, durationNs) -> {
            next.onQueryCompleted(query, outcome, durationNs);
            spans.recordChild(
                    query.getSimpleName(),
                    durationNs,
                    Attributes.empty(),
                    outcome == QueryListener.Outcome.DONE ? null : outcome.name());
        };
    }

    /**
     * Wraps a repair listener so that each repair or move may start a trace, beginning when it was
     * scheduled.
     */
    public RepairListener ofRepair(RepairListener next) {
        return provider == null ? next : new TracedRepairs(spans(provider, "repair"), next);
    }

    @Override
    public void close() {
        if (provider != null) {
            provider.close(); // Flushes the queued spans, within the export timeout.
        }
    }

    private record TracedRequests(SpanRecorder spans, RequestListener next)
            implements RequestListener {
        @Override
        public void onStarted(String requestId) {
            next.onStarted(requestId);
            var _ = spans.begin("request", Instant.now());
        }

        @Override
        public void onCompleted(AccessRecord request) {
            next.onCompleted(request);
            Span span = spans.end();
            if (span == null) {
                return;
            }
            if (!request.operation().isEmpty()) {
                span.updateName(request.operation());
            }
            span.setAttribute("cyx.request", request.requestId())
                    .setAttribute("cyx.bucket", request.bucket())
                    .setAttribute("http.response.status_code", request.status());
            if (request.status() >= SERVER_ERROR) {
                span.setStatus(StatusCode.ERROR, request.errorCode());
            }
            span.end();
        }
    }

    private record TracedRepairs(SpanRecorder spans, RepairListener next)
            implements RepairListener {
        @Override
        public void onStarted(RepairScheduled command) {
            next.onStarted(command);
            Span span = spans.begin("repair", Instant.ofEpochMilli(command.atMs()));
            if (span != null) {
                span.setAttribute("cyx.chunk", command.shard().chunk().toString())
                        .setAttribute("cyx.reason", command.reason())
                        .addEvent("taken");
            }
        }

        @Override
        public void onShardResult(Task task, Result result, long sizeBytes) {
            next.onShardResult(task, result, sizeBytes);
        }

        @Override
        public void onFinished(long durationNs) {
            next.onFinished(durationNs);
            Span span = spans.end();
            if (span != null) {
                span.end();
            }
        }
    }
}
