package io.cyxcloud.runtime.trace;

import io.cyxcloud.events.trace.TraceContext;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Records one role's spans. The thread that handles a request begins and ends its root span. Each
 * operation done for the request is recorded as a child span when it completes. Thread-safe.
 */
final class SpanRecorder {
    /** The root span of the request that this thread is handling. */
    private static final ThreadLocal<@Nullable Span> CURRENT_ROOT = new ThreadLocal<>();

    private final Tracer tracer;

    SpanRecorder(Tracer tracer) {
        this.tracer = tracer;
    }

    /**
     * Begins a root span on this thread. Returns null if it is not sampled.
     *
     * @param startTime the span's start time
     */
    @Nullable Span begin(String name, Instant startTime) {
        Span span =
                tracer.spanBuilder(name)
                        .setNoParent()
                        .setSpanKind(SpanKind.SERVER)
                        .setStartTimestamp(startTime)
                        .startSpan();
        SpanContext context = span.getSpanContext();
        if (!context.isSampled()) {
            TraceContext.begin(null);
            return null;
        }
        CURRENT_ROOT.set(span);
        TraceContext.begin(new TraceContext(context.getTraceId(), context.getSpanId()));
        return span;
    }

    /**
     * Detaches and returns this thread's root span, which the caller must end. Returns null if it
     * was not sampled.
     */
    @Nullable Span end() {
        Span span = CURRENT_ROOT.get();
        if (span != null) {
            CURRENT_ROOT.remove();
            TraceContext.end();
        }
        return span;
    }

    /**
     * Records a completed operation as a child of this thread's request, if that request is traced.
     *
     * @param failure null on success
     */
    void recordChild(
            String name, long durationNs, Attributes attributes, @Nullable String failure) {
        TraceContext trace = TraceContext.current();
        if (trace == null) {
            return;
        }
        SpanContext request =
                SpanContext.createFromRemoteParent(
                        trace.traceId(),
                        trace.spanId(),
                        TraceFlags.getSampled(),
                        TraceState.getDefault());
        Instant now = Instant.now();
        Span span =
                tracer.spanBuilder(name)
                        .setParent(Context.root().with(Span.wrap(request)))
                        .setSpanKind(SpanKind.SERVER)
                        .setAllAttributes(attributes)
                        .setStartTimestamp(now.minusNanos(durationNs))
                        .startSpan();
        if (failure != null) {
            span.setStatus(StatusCode.ERROR, failure);
        }
        span.end(now);
    }
}
