package io.cyxcloud.placement.object;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedChecksum;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ListedUpload;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.UploadsQuery;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.UploadRow;
import io.cyxcloud.placement.listing.core.Listing;
import io.cyxcloud.placement.listing.core.Listing.Item;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Scans one partition for a page of a listing. Keys under a common prefix are skipped with a seek,
 * so the cost depends on the size of the result rather than on the number of those keys.
 */
public final class ObjectScan {
    /**
     * A filter's verdict on a row.
     *
     * @param included whether the row belongs in the listing
     * @param seek the key at which to continue, or null for the next row
     */
    record RowVerdict(boolean included, @Nullable Bytes seek) {
        static final RowVerdict INCLUDE = new RowVerdict(true, null);
        static final RowVerdict SKIP = new RowVerdict(false, null);
    }

    interface RowFilter {
        RowVerdict of(Bytes rowKey, byte[] row);
    }

    /**
     * The maximum number of rows that an as-of listing examines in each of its two tables before it
     * returns a partial page. If most rows were written after the as-of time, few match. The limit
     * keeps such a scan from blocking the partition's close or outliving its caller.
     */
    public static final int ROWS_AS_OF_MAX = 20_000;

    private static final RowFilter INCLUDE_ALL = (_, _) -> RowVerdict.INCLUDE;

    private final Rows rows;
    private final int rowsAsOfMax;
    private final VersionScan versions;

    /** Creates a scan. The limit is at least 1, and normally {@link #ROWS_AS_OF_MAX}. */
    ObjectScan(Rows rows, int rowsAsOfMax) {
        this.rows = rows;
        this.rowsAsOfMax = rowsAsOfMax;
        this.versions = new VersionScan(rows);
    }

    Listing<ListedObject> objects(ListQuery query) {
        return current(query, INCLUDE_ALL, Integer.MAX_VALUE);
    }

    /**
     * Returns the result that {@link #objects} had at a log time in Unix ms. It merges rows that
     * have been current since then with history rows that were superseded later. Current rows are
     * read first, so a row that moves to the history concurrently is seen twice rather than missed.
     * The page may be truncated before it is full.
     */
    Listing<ListedObject> objectsAsOf(ListQuery query, long timeMs) {
        RowFilter currentAtTime =
                (_, row) ->
                        VersionTables.OBJECT.decode(row).sinceMs() <= timeMs
                                ? RowVerdict.INCLUDE
                                : RowVerdict.SKIP;
        return Listing.mergePartiallyScanned(
                List.of(current(query, currentAtTime, rowsAsOfMax), past(query, timeMs)),
                query.keysMax());
    }

    private Listing<ListedObject> current(ListQuery query, RowFilter filter, int rowsMax) {
        return current(query, filter, rowsMax, ObjectScan::listedObject);
    }

    /** Lists the current rows that pass a filter. */
    <T> Listing<T> current(
            ListQuery query,
            RowFilter filter,
            int rowsMax,
            BiFunction<String, byte[], Item<T>> itemOf) {
        BucketId bucket = query.bucket();
        Bytes from = ObjectKeys.object(bucket, query.prefix());
        Bytes end = StoreKeys.after(from);
        if (!query.startAfter().isEmpty()) {
            Bytes start = ObjectKeys.object(bucket, query.startAfter());
            from = max(from, isPrefix(query) ? StoreKeys.after(start) : StoreKeys.next(start));
        }
        return new RangeScan<T>(
                        query::commonPrefix,
                        prefix -> StoreKeys.after(ObjectKeys.object(bucket, prefix)),
                        ObjectKeys::objectKey,
                        itemOf,
                        query.keysMax(),
                        filter,
                        rowsMax)
                .run(from, end);
    }

    /**
     * Lists history rows, at most one per key: the first that was superseded after {@code timeMs}.
     */
    private Listing<ListedObject> past(ListQuery query, long timeMs) {
        BucketId bucket = query.bucket();
        RowFilter supersededAfterTime =
                (rowKey, row) -> {
                    String key = ObjectKeys.historyKey(rowKey);
                    if (ObjectKeys.historyUntilMs(rowKey) <= timeMs) {
                        return new RowVerdict(false, ObjectKeys.historyAfter(bucket, key, timeMs));
                    }
                    boolean included = VersionTables.OBJECT.decode(row).sinceMs() <= timeMs;
                    return new RowVerdict(
                            included, StoreKeys.after(ObjectKeys.historyOfKey(bucket, key)));
                };
        return escaped('k', 2 * Long.BYTES, query, supersededAfterTime, ObjectScan::listedObject);
    }

    /** Lists the claimed keys, as objects whose ETags are the baselines. */
    Listing<ListedObject> claims(ListQuery query) {
        return escaped(
                'c',
                0,
                query,
                INCLUDE_ALL,
                (key, row) -> {
                    String baseline = new String(row, StandardCharsets.UTF_8);
                    return new Item<>(key, null, new ListedObject(key, 0, baseline, 0, ""));
                });
    }

