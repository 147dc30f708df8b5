package io.cyxcloud.shardstore.kafka;

import io.cyxcloud.shardstore.engine.api.DurableChange;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Tracks changes that the event log has not yet acknowledged, in commit order. Acknowledgements may
 * arrive in any order. The watermark passes a change only after it and all earlier changes are
 * published. Thread-safe.
 */
final class UnpublishedChanges {
    /** One in-flight event. */
    static final class Entry {
        final DurableChange change;
        private boolean published;

        private Entry(DurableChange change) {
            this.change = change;
        }
    }

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private Optional<LogPoint> watermark = Optional.empty();

    /** Adds a change. Must be called in commit order. */
    synchronized Entry add(DurableChange change) {
        Entry entry = new Entry(change);
        entries.add(entry);
        return entry;
    }

    synchronized void markPublished(Entry entry) {
        entry.published = true;
        Entry head = entries.peek();
        while (head != null && head.published) {
            watermark = Optional.of(entries.remove().change.end());
            head = entries.peek();
        }
    }

    synchronized int count() {
        return entries.size();
    }

    /** Returns the position before which all changes are published, or empty if none is yet. */
    synchronized Optional<LogPoint> watermark() {
        return watermark;
    }
}
