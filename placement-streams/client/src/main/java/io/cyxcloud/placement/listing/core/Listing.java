package io.cyxcloud.placement.listing.core;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One page of a sorted list of entries and common prefixes.
 *
 * @param truncated whether the list continues after this page
 * @param scannedUpTo the last key scanned if the scan stopped past the last item, which happens
 *     when it ends before finding another item; otherwise null
 */
public record Listing<T>(List<Item<T>> items, boolean truncated, @Nullable String scannedUpTo) {
    /** Creates a listing that was scanned up to its last item or to the end of the list. */
    public Listing(List<Item<T>> items, boolean truncated) {
        this(items, truncated, null);
    }

    /**
     * An entry, or a common prefix if {@code entry} is null.
     *
     * @param tieBreaker orders entries with the same key; null if keys are unique
     */
    public record Item<T>(String key, @Nullable UUID tieBreaker, @Nullable T entry) {
        int compareTo(Item<?> other) {
            int byKey = compareUtf8(key, other.key);
            if (byKey != 0 || tieBreaker == null || other.tieBreaker == null) {
                return byKey;
            }
            int byHigh =
                    Long.compareUnsigned(
                            tieBreaker.getMostSignificantBits(),
                            other.tieBreaker.getMostSignificantBits());
            return byHigh != 0
                    ? byHigh
                    : Long.compareUnsigned(
                            tieBreaker.getLeastSignificantBits(),
                            other.tieBreaker.getLeastSignificantBits());
        }
    }

    public Listing {
        items = List.copyOf(items);
    }

    /**
     * Returns the key after which the list continues, or the empty string if no key was scanned.
     */
    public String continuationKey() {
        return scannedUpTo != null ? scannedUpTo : items.isEmpty() ? "" : items.getLast().key();
    }

    /** Compares keys in S3 order: by unsigned UTF-8 bytes, which equals code point order. */
    public static int compareUtf8(String left, String right) {
        int commonLength = Math.min(left.length(), right.length());
        for (int i = 0; i < commonLength; i++) {
            char l = left.charAt(i);
            char r = right.charAt(i);
            if (l != r) {
                return Boolean.compare(Character.isSurrogate(l), Character.isSurrogate(r)) == 0
                        ? Character.compare(l, r)
                        : Character.isSurrogate(l) ? 1 : -1;
            }
        }
        return Integer.compare(left.length(), right.length());
    }

    /**
     * Returns the first {@code itemsMax} items of the merged lists, without duplicates. Every
     * truncated list must have been fetched with at least that limit, or must extend as far as the
     * result.
     */
    public static <T> Listing<T> merge(List<Listing<T>> lists, int itemsMax) {
        PriorityQueue<Cursor<T>> heads =
                new PriorityQueue<>(Comparator.comparing(c -> c, Cursor::compareHeads));
        boolean truncated = false;
        for (Listing<T> list : lists) {
            truncated |= list.truncated();
            if (!list.items().isEmpty()) {
                heads.add(new Cursor<>(list.items(), 0));
            }
        }
        List<Item<T>> merged = new ArrayList<>();
        while (!heads.isEmpty()) {
            Cursor<T> head = heads.remove();
            Item<T> item = head.item();
            if (head.at() + 1 < head.items().size()) {
                heads.add(new Cursor<>(head.items(), head.at() + 1));
            }
            if (!merged.isEmpty() && item.compareTo(merged.getLast()) == 0) {
                continue;
            }
            if (merged.size() == itemsMax) {
                return new Listing<>(merged, itemsMax > 0);
            }
            merged.add(item);
        }
        return new Listing<>(merged, truncated && itemsMax > 0);
    }

    /**
     * Merges like {@link #merge}, but accepts lists whose scans stopped early. The result ends at
     * the lowest key at which a scan stopped.
     */
    public static <T> Listing<T> mergePartiallyScanned(List<Listing<T>> lists, int itemsMax) {
        String scanLimit = null;
        for (Listing<T> list : lists) {
            if (list.scannedUpTo() != null
                    && (scanLimit == null || compareUtf8(list.scannedUpTo(), scanLimit) < 0)) {
                scanLimit = list.scannedUpTo();
            }
        }
        Listing<T> all = merge(lists, itemsMax);
        String end = scanLimit;
        if (end == null
                || (all.items().size() == itemsMax
                        && compareUtf8(all.continuationKey(), end) <= 0)) {
            return all;
        }
        return new Listing<>(
                all.items().stream().filter(item -> compareUtf8(item.key(), end) <= 0).toList(),
                true,
                end);
    }

    private record Cursor<T>(List<Item<T>> items, int at) {
        Item<T> item() {
            return items.get(at);
        }

        int compareHeads(Cursor<T> other) {
            return item().compareTo(other.item());
        }
    }
}
