package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import org.jspecify.annotations.Nullable;

/**
 * A version that was deleted by its id: an object, a delete marker, or neither if a purge of the
 * key has removed it from the history since.
 *
 * @param row with its current body, including inline bytes
 * @param deletedMs log time, Unix ms
 * @param copyLease when a restore can share its pack entry
 */
public record DeletedVersion(
        @Nullable ObjectRow row, @Nullable MarkerRow marker, long deletedMs, CopyLease copyLease) {
    public @Nullable VersionRow version() {
        return row != null ? row : marker;
    }
}
