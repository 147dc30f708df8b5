package io.cyxcloud.placement.restore;

import io.cyxcloud.placement.restore.core.KeyChange;
import io.cyxcloud.placement.restore.core.ListingDiff;
import java.util.List;

/** Finds changes of a bucket page by page, and undoes them. Blocking and thread-safe. */
public interface Restore {
    /** Returns a page of the changes, for the keys that have a prefix and follow a key. */
    ListingDiff changes(String prefix, String after, int changesMax);

    /**
     * Undoes changes, and returns the results in order. A key that needs nothing has none.
     *
     * @param dryRun whether to only report the changes
     */
    List<RestoreStep> undo(List<KeyChange> changes, PointInTimeRestore.Guard guard, boolean dryRun);
}
