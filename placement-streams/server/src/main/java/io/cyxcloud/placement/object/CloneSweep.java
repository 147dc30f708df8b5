package io.cyxcloud.placement.object;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Clone;
import io.cyxcloud.events.value.CloneState;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.listing.core.Listing;
import io.cyxcloud.placement.object.CloneTables.Entry;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.object.core.PurgeDecider;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;

/**
 * Does the work for a clone that depends on the size of its source, in bounded steps that are
 * commands in the log.
 *
 * <p>A dropped clone releases the entries that it alone has read, and the objects that purges left
 * to it. A fork with lifecycle rules gets its own rows for all objects, because the rules apply to
 * rows.
 */
record CloneSweep(Rows rows, ObjectTables tables) {
    /** These limit a step to some tens of milliseconds, during which reads wait. */
    private static final int ROWS_MAX = 500;

    private static final int EVENTS_MAX = 400;

    boolean isNeeded(Clone clone) {
        byte[] cursor = rows.findBytes(cursorKey(clone)); // Empty once a fork has all its rows.
        return clone.state() == CloneState.DROPPED
                || ((cursor == null || cursor.length > 0)
                        && !clone.id().isSnapshot()
                        && !tables.lifecycle(clone.id()).equals(Lifecycle.NONE));
    }

    void step(Clone clone, CopyOnWrite sharing) {
        if (clone.state() == CloneState.DROPPED) {
            release(clone, sharing);
        } else if (isNeeded(clone)) {
            inherit(clone, sharing);
        }
    }

    /** Scans the source's entries, and then the clone's own marks, whose table sorts after them. */
    private void release(Clone clone, CopyOnWrite sharing) {
        var cursor = StoreKeys.cursor(Bytes.wrap(rows.findBytes(cursorKey(clone))));
        SortedMap<Bytes, byte[]> page = new TreeMap<>();
        for (Bytes table :
                List.of(
                        ObjectKeys.ofBucket('e', clone.source()),
                        ObjectKeys.ofBucket('w', clone.id()))) {
            rows.scan(
                    StoreKeys.resume(table, cursor),
                    StoreKeys.after(table),
                    (at, value) -> page.size() < ROWS_MAX && page.put(at, value) == null);
        }
        for (Map.Entry<Bytes, byte[]> row : page.entrySet()) {
            Bytes at = row.getKey();
            boolean hasPurged = false;
            if (at.get()[0] == 'w') {
                hasPurged =
                        purgeSpared(clone.id(), ObjectKeys.escapedKey(at, 0), sharing.effects());
                rows.drop(at);
            } else {
                Entry entry = Entry.of(at, row.getValue());
                if (entry.sequence() >= clone.sequence()) {
                    // Settling an earlier entry may have moved its charge to this one.
                    sharing.settle(Entry.of(at, Objects.requireNonNull(rows.findBytes(at))));
                }
            }
            // A command can record only one pending purge.
            if (hasPurged
                    || isFull(sharing)
                    || (page.size() == ROWS_MAX && at.equals(page.lastKey()))) {
                rows.putBytes(cursorKey(clone), at.get());
                return;
            }
        }
        tables.clones().remove(clone);
    }

    /**
     * Purges the object that a purge of the source left to a dropped fork. Only a fork that never
     * got its bucket still has one. Returns whether it did.
     */
    private boolean purgeSpared(BucketId fork, String key, CommandEffects effects) {
        VersionId id = tables.clones().spared(fork, key);
        if (id == null) {
            return false;
        }
        RequestOrigin origin = RequestOrigin.CLONES;
        var purge =
                new PurgeObject(
                        new CommandId(id.value()),
                        fork,
                        key,
                        null,
                        origin.principal(),
                        false,
                        origin,
                        List.of());
        ObjectState state = tables.load(purge);
        effects.apply(
                purge,
                state,
                PurgeDecider.purgeRetained(state, purge, Set.of(id), effects.at().logMs()));
        return true;
    }

    private void inherit(Clone fork, CopyOnWrite sharing) {
        byte[] cursor = rows.findBytes(cursorKey(fork));
        Listing<ObjectRow> page =
                new CloneScan(rows, ROWS_MAX)
                        .inherited(
                                new ListQuery(
                                        fork.id(),
                                        "",
                                        "",
                                        cursor == null
                                                ? ""
                                                : new String(cursor, StandardCharsets.UTF_8),
                                        EVENTS_MAX / 2));
        String next = page.truncated() ? page.continuationKey() : "";
        for (Listing.Item<ObjectRow> item : page.items()) {
            sharing.inherit(fork.id(), item.key());
            if (isFull(sharing)) {
                next = item.key();
                break;
            }
        }
        rows.putBytes(cursorKey(fork), next.getBytes(StandardCharsets.UTF_8));
    }

    private static boolean isFull(CopyOnWrite sharing) {
        return sharing.effects().events().size() + sharing.effects().streamEvents().size()
                >= EVENTS_MAX;
    }

    private static Bytes cursorKey(Clone clone) {
        return ObjectKeys.ofBucket('D', clone.id());
    }
}
