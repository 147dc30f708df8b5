package io.cyxcloud.placement.restore.core;

import io.cyxcloud.events.query.ListedObject;
import io.cyxcloud.events.query.ObjectPage;
import io.cyxcloud.placement.listing.core.Listing;
import java.util.Iterator;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Pages of two listings that start at the same key. */
public record PagePair(ObjectPage before, ObjectPage after) {
    /** Returns the last key that both cover, or null if both listings are complete. */
    public @Nullable String end() {
        return Stream.of(before, after)
                .filter(ObjectPage::truncated)
                .map(ObjectPage::nextStartAfter)
                .min(Listing::compareUtf8)
                .orElse(null);
    }

    /** Compares the keys up to the {@link #end}. */
    public ListingDiff diff(
            BiFunction<Iterator<ListedObject>, Iterator<ListedObject>, ListingDiff> compare) {
        return compare.apply(upTo(before, end()), upTo(after, end()));
    }

    private static Iterator<ListedObject> upTo(ObjectPage page, @Nullable String end) {
        return page.entries().stream()
                .filter(one -> end == null || Listing.compareUtf8(one.key(), end) <= 0)
                .iterator();
    }
}
