package io.cyxcloud.placement.streams;

import io.cyxcloud.events.object.AccessList;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.query.ListQuery;
import io.cyxcloud.events.query.ListedObject;
import io.cyxcloud.events.query.ListedUpload;
import io.cyxcloud.events.query.ListedVersion;
import io.cyxcloud.events.query.UploadsQuery;
import io.cyxcloud.events.query.VersionsQuery;
import io.cyxcloud.events.state.ObjectRow;
import io.cyxcloud.events.state.UploadRow;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.core.listing.Listing;
import io.cyxcloud.placement.core.listing.Listing.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Scans one partition for a page of a listing. Keys under a common prefix are skipped with a seek, so the cost depends on the size of the result rather than on the number of those keys.
 */
final class ObjectScan {
    /**
 * A filter's verdict on a row.
 * @param shown whether the row belongs in the listing
 * @param seek the key at which to continue, or null for the next row
 */
    private record Seen(boolean shown, @Nullable Bytes seek) {
        static final Seen SHOWN = new Seen(true, null);
        static final Seen PASSED = new Seen(false, null);
    }

    private interface Sight {
        Seen of(Bytes rowKey, byte[] row);
    }

    /**
 * The maximum number of rows that an as-of listing examines in each of its two tables before it returns a partial page. If most rows were written after the as-of time, few match. The limit keeps such a scan from blocking the partition's close or outliving its caller.
 */
    static final int ROWS_AS_OF_MAX = 20_000;

    private static final Sight EVERYTHING = (_, _) -> Seen.SHOWN;

    private final Rows rows;
    private final int rowsAsOfMax;
    private final VersionScan versions;

    ObjectScan(Rows rows) {
        this(rows, ROWS_AS_OF_MAX);
    }

    /**
 * Creates a scan with a custom value for {@link #ROWS_AS_OF_MAX}, which must be at least 1.
 */
    ObjectScan(Rows rows, int rowsAsOfMax) {
        this.rows = rows;
        this.rowsAsOfMax = rowsAsOfMax;
        this.versions = new VersionScan(rows);
    }

    Listing<ListedObject> objects(ListQuery query) {
        return current(query, EVERYTHING, Integer.MAX_VALUE);
    }

    /**
 * Returns the result that {@link #objects} had at a log time in Unix ms. It merges rows that have been current since then with history rows that were superseded later. Current rows are read first, so a row that moves to the history concurrently is seen twice rather than missed. The page may be truncated before it is full.
 */
    Listing<ListedObject> objectsAsOf(ListQuery query, long timeMs) {
        Sight sinceThen =
                (_, row) ->
                        VersionTables.OBJECT.decode(row).sinceMs() <= timeMs
                                ? Seen.SHOWN
                                : Seen.PASSED;
        return Listing.mergeKnown(
                List.of(current(query, sinceThen, rowsAsOfMax), past(query, timeMs)),
                query.keysMax());
    }

    private Listing<ListedObject> current(ListQuery query, Sight sight, int rowsMax) {
        BucketId bucket = query.bucket();
        Bytes from = StoreKeys.object(bucket, query.prefix());
        Bytes end = StoreKeys.after(from);
        if (!query.startAfter().isEmpty()) {
            Bytes start = StoreKeys.object(bucket, query.startAfter());
            from = max(from, isPrefix(query) ? StoreKeys.after(start) : StoreKeys.next(start));
        }
        return new Walk<ListedObject>(
                        query::commonPrefix,
                        prefix -> StoreKeys.after(StoreKeys.object(bucket, prefix)),
                        StoreKeys::objectKey,
                        ObjectScan::listedObject,
                        query.keysMax(),
                        sight,
                        rowsMax)
                .run(from, end);
    }

