package io.cyxcloud.placement.lifecycle.core;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.value.EventHold;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Computes the time before which no lifecycle rule acts on any version of a key, in Unix ms. */
public final class KeySchedule {
    /** Bounds the work of a write. A key with more noncurrent versions is always due. */
    private static final int NONCURRENT_MAX = 32;

    private KeySchedule() {}

    /**
     * Returns the key's due time, {@link Expirations#NEVER}, or 0 if each scan must check it.
     *
     * @param newest returns up to a number of noncurrent versions and delete markers, newest first
     */
    public static long dueMs(
            Lifecycle lifecycle,
            String key,
            @Nullable ObjectRow current,
            IntFunction<List<VersionRow>> newest) {
        if (lifecycle.rules().isEmpty()) {
            return Expirations.NEVER;
        }
        List<VersionRow> versions = new ArrayList<>();
        if (LifecyclePrefixes.coversNoncurrent(lifecycle, key)) {
            versions.addAll(newest.apply(NONCURRENT_MAX + 1));
        } else if (current == null) {
            versions.addAll(newest.apply(2));
        }
        if (versions.size() > NONCURRENT_MAX) {
            return 0;
        }
        LongStream.Builder times = LongStream.builder();
        if (current != null) {
            versions.addFirst(current);
            times.add(Expirations.dueMs(lifecycle, key, current.version()));
            Transitions.schedule(lifecycle, key, current.version())
                    .forEach(one -> times.add(one.dueMs()));
        } else if (versions.size() == 1 && versions.getFirst() instanceof MarkerRow marker) {
            times.add(Expirations.dueMs(lifecycle, key, marker));
        }
        for (int i = 1; i < versions.size(); i++) {
            long sinceMs = versions.get(i - 1).modifiedMs();
            long expiryMs = Expirations.dueMs(lifecycle, key, versions.get(i), sinceMs, i - 1);
            if (versions.get(i) instanceof ObjectRow row) {
                expiryMs = Math.max(expiryMs, unlockedMs(row.version().attributes()));
                Transitions.schedule(lifecycle, key, row.version(), sinceMs, i - 1)
                        .forEach(one -> times.add(one.dueMs()));
            }
            times.add(expiryMs);
        }
        return Math.max(1, times.build().reduce(Expirations.NEVER, Math::min));
    }

    /** A hold ends only with a write to the key. */
    private static long unlockedMs(ObjectAttributes attributes) {
        Retention retention = attributes.retention();
        if (attributes.legalHold()
                || (retention != null && retention.eventHold() == EventHold.ON)) {
            return Expirations.NEVER;
        }
        return retention == null ? 0 : retention.untilMs();
    }
}