    /** Lists the purged keys, as objects with the times of their latest purges. */
    Listing<ListedObject> purgedKeys(ListQuery query) {
        return escaped(
                'X',
                0,
                query,
                INCLUDE_ALL,
                (key, row) -> {
                    long purgedMs = ByteBuffer.wrap(row).getLong();
                    return new Item<>(key, null, new ListedObject(key, 0, "", purgedMs, ""));
                });
    }

    /** Lists a table whose row keys are a bucket id, an escaped object key and a suffix. */
    <T> Listing<T> escaped(
            char table,
            int suffixBytes,
            ListQuery query,
            RowFilter filter,
            BiFunction<String, byte[], Item<T>> itemOf) {
        BucketId bucket = query.bucket();
        Bytes from = ObjectKeys.ofPrefix(table, bucket, query.prefix());
        Bytes end = StoreKeys.after(from);
        if (!query.startAfter().isEmpty()) {
            String start = query.startAfter();
            from =
                    max(
                            from,
                            StoreKeys.after(
                                    isPrefix(query)
                                            ? ObjectKeys.ofPrefix(table, bucket, start)
                                            : ObjectKeys.ofKey(table, bucket, start)));
        }
        return new RangeScan<T>(
                        query::commonPrefix,
                        prefix -> StoreKeys.after(ObjectKeys.ofPrefix(table, bucket, prefix)),
                        row -> ObjectKeys.escapedKey(row, suffixBytes),
                        itemOf,
                        query.keysMax(),
                        filter,
                        rowsAsOfMax)
                .run(from, end);
    }

    private static boolean isPrefix(ListQuery query) {
        return query.startAfter().equals(query.commonPrefix(query.startAfter()));
    }

    /** Lists versions by merging sorted scans of the current and the noncurrent table. */
    Listing<ListedVersion> versions(VersionsQuery query) {
        BucketId bucket = query.bucket();
        ListQuery listQuery =
                new ListQuery(bucket, query.prefix(), query.delimiter(), "", query.entriesMax());
        Bytes currentFrom = ObjectKeys.object(bucket, query.prefix());
        Bytes noncurrentFrom = ObjectKeys.versionsOfPrefix(bucket, query.prefix());
        Bytes currentEnd = StoreKeys.after(currentFrom);
        Bytes noncurrentEnd = StoreKeys.after(noncurrentFrom);
        if (!query.keyMarker().isEmpty()) {
            VersionScan.Start start = versions.start(query, listQuery);
            currentFrom = max(currentFrom, start.currentFrom());
            noncurrentFrom = max(noncurrentFrom, start.noncurrentFrom());
        }
        return Listing.merge(
                List.of(
                        new RangeScan<ListedVersion>(
                                        listQuery::commonPrefix,
                                        prefix ->
                                                StoreKeys.after(ObjectKeys.object(bucket, prefix)),
                                        ObjectKeys::objectKey,
                                        VersionScan::current,
                                        query.entriesMax(),
                                        INCLUDE_ALL)
                                .run(currentFrom, currentEnd),
                        new RangeScan<ListedVersion>(
                                        listQuery::commonPrefix,
                                        prefix ->
                                                StoreKeys.after(
                                                        ObjectKeys.versionsOfPrefix(
                                                                bucket, prefix)),
                                        ObjectKeys::versionKey,
                                        versions.noncurrentMapper(bucket),
                                        query.entriesMax(),
                                        INCLUDE_ALL)
                                .run(noncurrentFrom, noncurrentEnd)),
                query.entriesMax());
    }

    Listing<ListedUpload> uploads(UploadsQuery query) {
        BucketId bucket = query.bucket();
        ListQuery listQuery =
                new ListQuery(bucket, query.prefix(), query.delimiter(), "", query.uploadsMax());
        Bytes from = ObjectKeys.uploadsOfPrefix(bucket, query.prefix());
        Bytes end = StoreKeys.after(from);
        if (!query.keyMarker().isEmpty()) {
            from = max(from, uploadsFrom(query, listQuery));
        }
        return new RangeScan<ListedUpload>(
                        listQuery::commonPrefix,
                        prefix -> StoreKeys.after(ObjectKeys.uploadsOfPrefix(bucket, prefix)),
                        ObjectKeys::uploadKey,
                        ObjectScan::listedUpload,
                        query.uploadsMax(),
                        INCLUDE_ALL)
                .run(from, end);
    }