    /**
 * Lists history rows, at most one per key: the first that was superseded after {@code timeMs}.
 */
    private Listing<ListedObject> past(ListQuery query, long timeMs) {
        BucketId bucket = query.bucket();
        Bytes from = StoreKeys.historyOfPrefix(bucket, query.prefix());
        Bytes end = StoreKeys.after(from);
        if (!query.startAfter().isEmpty()) {
            String start = query.startAfter();
            from =
                    max(
                            from,
                            StoreKeys.after(
                                    isPrefix(query)
                                            ? StoreKeys.historyOfPrefix(bucket, start)
                                            : StoreKeys.historyOfKey(bucket, start)));
        }
        Sight then =
                (rowKey, row) -> {
                    String key = StoreKeys.historyKey(rowKey);
                    if (StoreKeys.historyUntilMs(rowKey) <= timeMs) {
                        return new Seen(false, StoreKeys.historyAfter(bucket, key, timeMs));
                    }
                    boolean shown = VersionTables.OBJECT.decode(row).sinceMs() <= timeMs;
                    return new Seen(shown, StoreKeys.after(StoreKeys.historyOfKey(bucket, key)));
                };
        return new Walk<ListedObject>(
                        query::commonPrefix,
                        prefix -> StoreKeys.after(StoreKeys.historyOfPrefix(bucket, prefix)),
                        StoreKeys::historyKey,
                        ObjectScan::listedObject,
                        query.keysMax(),
                        then,
                        rowsAsOfMax)
                .run(from, end);
    }

    private static boolean isPrefix(ListQuery query) {
        return query.startAfter().equals(query.commonPrefix(query.startAfter()));
    }

    /**
 * Lists versions by merging sorted scans of the current and the noncurrent table.
 */
    Listing<ListedVersion> versions(VersionsQuery query) {
        BucketId bucket = query.bucket();
        ListQuery like =
                new ListQuery(bucket, query.prefix(), query.delimiter(), "", query.entriesMax());
        Bytes currentsFrom = StoreKeys.object(bucket, query.prefix());
        Bytes oldersFrom = StoreKeys.versionsOfPrefix(bucket, query.prefix());
        Bytes currentsEnd = StoreKeys.after(currentsFrom);
        Bytes oldersEnd = StoreKeys.after(oldersFrom);
        if (!query.keyMarker().isEmpty()) {
            VersionScan.Start start = versions.start(query, like);
            currentsFrom = max(currentsFrom, start.currents());
            oldersFrom = max(oldersFrom, start.olders());
        }
        return Listing.merge(
                List.of(
                        new Walk<ListedVersion>(
                                        like::commonPrefix,
                                        prefix -> StoreKeys.after(StoreKeys.object(bucket, prefix)),
                                        StoreKeys::objectKey,
                                        VersionScan::current,
                                        query.entriesMax(),
                                        EVERYTHING)
                                .run(currentsFrom, currentsEnd),
                        new Walk<ListedVersion>(
                                        like::commonPrefix,
                                        prefix ->
                                                StoreKeys.after(
                                                        StoreKeys.versionsOfPrefix(bucket, prefix)),
                                        StoreKeys::versionKey,
                                        versions.older(bucket),
                                        query.entriesMax(),
                                        EVERYTHING)
                                .run(oldersFrom, oldersEnd)),
                query.entriesMax());
    }

    Listing<ListedUpload> uploads(UploadsQuery query) {
        BucketId bucket = query.bucket();
        ListQuery like =
                new ListQuery(bucket, query.prefix(), query.delimiter(), "", query.uploadsMax());
        Bytes from = StoreKeys.uploadsOfPrefix(bucket, query.prefix());
        Bytes end = StoreKeys.after(from);
        if (!query.keyMarker().isEmpty()) {
            from = max(from, uploadsFrom(query, like));
        }
        return new Walk<ListedUpload>(
                        like::commonPrefix,
                        prefix -> StoreKeys.after(StoreKeys.uploadsOfPrefix(bucket, prefix)),
                        StoreKeys::uploadKey,
                        ObjectScan::listedUpload,
                        query.uploadsMax(),
                        EVERYTHING)
                .run(from, end);
    }

    private static Bytes uploadsFrom(UploadsQuery query, ListQuery like) {
        String marker = query.keyMarker();
        if (query.uploadIdMarker() != null) {
            return StoreKeys.next(StoreKeys.upload(query.bucket(), marker, query.uploadIdMarker()));
        }
        return marker.equals(like.commonPrefix(marker))
                ? StoreKeys.after(StoreKeys.uploadsOfPrefix(query.bucket(), marker))
                : StoreKeys.after(StoreKeys.uploadsOfKey(query.bucket(), marker));
    }

