package io.cyxcloud.server.admin.history;

import io.cyxcloud.events.query.ListedObject;
import io.cyxcloud.events.query.ObjectPage;
import io.cyxcloud.placement.restore.core.KeyChange;
import io.cyxcloud.placement.restore.core.ListingDiff;
import io.cyxcloud.placement.restore.core.PagePair;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;

/** Compares the listings of two times, one page of each per call. */
public final class HistoryDiff {
    private HistoryDiff() {}

    static HistoryApi.Diff of(ObjectPage before, ObjectPage after, long fromMs) {
        return of(before, after, (past, present) -> new ListingDiff(past, present, fromMs));
    }

    /** Compares the keys up to the earlier end of the two pages, which start at the same key. */
    public static HistoryApi.Diff of(
            ObjectPage before,
            ObjectPage after,
            BiFunction<Iterator<ListedObject>, Iterator<ListedObject>, ListingDiff> compare) {
        PagePair pages = new PagePair(before, after);
        List<HistoryApi.Change> changes = new ArrayList<>();
        pages.diff(compare)
                .forEachRemaining(change ->
                        changes.add(
                                switch (change) {
                                    case KeyChange.Added(ListedObject now) ->
                                            new HistoryApi.Change(now.key(), null, state(now));
                                    case KeyChange.Deleted(ListedObject then) ->
                                            new HistoryApi.Change(then.key(), state(then), null);
                                    case KeyChange.Overwritten(
                                                    ListedObject then,
                                                    ListedObject now) ->
                                            new HistoryApi.Change(
                                                    now.key(), state(then), state(now));
                                }));
        return new HistoryApi.Diff(changes, pages.end());
    }

    private static HistoryApi.State state(ListedObject one) {
        return new HistoryApi.State(one.sizeBytes(), one.etag());
    }
}
