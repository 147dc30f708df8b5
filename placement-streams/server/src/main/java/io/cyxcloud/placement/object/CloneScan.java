package io.cyxcloud.placement.object;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.listing.core.Listing;
import io.cyxcloud.placement.listing.core.Listing.Item;
import io.cyxcloud.placement.listing.core.ListingPages;
import io.cyxcloud.placement.object.CloneTables.Entry;
import io.cyxcloud.placement.object.ObjectScan.RowVerdict;
import io.cyxcloud.placement.object.core.SharedObjects;
import io.cyxcloud.placement.row.CloneBaseRow;
import io.cyxcloud.placement.store.Rows;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Lists the objects that a clone reads from its ancestors. A write moves a key between their
 * tables, so call it within an atomic read. A page may be truncated before it is full.
 */
final class CloneScan {
    /** The fold may wait for a scan. Each row costs a seek for each ancestor. */
    static final int ROWS_MAX = 2_000;

    private final CloneTables clones;
    private final StoredSizes sizes;
    private final ObjectScan scan;
    private final int rowsMax;

    CloneScan(Rows rows, int rowsMax) {
        this.clones = new CloneTables(rows);
        this.sizes = new StoredSizes(rows);
        this.scan = new ObjectScan(rows, rowsMax);
        this.rowsMax = rowsMax;
    }

    /** Adds the inherited objects to a clone's own. */
    Listing<ListedObject> objects(ListQuery query, Listing<ListedObject> own) {
        return Listing.mergePartiallyScanned(
                List.of(own, map(inherited(query), ObjectScan::listed)), query.keysMax());
    }

    /** An inherited key has one version, so a page never ends within it. */
    Listing<ListedVersion> versions(VersionsQuery query) {
        Listing<ObjectRow> inherited =
                inherited(
                        new ListQuery(
                                query.bucket(),
                                query.prefix(),
                                query.delimiter(),
                                query.keyMarker(),
                                query.entriesMax()));
        return Listing.mergePartiallyScanned(
                List.of(
                        scan.versions(query),
                        map(
                                inherited,
                                (key, row) ->
                                        ListingPages.item(VersionScan.listed(key, row, true)))),
                query.entriesMax());
    }

    Listing<ObjectRow> inherited(ListQuery query) {
        return inherited(query, _ -> true);
    }

    private Listing<ObjectRow> inherited(ListQuery query, Predicate<String> isWanted) {
        BucketId clone = query.bucket();
        CloneBaseRow base = clones.base(clone);
        if (base == null || sizes.isKnownEmpty(clone)) {
            return new Listing<>(List.of(), false);
        }
        var inSource =
                new ListQuery(
                        base.source(),
                        query.prefix(),
                        query.delimiter(),
                        query.startAfter(),
                        query.keysMax());
        Predicate<String> isInherited = isWanted.and(key -> !clones.isOverridden(clone, key));
        Predicate<String> isUnchanged =
                isInherited.and(key -> clones.entryAt(base.source(), key, base.sequence()) == null);
        Listing<ObjectRow> current =
                scan.current(
                        inSource,
                        (at, _) -> new RowVerdict(isUnchanged.test(ObjectKeys.objectKey(at)), null),
                        rowsMax,
                        (key, row) -> new Item<>(key, null, VersionTables.OBJECT.decode(row)));
        return map(
                Listing.mergePartiallyScanned(
                        List.of(
                                current,
                                retained(inSource, base.sequence(), isInherited),
                                inherited(inSource, isUnchanged)),
                        query.keysMax()),
                (key, row) -> new Item<>(key, null, SharedObjects.inClone(row, clone, base)));
    }

    private Listing<ObjectRow> retained(
            ListQuery query, long sequence, Predicate<String> isWanted) {
        BucketId source = query.bucket();
        return scan.escaped(
                'e',
                Long.BYTES,
                query,
                (at, value) -> {
                    Entry entry = Entry.of(at, value);
                    return entry.sequence() < sequence
                            ? new RowVerdict(
                                    false, ObjectKeys.retained(source, entry.key(), sequence))
                            : new RowVerdict(
                                    entry.object() != null && isWanted.test(entry.key()),
                                    ObjectKeys.retained(source, entry.key(), Long.MAX_VALUE));
                },
                (key, _) -> {
                    Entry entry = Objects.requireNonNull(clones.entryAt(source, key, sequence));
                    return new Item<>(
                            key,
                            null,
                            BodyTables.withoutBytes(
                                    Objects.requireNonNull(clones.retained(entry)).row()));
                });
    }

    private static <T> Listing<T> map(
            Listing<ObjectRow> listing, BiFunction<String, ObjectRow, Item<T>> itemOf) {
        return new Listing<>(
                listing.items().stream()
                        .map(item ->
                                item.entry() == null
                                        ? new Item<T>(item.key(), null, null)
                                        : itemOf.apply(item.key(), item.entry()))
                        .toList(),
                listing.truncated(),
                listing.scannedUpTo());
    }
}
