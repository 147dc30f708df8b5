package io.cyxcloud.placement.bucket;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketsResponse;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Lists and counts buckets, for the cluster or for one owner. An index by owner and a counter per
 * owner make a page cost as much as the rows it returns, and a count one lookup. Another index
 * finds buckets by the index keys of their settings.
 *
 * <p>Written by the task's thread; read like {@link Rows}.
 */
final class BucketIndex {
    private static final AvroCodec<BucketRow> BUCKET = AvroCodec.strict(BucketRow.class);

    private final Rows rows;

    BucketIndex(Rows rows) {
        this.rows = rows;
    }

    BucketsResponse page(FindBuckets query) {
        List<BucketRow> found = new ArrayList<>();
        int max = query.countMax();
        // One extra row shows whether the page is truncated.
        scan(query, row -> found.add(row) && found.size() <= max);
        boolean truncated = found.size() > max;
        return new BucketsResponse(
                truncated ? found.subList(0, max) : found, truncated, count(query.owner()));
    }

    /** Returns the number of buckets of an owner id, or of the cluster if {@code owner} is null. */
    long count(@Nullable String owner) {
        return counter(owner == null ? BucketKeys.bucketCount() : BucketKeys.bucketCount(owner));
    }

    void add(String owner, String name) {
        rows.mark(BucketKeys.ownedBucket(owner, name));
        increment(BucketKeys.bucketCount(owner), 1);
        increment(BucketKeys.bucketCount(), 1);
    }

    void remove(String owner, String name) {
        rows.drop(BucketKeys.ownedBucket(owner, name));
        increment(BucketKeys.bucketCount(owner), -1);
        increment(BucketKeys.bucketCount(), -1);
    }

    /** A key that stays is never absent, not even for a concurrent reader. */
    void replaceKeys(String name, List<String> before, List<String> after) {
        Set<String> kept = Set.copyOf(after);
        before.stream()
                .filter(key -> !kept.contains(key))
                .forEach(key -> rows.drop(BucketKeys.indexedBucket(key, name)));
        after.forEach(key -> rows.mark(BucketKeys.indexedBucket(key, name)));
    }

    private void scan(FindBuckets query, Predicate<BucketRow> visitor) {
        String owner = query.owner();
        String indexKey = query.indexKey();
        Predicate<@Nullable BucketRow> owned =
                // a bucket may be deleted, or created by another owner, while the index is scanned
                row ->
                        row == null
                                || (owner != null && !owner.equals(row.owner()))
                                || visitor.test(row);
        if (indexKey != null) {
            scanIndex(name -> BucketKeys.indexedBucket(indexKey, name), query, owned);
        } else if (owner != null) {
            scanIndex(name -> BucketKeys.ownedBucket(owner, name), query, owned);
        } else {
            Bytes first = BucketKeys.bucket(query.prefix());
            rows.scan(
                    from(first, BucketKeys.bucket(query.after())),
                    StoreKeys.after(first),
                    (_, row) -> owned.test(BUCKET.decode(row)));
        }
    }

    /** Scans an index whose keys end with the bucket's name. */
    private void scanIndex(
            Function<String, Bytes> keyOf,
            FindBuckets query,
            Predicate<@Nullable BucketRow> visitor) {
        int nameAt = keyOf.apply("").get().length;
        Bytes first = keyOf.apply(query.prefix());
        rows.scan(
                from(first, keyOf.apply(query.after())),
                StoreKeys.after(first),
                (key, _) -> {
                    byte[] bytes = key.get();
                    String name =
                            new String(
                                    bytes, nameAt, bytes.length - nameAt, StandardCharsets.UTF_8);
                    return visitor.test(rows.find(BUCKET, BucketKeys.bucket(name)));
                });
    }

    static Bytes from(Bytes first, Bytes after) {
        return after.compareTo(first) < 0 ? first : StoreKeys.next(after);
    }

    private long counter(Bytes key) {
        byte[] count = rows.findBytes(key);
        return count == null ? 0 : ByteBuffer.wrap(count).getLong();
    }

    /** A counter of zero has no row, so an owner without buckets takes no space. */
    private void increment(Bytes key, long by) {
        long count = counter(key) + by;
        if (count < 0) {
            throw new IllegalStateException("negative bucket count at " + key);
        }
        if (count > 0) {
            rows.putBytes(key, ByteBuffer.allocate(Long.BYTES).putLong(count).array());
        } else {
            rows.drop(key);
        }
    }
}
