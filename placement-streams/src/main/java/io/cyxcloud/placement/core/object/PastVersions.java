package io.cyxcloud.placement.core.object;

import io.cyxcloud.events.state.ObjectRow;
import io.cyxcloud.events.value.VersionId;
import java.util.List;
import java.util.Set;

/**
 * The part of a key's history that a command needs.
 * @param rows formerly current rows, loaded for erasures. A version appears once for each time that it was changed or became current again. Holds at most {@link ErasureDecider#ROWS_MAX} + 1 rows
 * @param erased the versions to remove from the history
 * @param erasedMs the log time of the key's latest erasure in Unix ms, or 0 if there was none; loaded for restores
 */
public record PastVersions(List<ObjectRow> rows, Set<VersionId> erased, long erasedMs) {
    public static final PastVersions UNKNOWN = new PastVersions(List.of(), Set.of(), 0);

    public PastVersions {
        rows = List.copyOf(rows);
        erased = Set.copyOf(erased);
    }

    PastVersions without(Set<VersionId> gone, long atMs) {
        return new PastVersions(
                rows.stream().filter(row -> !gone.contains(row.id())).toList(), gone, atMs);
    }
}
