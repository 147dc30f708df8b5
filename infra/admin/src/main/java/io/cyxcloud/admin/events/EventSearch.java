package io.cyxcloud.admin.events;

import io.cyxcloud.admin.api.AdminException;
import java.util.Arrays;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Searches Kafka and the archive in windows of time, one window per call. Each boundary maps to one
 * offset per partition, so adjacent windows neither overlap nor leave a gap, even if timestamps are
 * out of order. The newest window also has the late events. Blocking; for one call.
 */
final class EventSearch {
    static final int PAGE_MAX = 200;

    /** A window has more offsets only if they share one millisecond. */
    static final int WINDOW_OFFSETS_MAX = 5_000;

    /** The part of the log that a search reads. */
    interface Source {
        /** Returns the sum, over all partitions, of the first offset at or after a time. */
        long offsetSum(long timeMs);

        /** Reads the matching events of a window. */
        void read(long fromMs, long toMs, Consumer<PublicEvent> sink);

        /** Reads the matching events that precede a time, but follow its offsets. */
        default void readLate(long toMs, Consumer<PublicEvent> sink) {}
    }

    private EventSearch() {}

    /**
     * The cursor is the window's first boundary in search order, optionally with its other boundary
     * and the events already returned.
     */
    static EventApi.EventPage page(
            Source source,
            long fromMs,
            @Nullable Long endMs,
            boolean oldestFirst,
            @Nullable String cursor) {
        long toMs = endMs == null ? System.currentTimeMillis() + 1 : endMs;
        if (fromMs < 0 || toMs < fromMs) {
            throw AdminException.invalid("the time range must start before it ends");
        }
        if (cursor != null && !cursor.matches("[0-9]{1,15}(-[0-9]{1,15}-[0-9]{1,6})?")) {
            throw AdminException.invalid("invalid cursor; use that of the previous page");
        }
        long[] parts =
                cursor == null
                        ? new long[] {oldestFirst ? fromMs : toMs}
                        : Arrays.stream(cursor.split("-")).mapToLong(Long::parseLong).toArray();
        long last = oldestFirst ? toMs : fromMs;
        long near = Math.clamp(parts[0], fromMs, toMs);
        long far =
                boundary(
                        source, near, parts.length > 1 ? Math.clamp(parts[1], fromMs, toMs) : last);
        long skipped = parts.length > 1 ? parts[2] : 0;
        TreeSet<PublicEvent> found =
                new TreeSet<>(
                        oldestFirst
                                ? PublicEvent.OLDEST_FIRST
                                : PublicEvent.OLDEST_FIRST.reversed());
        Consumer<PublicEvent> sink =
                event -> {
                    if (event.timestampMs() >= fromMs
                            && found.add(event)
                            && found.size() > skipped + PAGE_MAX + 1) {
                        found.removeLast();
                    }
                };
        source.read(Math.min(near, far), Math.max(near, far), sink);
        boolean isLast =
                far == last || (oldestFirst && source.offsetSum(far) == source.offsetSum(last));
        // An end that moves with each page would shift the events that the cursor skips.
        if (endMs != null && (oldestFirst ? isLast : near == toMs)) {
            source.readLate(toMs, sink);
        }
        String next =
                found.size() > skipped + PAGE_MAX
                        ? near + "-" + far + "-" + (skipped + PAGE_MAX)
                        : isLast ? null : Long.toString(far);
        return new EventApi.EventPage(
                found.stream().skip(skipped).limit(PAGE_MAX).map(PublicEvent::line).toList(), next);
    }

    /** Bisects towards {@code last} for a window that is neither too large nor nearly empty. */
    static long boundary(Source source, long near, long last) {
        long origin = source.offsetSum(near);
        if (Math.abs(source.offsetSum(last) - origin) <= WINDOW_OFFSETS_MAX) {
            return last;
        }
        long fits = near;
        long exceeds = last;
        while (Math.abs(exceeds - fits) > 1) {
            long middle = fits + (exceeds - fits) / 2;
            long count = Math.abs(source.offsetSum(middle) - origin);
            if (count > WINDOW_OFFSETS_MAX) {
                exceeds = middle;
            } else if (count >= WINDOW_OFFSETS_MAX / 4) {
                return middle;
            } else {
                fits = middle;
            }
        }
        return fits == near ? exceeds : fits;
    }
}
