package io.cyxcloud.billing.usage.core;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The periods during which a bucket or disk was present. It counts as present before the first
 * change. Not thread-safe.
 */
final class Presence {
    private final NavigableMap<Long, Boolean> changes = new TreeMap<>();

    /** Sets the state from the given time until the next change. */
    void set(long atMs, boolean isPresent) {
        changes.put(atMs, isPresent);
    }

    /** Returns the time present within an interval. */
    long presentMs(long fromMs, long toMs) {
        long present = 0;
        long sinceMs = fromMs;
        boolean isPresent = isPresentAt(fromMs);
        for (Map.Entry<Long, Boolean> change :
                changes.subMap(fromMs, false, Math.max(fromMs, toMs), false).entrySet()) {
            present += isPresent ? change.getKey() - sinceMs : 0;
            sinceMs = change.getKey();
            isPresent = change.getValue();
        }
        return isPresent ? present + Math.max(0, toMs - sinceMs) : present;
    }

    private boolean isPresentAt(long atMs) {
        Map.Entry<Long, Boolean> last = changes.floorEntry(atMs);
        return last == null || last.getValue();
    }
}
