package io.cyxcloud.events.trace;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The trace of the request that a thread is working on. Most requests are not traced. The context
 * propagates between processes as a W3C {@code traceparent}.
 *
 * @param traceId 32 hex digits
 * @param spanId id of the span for the entire request, 16 hex digits
 */
public record TraceContext(String traceId, String spanId) {
    /** Length of {@link #text}. */
    public static final int TEXT_CHARS = 55;

    private static final Pattern TEXT = Pattern.compile("00-([0-9a-f]{32})-([0-9a-f]{16})-01");

    /**
     * Shared with child threads. The reference is cleared when the request ends, because event
     * loops that were started during the request outlive it.
     */
    private static final InheritableThreadLocal<@Nullable AtomicReference<@Nullable TraceContext>>
            CURRENT = new InheritableThreadLocal<>();

    /** Avoids allocating thread-local entries in a process that never traces. */
    private static volatile boolean tracingUsed;

    /** Returns the current thread's context, or null if its request is not traced. */
    public static @Nullable TraceContext current() {
        AtomicReference<@Nullable TraceContext> shared = shared();
        return shared == null ? null : shared.get();
    }

    private static @Nullable AtomicReference<@Nullable TraceContext> shared() {
        return tracingUsed ? CURRENT.get() : null;
    }

    /**
     * Sets the context of this thread and of the threads that it starts, until {@link #end}. Null
     * means that the request is not traced.
     */
    public static void begin(@Nullable TraceContext context) {
        if (context == null) {
            CURRENT.remove();
        } else {
            tracingUsed = true;
            CURRENT.set(new AtomicReference<>(context));
        }
    }

    /** Ends the current context, if any, for all threads that share it. */
    public static void end() {
        AtomicReference<@Nullable TraceContext> shared = shared();
        if (shared != null) {
            shared.set(null);
            CURRENT.remove();
        }
    }

    /** Runs {@code work} in the given context, then restores the thread's previous context. */
    public static <T extends @Nullable Object> T within(
            @Nullable TraceContext context, Supplier<T> work) {
        AtomicReference<@Nullable TraceContext> before = shared();
        if (before == null && context == null) {
            return work.get();
        }
        begin(context);
        try {
            return work.get();
        } finally {
            CURRENT.set(before);
        }
    }

    /** Runs {@code work} in the given context, then restores the thread's previous context. */
    public static void within(@Nullable TraceContext context, Runnable work) {
        var _ =
                TraceContext.<@Nullable Void>within(
                        context,
                        () -> {
                            work.run();
                            return null;
                        });
    }

    /** Returns the {@code traceparent} value. */
    public String text() {
        return "00-" + traceId + "-" + spanId + "-01";
    }

    /** Parses the format of {@link #text}. Returns null for any other input. */
    public static @Nullable TraceContext parse(@Nullable String text) {
        Matcher matcher = TEXT.matcher(text == null ? "" : text);
        return matcher.matches() ? new TraceContext(matcher.group(1), matcher.group(2)) : null;
    }
}
