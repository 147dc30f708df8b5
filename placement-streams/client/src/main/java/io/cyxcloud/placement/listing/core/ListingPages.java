package io.cyxcloud.placement.listing.core;

import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ListedUpload;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.query.UploadPage;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.listing.core.Listing.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Converts between the pages of the query API and {@link Listing}. */
public final class ListingPages {
    private ListingPages() {}

    public static Listing<ListedObject> listing(ObjectPage page) {
        List<Item<ListedObject>> items = new ArrayList<>();
        page.entries().forEach(entry -> items.add(new Item<>(entry.key(), null, entry)));
        page.commonPrefixes().forEach(prefix -> items.add(new Item<>(prefix, null, null)));
        items.sort(Item::compareTo);
        boolean endsAtItem =
                !items.isEmpty() && items.getLast().key().equals(page.nextStartAfter());
        return new Listing<>(
                items,
                page.truncated(),
                page.truncated() && !endsAtItem ? page.nextStartAfter() : null);
    }

    public static Listing<ListedUpload> uploadListing(UploadPage page) {
        List<Item<ListedUpload>> items = new ArrayList<>();
        page.entries()
                .forEach(
                        entry -> items.add(new Item<>(entry.key(), entry.upload().value(), entry)));
        page.commonPrefixes().forEach(prefix -> items.add(new Item<>(prefix, null, null)));
        items.sort(Item::compareTo);
        return new Listing<>(items, page.truncated());
    }

    public static ObjectPage page(Listing<ListedObject> listing) {
        return new ObjectPage(
                entries(listing),
                prefixes(listing),
                listing.truncated(),
                listing.continuationKey());
    }

    public static UploadPage uploadPage(Listing<ListedUpload> listing) {
        boolean isEmpty = listing.items().isEmpty();
        Item<ListedUpload> last = isEmpty ? new Item<>("", null, null) : listing.items().getLast();
        return new UploadPage(
                entries(listing),
                prefixes(listing),
                listing.truncated(),
                last.key(),
                last.tieBreaker() == null ? null : new UploadId(last.tieBreaker()));
    }

    public static Listing<ListedVersion> versionListing(VersionPage page) {
        List<Item<ListedVersion>> items = new ArrayList<>();
        page.entries().forEach(entry -> items.add(item(entry)));
        page.commonPrefixes().forEach(prefix -> items.add(new Item<>(prefix, null, null)));
        items.sort(Item::compareTo);
        return new Listing<>(
                items,
                page.truncated(),
                page.truncated() && page.nextVersionMarker() == null ? page.nextKeyMarker() : null);
    }

    /** Returns the listing item for a version. Versions of one key sort newest first. */
    public static Item<ListedVersion> item(ListedVersion entry) {
        return new Item<>(entry.key(), new UUID(~entry.sequence(), 0), entry);
    }

    public static VersionPage versionPage(Listing<ListedVersion> listing) {
        boolean isEmpty = listing.items().isEmpty();
        Item<ListedVersion> last = isEmpty ? new Item<>("", null, null) : listing.items().getLast();
        ListedVersion entry = last.entry();
        return new VersionPage(
                entries(listing),
                prefixes(listing),
                listing.truncated(),
                listing.continuationKey(),
                entry == null || listing.scannedUpTo() != null ? null : entry.position());
    }

    private static <T> List<T> entries(Listing<T> listing) {
        List<T> entries = new ArrayList<>();
        for (Item<T> item : listing.items()) {
            T entry = item.entry();
            if (entry != null) {
                entries.add(entry);
            }
        }
        return entries;
    }

    private static <T> List<String> prefixes(Listing<T> listing) {
        return listing.items().stream()
                .filter(item -> item.entry() == null)
                .map(Item::key)
                .toList();
    }
}
