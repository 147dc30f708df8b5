package io.cyxcloud.placement.object;

import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.VersionName.NullVersion;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedChecksum;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.listing.core.Listing.Item;
import io.cyxcloud.placement.listing.core.ListingPages;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.kafka.common.utils.Bytes;

/** Computes where a version listing starts, and converts rows to listing entries. */
final class VersionScan {
    /** The first row keys of the scans over current and noncurrent versions. */
    record Start(Bytes currentFrom, Bytes noncurrentFrom) {}

    private final VersionTables versions;

    VersionScan(Rows rows) {
        this.versions = new VersionTables(rows);
    }

    /** Returns the start of a page whose query has a key marker. */
    Start start(VersionsQuery query, ListQuery listQuery) {
        BucketId bucket = query.bucket();
        String key = query.keyMarker();
        Bytes current = ObjectKeys.object(bucket, key);
        VersionName marker = query.versionMarker();
        Optional<Long> after = marker == null ? Optional.empty() : sequence(bucket, key, marker);
        if (after.isPresent()) {
            ObjectRow row = versions.current(bucket, key);
            boolean isAfterMarker = row != null && row.sequence() < after.get();
            return new Start(
                    isAfterMarker ? current : StoreKeys.next(current),
                    StoreKeys.next(ObjectKeys.version(bucket, key, after.get())));
        }
        boolean isPrefix = key.equals(listQuery.commonPrefix(key));
        return isPrefix
                ? new Start(
                        StoreKeys.after(current),
                        StoreKeys.after(ObjectKeys.versionsOfPrefix(bucket, key)))
                : new Start(
                        StoreKeys.next(current),
                        StoreKeys.after(ObjectKeys.versionsOfKey(bucket, key)));
    }

    static Item<ListedVersion> current(String key, byte[] row) {
        return ListingPages.item(listed(key, VersionTables.OBJECT.decode(row), true));
    }

    /**
     * Returns a stateful function that converts the noncurrent rows of a single scan to listing
     * items.
     */
    BiFunction<String, byte[], Item<ListedVersion>> noncurrentMapper(BucketId bucket) {
        String[] lastKey = {null};
        return (key, bytes) -> {
            VersionRow row = VersionTables.VERSION.decode(bytes);
            boolean isFirstSeen = !key.equals(lastKey[0]);
            lastKey[0] = key;
            boolean latest =
                    isFirstSeen
                            && row instanceof MarkerRow
                            && row.equals(versions.newest(bucket, key));
            return ListingPages.item(listed(key, row, latest));
        };
    }

    /**
     * Returns the sequence of a version marker, or empty for a null version that no longer exists.
     */
    private Optional<Long> sequence(BucketId bucket, String key, VersionName marker) {
        return switch (marker) {
            case ExactVersion exact -> Optional.of(versions.sequence(bucket, key, exact));
            case NullVersion _ -> {
                ObjectRow current = versions.current(bucket, key);
                yield current != null && current.nullVersion()
                        ? Optional.of(current.sequence())
                        : versions.nullSequence(bucket, key);
            }
        };
    }

    static ListedVersion listed(String key, VersionRow row, boolean latest) {
        return switch (row) {
            case ObjectRow object -> {
                ObjectVersion version = object.version();
                yield new ListedVersion(
                        key,
                        row.id(),
                        row.sequence(),
                        row.nullVersion(),
                        latest,
                        false,
                        version.sizeBytes(),
                        version.etag(),
                        version.modifiedMs(),
                        version.attributes().storageClass(),
                        ObjectScan.owner(version.attributes().acl()),
                        ListedChecksum.of(version),
                        row.wasUploadedInParts(),
                        row.replication());
            }
            case MarkerRow marker ->
                    new ListedVersion(
                            key,
                            row.id(),
                            row.sequence(),
                            row.nullVersion(),
                            latest,
                            true,
                            0,
                            "",
                            marker.modifiedMs(),
                            "",
                            null,
                            null,
                            false,
                            row.replication());
        };
    }
}