    private static Item<ListedObject> listedObject(String key, byte[] row) {
        ObjectRow object = VersionTables.OBJECT.decode(row);
        ObjectVersion version = object.version();
        return new Item<>(
                key,
                null,
                new ListedObject(
                        key,
                        version.sizeBytes(),
                        version.etag(),
                        version.modifiedMs(),
                        version.storageClass(),
                        object.sinceMs(),
                        owner(version.acl())));
    }

    private static Item<ListedUpload> listedUpload(String key, byte[] row) {
        UploadRow upload = ObjectTables.UPLOAD.decode(row);
        return new Item<>(
                key,
                upload.upload().value(),
                new ListedUpload(
                        key,
                        upload.upload(),
                        upload.startedMs(),
                        upload.template().storageClass(),
                        owner(upload.template().acl())));
    }

    /**
 * Returns the owner as listings represent it, where null means the bucket owner.
 */
    static @Nullable String owner(@Nullable AccessList acl) {
        return acl == null ? null : acl.owner();
    }

    private static Bytes max(Bytes left, Bytes right) {
        return left.compareTo(right) >= 0 ? left : right;
    }

    /**
 * A scan over a key range that opens a new iterator after each common prefix. It stops after about {@code rowsMax} rows, but only between two object keys, so that every page makes progress.
 */
    private final class Walk<T> {
        private final Function<String, @Nullable String> commonPrefix;
        private final Function<String, Bytes> afterPrefix;
        private final Function<Bytes, String> keyOf;
        private final BiFunction<String, byte[], Item<T>> itemOf;
        private final int itemsMax;
        private final Sight sight;
        private final int rowsMax;
        private final List<Item<T>> items = new ArrayList<>();
        private int rowsSeen;
        private @Nullable Bytes last;
        private @Nullable String passed; // Set if the last row was rolled up into a common prefix.
        private boolean more;
        private @Nullable String upTo;
        private @Nullable Bytes seek;

        Walk(
                Function<String, @Nullable String> commonPrefix,
                Function<String, Bytes> afterPrefix,
                Function<Bytes, String> keyOf,
                BiFunction<String, byte[], Item<T>> itemOf,
                int itemsMax,
                Sight sight) {
            this(commonPrefix, afterPrefix, keyOf, itemOf, itemsMax, sight, Integer.MAX_VALUE);
        }

        Walk(
                Function<String, @Nullable String> commonPrefix,
                Function<String, Bytes> afterPrefix,
                Function<Bytes, String> keyOf,
                BiFunction<String, byte[], Item<T>> itemOf,
                int itemsMax,
                Sight sight,
                int rowsMax) {
            this.commonPrefix = commonPrefix;
            this.afterPrefix = afterPrefix;
            this.keyOf = keyOf;
            this.itemOf = itemOf;
            this.itemsMax = itemsMax;
            this.sight = sight;
            this.rowsMax = rowsMax;
        }

        Listing<T> run(Bytes from, Bytes end) {
            if (itemsMax == 0) {
                return new Listing<>(List.of(), false);
            }
            Bytes next = from;
            while (next != null) {
                seek = null;
                rows.scan(next, end, this::visit);
                next = seek;
            }
            return new Listing<>(items, more, upTo);
        }

        private boolean visit(Bytes rowKey, byte[] row) {
            if (rowsSeen >= rowsMax && last != null && !isOf(last, rowKey)) {
                more = true;
                upTo = passed != null ? passed : keyOf.apply(last);
                seek = null;
                return false;
            }
            rowsSeen++;
            last = rowKey;
            passed = null;
            Seen seen = sight.of(rowKey, row);
            seek = seen.seek();
            if (!seen.shown()) {
                return seek == null;
            }
            if (items.size() == itemsMax) {
                more = true;
                seek = null;
                return false;
            }
            String key = keyOf.apply(rowKey);
            String prefix = commonPrefix.apply(key);
            if (prefix == null) {
                items.add(itemOf.apply(key, row));
                return seek == null;
            }
            items.add(new Item<>(prefix, null, null));
            passed = prefix;
            seek = afterPrefix.apply(prefix);
            return false;
        }

        private boolean isOf(Bytes rowKey, Bytes other) {
            return keyOf.apply(rowKey).equals(keyOf.apply(other));
        }
    }
}
