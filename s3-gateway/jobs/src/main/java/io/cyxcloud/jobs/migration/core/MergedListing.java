package io.cyxcloud.jobs.migration.core;

import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.copy.core.ListingPage;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.listing.core.Listing;
import io.cyxcloud.placement.listing.core.Listing.Item;
import io.cyxcloud.placement.listing.core.ListingPages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists a bucket that reads through: the source's keys that are not claimed, and the local ones
 * that are. A key whose object at the source is older than its purge here counts as claimed.
 */
public record MergedListing(
        Function<ListQuery, ObjectPage> source,
        Function<ListQuery, ObjectPage> claims,
        Function<ListQuery, ObjectPage> purges,
        Function<ListQuery, ObjectPage> local) {
    /** A request for one key must not take a round trip for each deleted key that it skips. */
    private static final int FETCHED_MIN = 100;

    /** Returns a page, which is full unless it is the last. */
    public ObjectPage page(ListQuery query) {
        List<Item<ListedObject>> found = new ArrayList<>();
        String after = query.startAfter();
        while (after != null && found.size() <= query.keysMax()) {
            after =
                    merge(
                            query.page(
                                    after,
                                    Math.clamp(
                                            query.keysMax() + 1, FETCHED_MIN, ListQuery.KEYS_MAX)),
                            found,
                            query.keysMax() + 1);
        }
        return ListingPages.page(
                Listing.merge(List.of(new Listing<>(found, false)), query.keysMax()));
    }

    /**
     * Adds the items up to the end of the shortest page, and returns that end; null if there is
     * none.
     */
    private @Nullable String merge(ListQuery query, List<Item<ListedObject>> found, int countMax) {
        // A key is copied before it is claimed, so the local page must be the newer of the two.
        ObjectPage claimedPage = claims.apply(query);
        Map<String, Item<ListedObject>> claimed = byKey(claimedPage);
        ObjectPage remote = source.apply(query);
        NavigableMap<String, Item<ListedObject>> all = byKey(remote);
        ObjectPage purged = purges.apply(query);
        byKey(purged)
                .forEach((key, purge) -> {
                    if (isWithheld(all.get(key), purge)) {
                        claimed.putIfAbsent(key, purge);
                    }
                });
        ObjectPage own = claimed.isEmpty() ? ObjectPage.EMPTY : local.apply(query);
        String end =
                Stream.of(claimedPage, purged, own, remote)
                        .filter(ObjectPage::truncated)
                        .map(ObjectPage::nextStartAfter)
                        .min(Listing::compareUtf8)
                        .orElse(null);
        all.putAll(claimed);
        Map<String, Item<ListedObject>> written = byKey(own);
        for (Item<ListedObject> item : (end == null ? all : all.headMap(end, true)).values()) {
            if (found.size() == countMax) {
                break;
            }
            if (claimed.containsKey(item.key()) && item.entry() != null) {
                Optional.ofNullable(written.get(item.key())).ifPresent(found::add);
            } else if (!claimed.containsKey(item.key())
                    || !page(new ListQuery(query.bucket(), item.key(), "", "", 1))
                            .entries()
                            .isEmpty()) {
                found.add(item);
            }
        }
        return end;
    }

    /** Returns whether a purge withholds the source's object, or may empty its common prefix. */
    private static boolean isWithheld(
            @Nullable Item<ListedObject> remote, Item<ListedObject> purge) {
        if (remote == null) {
            return false;
        }
        ListedObject object = remote.entry();
        ListedObject latest = purge.entry();
        return object == null || latest == null || object.modifiedMs() <= latest.modifiedMs();
    }

    private static NavigableMap<String, Item<ListedObject>> byKey(ObjectPage page) {
        NavigableMap<String, Item<ListedObject>> items = new TreeMap<>(Listing::compareUtf8);
        ListingPages.listing(page).items().forEach(item -> items.put(item.key(), item));
        return items;
    }

    /** Returns a page of the source without the keys up to a position. */
    public static ListingPage after(String position, ListingPage page) {
        return new ListingPage(
                page.versions().stream()
                        .filter(one -> Listing.compareUtf8(one.key(), position) > 0)
                        .toList(),
                page.next(),
                page.prefixes());
    }

    /**
     * Converts a page of the source. Returns empty if it has nothing new and is not the last.
     *
     * @throws IllegalArgumentException if the keys are out of order
     */
    public static Optional<ObjectPage> ofSource(ListQuery query, ListingPage page) {
        String previous = query.startAfter();
        for (ListedKeyVersion one : page.versions()) {
            if (Listing.compareUtf8(one.key(), previous) <= 0) {
                throw new IllegalArgumentException(
                        "the source lists %s after %s".formatted(one.key(), previous));
            }
            previous = one.key();
        }
        // A store may repeat the common prefix at which the previous page ended.
        List<String> prefixes =
                page.prefixes().stream()
                        .filter(one -> Listing.compareUtf8(one, query.startAfter()) > 0)
                        .toList();
        String last =
                Stream.concat(Stream.of(previous), prefixes.stream())
                        .max(Listing::compareUtf8)
                        .orElseThrow();
        boolean truncated = !page.next().isEmpty();
        return truncated && last.equals(query.startAfter())
                ? Optional.empty()
                : Optional.of(
                        new ObjectPage(
                                page.versions().stream()
                                        .map(one ->
                                                new ListedObject(
                                                        one.key(),
                                                        one.sizeBytes(),
                                                        one.etag(),
                                                        one.modifiedMs(),
                                                        "STANDARD"))
                                        .toList(),
                                prefixes,
                                truncated,
                                last));
    }
}
