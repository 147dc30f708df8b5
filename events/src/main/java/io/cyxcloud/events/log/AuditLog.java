package io.cyxcloud.events.log;

import io.cyxcloud.events.audit.AuditEvent;
import io.cyxcloud.events.audit.AuditEvent.ChangeDenied;
import io.cyxcloud.events.audit.AuditEvent.ChangeFinished;
import io.cyxcloud.events.audit.AuditEvent.ChangeStarted;
import io.cyxcloud.events.audit.AuditedCall;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Appends to {@code cyx.audit}. Blocking and thread-safe. */
public final class AuditLog {
    static final int TEXT_CHARS_MAX = 64 << 10;

    /** Limits per minute. Any user can cause denials, so they must not be able to fill the log. */
    static final int DENIALS_PER_CALLER_MAX = 20;

    static final int DENIALS_MAX = 200;

    private static final long WINDOW_MS = 60_000;
    private static final byte[] KEY = RecordKeys.ofText("audit");
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    private final Function<AuditEvent, CompletableFuture<?>> appender;
    private final LongSupplier nowMs;

    // Guarded by this.
    private final Map<String, Integer> denialsByCaller = new HashMap<>();
    private int denials;
    private long window;
    private long suppressed;

    /**
     * Creates a log.
     *
     * @param appender returns a future that completes, or fails, within a bounded time
     */
    public AuditLog(Function<AuditEvent, CompletableFuture<?>> appender, LongSupplier nowMs) {
        this.appender = appender;
        this.nowMs = nowMs;
    }

    /** Returns the audit log of a cluster. The limits of {@code log} bound every wait. */
    public static AuditLog of(EventLog log) {
        return new AuditLog(
                event -> log.append(Topics.AUDIT, 0, KEY, event), System::currentTimeMillis);
    }

    /**
     * Records a change before it is made, and waits for the acknowledgement.
     *
     * @param request JSON without secrets
     * @throws LogUnavailableException if the record may be missing
     */
    public ChangeStarted started(AuditedCall call, String request) {
        ChangeStarted started = new ChangeStarted(call, bounded(request));
        append(started);
        return started;
    }

    /** Records an outcome. The change cannot be undone, so a failure is only logged. */
    public void finished(ChangeStarted started, int status, String error) {
        AuditedCall call = started.call();
        try {
            append(new ChangeFinished(call, started.request(), status, bounded(error)));
        } catch (LogUnavailableException e) {
            LOG.warn(
                    "the audit log lacks the outcome (status {}) of {}, request {}: {}",
                    status,
                    call.operation(),
                    call.requestId(),
                    e.getMessage());
        }
    }

    /**
     * Records a denial, or counts it if the rate limit is reached. Does not wait for the
     * acknowledgement.
     */
    public void denied(AuditedCall call) {
        admit(call)
                .ifPresent(event -> {
                    var _ =
                            appender.apply(event)
                                    .whenComplete((_, failure) -> {
                                        if (failure != null) {
                                            suppress(1 + event.suppressed());
                                        }
                                    });
                });
    }

    private synchronized Optional<ChangeDenied> admit(AuditedCall call) {
        long current = nowMs.getAsLong() / WINDOW_MS;
        if (current != window) {
            window = current;
            denials = 0;
            denialsByCaller.clear();
        }
        if (denials >= DENIALS_MAX
                || denialsByCaller.getOrDefault(call.arn(), 0) >= DENIALS_PER_CALLER_MAX) {
            suppressed++;
            return Optional.empty();
        }
        denials++;
        denialsByCaller.merge(call.arn(), 1, Integer::sum);
        ChangeDenied event = new ChangeDenied(call, suppressed);
        suppressed = 0;
        return Optional.of(event);
    }

    private synchronized void suppress(long count) {
        suppressed += count;
    }

    private void append(AuditEvent event) {
        try {
            var _ = appender.apply(event).join();
        } catch (CompletionException e) {
            throw new LogUnavailableException(
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()), e);
        }
    }

    private static String bounded(String text) {
        return text.length() <= TEXT_CHARS_MAX
                ? text
                : "%s... (%d more characters)"
                        .formatted(
                                text.substring(0, TEXT_CHARS_MAX), text.length() - TEXT_CHARS_MAX);
    }
}
