package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.state.ObjectRow;
import io.cyxcloud.events.value.VersionId;
import java.util.List;
import java.util.Set;

/**
 * The part of a key's history that a command needs.
 *
 * @param rows formerly current rows, loaded for erasures. A version appears once for each time that
 *     it was changed or became current again. Holds at most {@link ErasureDecider#ROWS_MAX} + 1
 *     rows
 * @param erased the versions to remove from the history
 * @param erasedMs the log time of the key's latest erasure in Unix ms, or 0 if there was none;
 *     loaded for restores
 */
public record KeyHistory(List<ObjectRow> rows, Set<VersionId> erased, long erasedMs) {
    public static final KeyHistory UNKNOWN = new KeyHistory(List.of(), Set.of(), 0);

    public KeyHistory {
        rows = List.copyOf(rows);
        erased = Set.copyOf(erased);
    }

    KeyHistory without(Set<VersionId> erasedIds, long atMs) {
        return new KeyHistory(
                rows.stream().filter(row -> !erasedIds.contains(row.id())).toList(),
                erasedIds,
                atMs);
    }
}
