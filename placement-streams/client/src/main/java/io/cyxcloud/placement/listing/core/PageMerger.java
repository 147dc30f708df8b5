package io.cyxcloud.placement.listing.core;

import io.cyxcloud.placement.listing.core.Listing.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Builds one page from several sorted lists. Each list first supplies only its expected share of
 * the page. A list that ends before the merged page does must then be continued. Not thread-safe.
 */
public final class PageMerger<T> {
    /**
     * Keys are distributed by hash, so only one list in a few hundred thousand exceeds the mean by
     * this many standard deviations.
     */
    private static final double DEVIATIONS = 4.5;

    private final List<Listing<T>> lists = new ArrayList<>();
    private final int itemsMax;
    private @Nullable Listing<T> merged;

    /**
     * Starts a merge.
     *
     * @param initialPages the first page of each list, fetched with a limit of {@link
     *     #initialFetchSize} items
     * @param itemsMax the maximum size of the merged page
     */
    public PageMerger(List<Listing<T>> initialPages, int itemsMax) {
        this.lists.addAll(initialPages);
        this.itemsMax = itemsMax;
    }

    /**
     * Returns the number of items to fetch from each list initially. It is at least 1 unless {@code
     * itemsMax} is 0.
     */
    public static int initialFetchSize(int itemsMax, int lists) {
        double mean = (double) itemsMax / lists;
        return Math.min(itemsMax, (int) Math.ceil(mean + DEVIATIONS * Math.sqrt(mean)));
    }

    /** Returns the indexes of the lists that must supply more items before the page is complete. */
    public List<Integer> listsToContinue() {
        if (itemsMax == 0) {
            return List.of();
        }
        List<Item<T>> page = page().items();
        return IntStream.range(0, lists.size())
                .filter(list ->
                        lists.get(list).truncated()
                                && (page.size() < itemsMax
                                        || endsBefore(lists.get(list), page.getLast())))
                .boxed()
                .toList();
    }

    /** Returns the key after which the given list continues. */
    public String continuationKey(int list) {
        return lists.get(list).continuationKey();
    }

    /** Appends the next page of the given list. */
    public void add(int list, Listing<T> next) {
        List<Item<T>> items = new ArrayList<>(lists.get(list).items());
        items.addAll(next.items());
        lists.set(list, new Listing<>(items, next.truncated(), next.scannedUpTo()));
        merged = null;
    }

    /** Returns the merged page. It is complete once {@link #listsToContinue} is empty. */
    public Listing<T> page() {
        if (merged == null) {
            merged = Listing.merge(lists, itemsMax);
        }
        return merged;
    }

    private static <T> boolean endsBefore(Listing<T> list, Item<T> item) {
        return list.scannedUpTo() == null
                ? list.items().getLast().compareTo(item) < 0
                : Listing.compareUtf8(list.scannedUpTo(), item.key()) < 0;
    }
}
