package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.row.RemovedRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The part of a key's history that a command needs.
 *
 * @param rows formerly current rows, loaded for purges. A version appears once for each time that
 *     it was changed or became current again. Holds at most {@link PurgeDecider#ROWS_MAX} + 1 rows
 * @param purged the versions to remove from the history
 * @param purgedMs the log time of the key's latest purge in Unix ms, or 0 if there was none; loaded
 *     for restores and imports
 * @param removed removed versions with inline or packed bodies: all of them, without inline bytes,
 *     for a purge, and the named one for a relocation
 * @param formerPacks the packs that the key's versions were relocated from, loaded for purges
 * @param discardedStreams released streams without a history row, loaded for purges
 */
public record KeyHistory(
        List<ObjectRow> rows,
        Set<VersionId> purged,
        long purgedMs,
        List<RemovedRow> removed,
        List<FormerPack> formerPacks,
        List<StreamHold> discardedStreams) {
    /** A pack that may still hold a copy of a version's bytes. */
    public record FormerPack(VersionId version, StreamId pack) {}

    public static final KeyHistory UNKNOWN = new KeyHistory(List.of(), Set.of(), 0);

    public KeyHistory {
        rows = List.copyOf(rows);
        purged = Set.copyOf(purged);
        removed = List.copyOf(removed);
        formerPacks = List.copyOf(formerPacks);
        discardedStreams = List.copyOf(discardedStreams);
    }

    /** Creates a history without removed or relocated versions. */
    public KeyHistory(List<ObjectRow> rows, Set<VersionId> purged, long purgedMs) {
        this(rows, purged, purgedMs, List.of(), List.of(), List.of());
    }

    /** Returns a removed version, or null if it is not loaded. */
    @Nullable RemovedRow findRemoved(VersionId version) {
        for (RemovedRow one : removed) {
            if (one.row().id().equals(version)) {
                return one;
            }
        }
        return null;
    }

    /** Returns this history with another body for a removed version. */
    KeyHistory withBody(VersionId version, ObjectBody body) {
        RemovedRow old = findRemoved(version);
        if (old == null) {
            throw new IllegalStateException("version " + version + " is not in the history");
        }
        List<RemovedRow> updated = new ArrayList<>(removed);
        updated.set(
                updated.indexOf(old), new RemovedRow(old.row().withBody(body), old.removedMs()));
        return new KeyHistory(rows, purged, purgedMs, updated, formerPacks, discardedStreams);
    }

    KeyHistory without(Set<VersionId> purgedIds, long atMs) {
        return new KeyHistory(
                rows.stream().filter(row -> !purgedIds.contains(row.id())).toList(),
                purgedIds,
                atMs,
                removed.stream().filter(one -> !purgedIds.contains(one.row().id())).toList(),
                formerPacks,
                discardedStreams);
    }
}
