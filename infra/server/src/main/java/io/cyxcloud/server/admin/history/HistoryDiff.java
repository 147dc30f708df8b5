package io.cyxcloud.server.admin.history;

import io.cyxcloud.events.query.ListedObject;
import io.cyxcloud.events.query.ObjectPage;
import io.cyxcloud.placement.listing.core.Listing;
import io.cyxcloud.placement.restore.core.KeyChange;
import io.cyxcloud.placement.restore.core.ListingDiff;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the listings of two times, one page of each per call. */
final class HistoryDiff {
    private HistoryDiff() {}

    /** Compares the keys up to the earlier end of the two pages, which start at the same key. */
    static HistoryApi.Diff of(ObjectPage before, ObjectPage after, long fromMs) {
        String end =
                Stream.of(before, after)
                        .filter(ObjectPage::truncated)
                        .map(ObjectPage::nextStartAfter)
                        .min(Listing::compareUtf8)
                        .orElse(null);
        List<HistoryApi.Change> changes = new ArrayList<>();
        new ListingDiff(upTo(before, end), upTo(after, end), fromMs)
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
        return new HistoryApi.Diff(changes, end);
    }

    private static Iterator<ListedObject> upTo(ObjectPage page, @Nullable String end) {
        return page.entries().stream()
                .filter(one -> end == null || Listing.compareUtf8(one.key(), end) <= 0)
                .iterator();
    }

    private static HistoryApi.State state(ListedObject one) {
        return new HistoryApi.State(one.sizeBytes(), one.etag());
    }
}
