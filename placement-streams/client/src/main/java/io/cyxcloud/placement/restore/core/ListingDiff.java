package io.cyxcloud.placement.restore.core;

import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.listing.core.Listing;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A page of the differences between two listings of a bucket.
 *
 * @param changes in key order
 * @param scannedCount the number of compared keys, changed or not
 * @param next the key after which the comparison continues; null at the end
 */
public record ListingDiff(List<KeyChange> changes, int scannedCount, @Nullable String next) {
    /**
     * Compares two pages that start at the same key, up to the earlier of their ends.
     *
     * @param changesMax at least 1
     */
    public static ListingDiff of(ObjectPage before, ObjectPage after, int changesMax) {
        String end =
                Stream.of(before, after)
                        .filter(ObjectPage::truncated)
                        .map(ObjectPage::nextStartAfter)
                        .min(Listing::compareUtf8)
                        .orElse(null);
        NavigableMap<String, KeyChange> pairs = new TreeMap<>(Listing::compareUtf8);
        before.entries().forEach(one -> pairs.put(one.key(), new KeyChange(one.key(), one, null)));
        for (ListedObject one : after.entries()) {
            pairs.compute(
                    one.key(),
                    (key, old) -> new KeyChange(key, old == null ? null : old.before(), one));
        }
        List<KeyChange> changes = new ArrayList<>();
        int scannedCount = 0;
        for (KeyChange pair : (end == null ? pairs : pairs.headMap(end, true)).values()) {
            scannedCount++;
            if (!Objects.equals(pair.before(), pair.after())) {
                changes.add(pair);
            }
            if (changes.size() == changesMax) {
                return new ListingDiff(changes, scannedCount, pair.key());
            }
        }
        return new ListingDiff(changes, scannedCount, end);
    }
}