    private static Bytes uploadsFrom(UploadsQuery query, ListQuery listQuery) {
        String marker = query.keyMarker();
        if (query.uploadIdMarker() != null) {
            return StoreKeys.next(
                    ObjectKeys.upload(query.bucket(), marker, query.uploadIdMarker()));
        }
        return marker.equals(listQuery.commonPrefix(marker))
                ? StoreKeys.after(ObjectKeys.uploadsOfPrefix(query.bucket(), marker))
                : StoreKeys.after(ObjectKeys.uploadsOfKey(query.bucket(), marker));
    }

    private static Item<ListedObject> listedObject(String key, byte[] row) {
        return listed(key, VersionTables.OBJECT.decode(row));
    }

    static Item<ListedObject> listed(String key, ObjectRow object) {
        ObjectVersion version = object.version();
        return new Item<>(
                key,
                null,
                new ListedObject(
                        key,
                        version.sizeBytes(),
                        version.etag(),
                        version.modifiedMs(),
                        version.attributes().storageClass(),
                        object.sinceMs(),
                        owner(version.attributes().acl()),
                        ListedChecksum.of(version)));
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
                        upload.template().attributes().storageClass(),
                        owner(upload.template().attributes().acl()),
                        upload.template().initiator(),
                        upload.template().checksum(),
                        upload.versioned()));
    }

    /** Returns the owner as listings represent it, where null means the bucket owner. */
    static @Nullable String owner(@Nullable Acl acl) {
        return acl == null ? null : acl.owner();
    }

    private static Bytes max(Bytes left, Bytes right) {
        return left.compareTo(right) >= 0 ? left : right;
    }

    /**
     * A scan over a key range that seeks past each common prefix. It stops after about {@code
     * rowsMax} rows, but only between two object keys, so that every page makes progress.
     */
    private final class RangeScan<T> {
        private final Function<String, @Nullable String> commonPrefix;
        private final Function<String, Bytes> afterPrefix;
        private final Function<Bytes, String> keyOf;
        private final BiFunction<String, byte[], Item<T>> itemOf;
        private final int itemsMax;
        private final RowFilter filter;
        private final int rowsMax;
        private final List<Item<T>> items = new ArrayList<>();
        private int rowsSeen;
        private @Nullable Bytes last;
        // Set if the last row was rolled up into a common prefix.
        private @Nullable String lastCommonPrefix;
        private boolean truncated;
        private @Nullable String scannedUpTo;
        private @Nullable Bytes seek;

        RangeScan(
                Function<String, @Nullable String> commonPrefix,
                Function<String, Bytes> afterPrefix,
                Function<Bytes, String> keyOf,
                BiFunction<String, byte[], Item<T>> itemOf,
                int itemsMax,
                RowFilter filter) {
            this(commonPrefix, afterPrefix, keyOf, itemOf, itemsMax, filter, Integer.MAX_VALUE);
        }

        RangeScan(
                Function<String, @Nullable String> commonPrefix,
                Function<String, Bytes> afterPrefix,
                Function<Bytes, String> keyOf,
                BiFunction<String, byte[], Item<T>> itemOf,
                int itemsMax,
                RowFilter filter,
                int rowsMax) {
            this.commonPrefix = commonPrefix;
            this.afterPrefix = afterPrefix;
            this.keyOf = keyOf;
            this.itemOf = itemOf;
            this.itemsMax = itemsMax;
            this.filter = filter;
            this.rowsMax = rowsMax;
        }

        Listing<T> run(Bytes from, Bytes end) {
            if (itemsMax == 0) {
                return new Listing<>(List.of(), false);
            }
            rows.scanSeeking(from, end, this::visit, () -> seek);
            return new Listing<>(items, truncated, scannedUpTo);
        }

        private boolean visit(Bytes rowKey, byte[] row) {
            if (rowsSeen >= rowsMax
                    && last != null
                    && !hasSameObjectKey(last, rowKey)
                    && canResumeAfter(last)) {
                truncated = true;
                scannedUpTo = lastCommonPrefix != null ? lastCommonPrefix : keyOf.apply(last);
                seek = null;
                return false;
            }
            rowsSeen++;
            last = rowKey;
            lastCommonPrefix = null;
            RowVerdict verdict = filter.of(rowKey, row);
            seek = verdict.seek();
            if (!verdict.included()) {
                return seek == null;
            }
            if (items.size() == itemsMax) {
                truncated = true;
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
            lastCommonPrefix = prefix;
            seek = afterPrefix.apply(prefix);
            return false;
        }

        /** A skipped key such as {@code dir/} would look like a common prefix that was listed. */
        private boolean canResumeAfter(Bytes rowKey) {
            String key = keyOf.apply(rowKey);
            return lastCommonPrefix != null || !key.equals(commonPrefix.apply(key));
        }

        private boolean hasSameObjectKey(Bytes rowKey, Bytes other) {
            return keyOf.apply(rowKey).equals(keyOf.apply(other));
        }
    }
}
