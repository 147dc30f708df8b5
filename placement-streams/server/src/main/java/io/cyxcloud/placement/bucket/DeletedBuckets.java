package io.cyxcloud.placement.bucket;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDeletedBuckets;
import io.cyxcloud.placement.api.query.MetadataResponse.DeletedBucketsResponse;
import io.cyxcloud.placement.api.row.DeletedBucket;
import io.cyxcloud.placement.api.row.SettingRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Stores deleted buckets and their settings, for at least the history window. Written by the task's
 * thread; read like {@link Rows}.
 */
record DeletedBuckets(Rows rows) {
    private static final AvroCodec<DeletedBucket> DELETED = AvroCodec.strict(DeletedBucket.class);
    private static final int PAGE_MAX = 1_000;

    /** Each deletion adds one bucket, so forgetting this many keeps up. */
    private static final int FORGOTTEN_PER_COMMAND_MAX = 32;

    @Nullable DeletedBucket find(String name, BucketId bucket) {
        return rows.find(DELETED, BucketKeys.deleted(name, bucket));
    }

    @Nullable SettingRow setting(BucketId bucket, BucketSetting setting) {
        return rows.find(BucketTables.SETTING, BucketKeys.deletedSetting(bucket, setting));
    }

    List<SettingRow> settings(BucketId bucket) {
        return Stream.of(BucketSetting.values())
                .flatMap(setting -> Stream.ofNullable(setting(bucket, setting)))
                .toList();
    }

    DeletedBucketsResponse page(FindDeletedBuckets query) {
        Bytes first = BucketKeys.deletedWithPrefix(query.prefix());
        List<DeletedBucket> found =
                rows.list(
                        StoreKeys.resume(first, query.after()),
                        StoreKeys.after(first),
                        PAGE_MAX,
                        (_, row) -> DELETED.decode(row));
        return new DeletedBucketsResponse(
                found, StoreKeys.cursor(found.size() == PAGE_MAX ? keyOf(found.getLast()) : null));
    }

    void add(DeletedBucket bucket, List<SettingRow> settings) {
        for (SettingRow one : settings) {
            rows.put(
                    BucketTables.SETTING,
                    BucketKeys.deletedSetting(bucket.row().bucket(), one.setting()),
                    one);
        }
        rows.put(DELETED, keyOf(bucket), bucket);
        rows.mark(BucketKeys.deletedAt(bucket.deletedMs(), keyOf(bucket).get()));
    }

    void remove(DeletedBucket bucket) {
        BucketId id = bucket.row().bucket();
        rows.drop(keyOf(bucket));
        rows.drop(BucketKeys.deletedAt(bucket.deletedMs(), keyOf(bucket).get()));
        settings(id).forEach(one -> rows.drop(BucketKeys.deletedSetting(id, one.setting())));
    }

    /** Removes some of the buckets that were deleted before a time in Unix ms, oldest first. */
    void forget(long beforeMs) {
        if (beforeMs <= 0) {
            return;
        }
        for (Bytes key :
                rows.list(
                        BucketKeys.deletedAt(0, new byte[0]),
                        BucketKeys.deletedAt(beforeMs, new byte[0]),
                        FORGOTTEN_PER_COMMAND_MAX,
                        (entry, _) -> BucketKeys.deletedAtTarget(entry))) {
            remove(Objects.requireNonNull(rows.find(DELETED, key)));
        }
    }

    private static Bytes keyOf(DeletedBucket bucket) {
        return BucketKeys.deleted(bucket.row().name(), bucket.row().bucket());
    }
}
