package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.lifecycle.core.Expirations;
import io.cyxcloud.placement.lifecycle.core.Transitions;
import java.util.List;

/** Determines the transitions that are due for a version, for both the scan and the decider. */
public final class DueTransitions {
    private DueTransitions() {}

    /**
     * Returns the storage classes that a version is due to move to, the coldest last. A permanent
     * deletion that is also due takes precedence, unless Object Lock prevents it. The text of an
     * annotation is never due.
     *
     * @param state includes the versions directly newer than {@code row}
     * @param nowMs log time, Unix ms
     */
    public static List<String> of(ObjectState state, String key, ObjectRow row, long nowMs) {
        if (row.isAnnotation()) {
            return List.of();
        }
        Lifecycle lifecycle = state.lifecycle();
        List<VersionRow> newer =
                state.versions().stream()
                        .filter(other -> other.sequence() > row.sequence())
                        .toList();
        if (newer.isEmpty()) {
            return Transitions.ofCurrent(lifecycle, state.rules(), key, row, nowMs);
        }
        long sinceMs = newer.getLast().modifiedMs();
        int newerCount = newer.size() - 1; // Excludes the current version.
        return Expirations.isDue(lifecycle, key, row, sinceMs, newerCount, nowMs)
                        && WritePreconditions.checkObjectLock(row, nowMs, false).isEmpty()
                ? List.of()
                : Transitions.ofNoncurrent(
                        lifecycle, key, row.version(), sinceMs, newerCount, nowMs);
    }
}
