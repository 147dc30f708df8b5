package io.cyxcloud.placement.bucket;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.query.MetadataQuery.FindBuckets;
import io.cyxcloud.events.query.MetadataResponse.BucketsResponse;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Lists and counts buckets, for the cluster or for one owner. An index by owner and a counter per
 * owner make a page cost as much as the rows it returns, and a count one lookup.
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
        scan(
                query.owner(),
                query.prefix(),
                query.after(),
                row -> found.add(row) && found.size() <= max);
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

    private void scan(
            @Nullable String owner, String prefix, String after, Predicate<BucketRow> visitor) {
        Predicate<@Nullable BucketRow> owned =
                // a bucket may be deleted, or created by another owner, while the index is scanned
                row ->
                        row == null
                                || (owner != null && !owner.equals(row.owner()))
                                || visitor.test(row);
        if (owner == null) {
            Bytes first = BucketKeys.bucket(prefix);
            rows.scan(
                    from(first, BucketKeys.bucket(after)),
                    StoreKeys.after(first),
                    (_, row) -> owned.test(BUCKET.decode(row)));
            return;
        }
        int nameAt = BucketKeys.ownedBucket(owner, "").get().length;
        Bytes first = BucketKeys.ownedBucket(owner, prefix);
        rows.scan(
                from(first, BucketKeys.ownedBucket(owner, after)),
                StoreKeys.after(first),
                (key, _) -> {
                    byte[] bytes = key.get();
                    String name =
                            new String(
                                    bytes, nameAt, bytes.length - nameAt, StandardCharsets.UTF_8);
                    return owned.test(rows.find(BUCKET, BucketKeys.bucket(name)));
                });
    }

    private static Bytes from(Bytes first, Bytes after) {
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
