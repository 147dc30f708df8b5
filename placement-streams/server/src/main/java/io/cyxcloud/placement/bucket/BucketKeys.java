package io.cyxcloud.placement.bucket;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.store.KeyBuilder;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.Arrays;
import org.apache.kafka.common.utils.Bytes;

/**
 * Builds the keys of the bucket store; {@link StoreKeys} has the conventions. Sizes are in bytes.
 *
 * <pre>
 * 'B'  escaped-owner name                         index of buckets by owner; no value
 * 'C'  [escaped-owner]                            bucket count of the owner or of the cluster
 * 'K'  escaped-key name                           index of buckets by their settings; no value
 * 'J'  id                                         index of running jobs; no value
 * 'X'  deleted(8) row-key                         index of 'x' by time; no value
 * 'b'  name                                       bucket
 * 'd'  escaped-name setting                       configuration document of a bucket
 * 'j'  id                                         job
 * 'x'  escaped-name bucket(16)                    deleted bucket
 * 'y'  bucket(16) setting                         configuration document of a deleted bucket
 * </pre>
 */
final class BucketKeys {

    private BucketKeys() {}

    static Bytes bucket(String name) {
        return new KeyBuilder('b').text(name).key();
    }

    static Bytes ownedBucket(String owner, String name) {
        return new KeyBuilder('B').escaped(owner).text(name).key();
    }

    static Bytes indexedBucket(String indexKey, String name) {
        return new KeyBuilder('K').escaped(indexKey).text(name).key();
    }

    static Bytes bucketCount() {
        return StoreKeys.table('C');
    }

    static Bytes bucketCount(String owner) {
        return new KeyBuilder('C').escaped(owner).key();
    }

    static Bytes setting(String name, BucketSetting setting) {
        return new KeyBuilder('d').escaped(name).text(setting.name()).key();
    }

    /** Returns the key prefix of all configuration documents of a bucket. */
    static Bytes settings(String name) {
        return new KeyBuilder('d').escaped(name).key();
    }

    static Bytes job(String id) {
        return new KeyBuilder('j').text(id).key();
    }

    static Bytes runningJob(String id) {
        return new KeyBuilder('J').text(id).key();
    }

    static Bytes deleted(String name, BucketId bucket) {
        return new KeyBuilder('x').escaped(name).uuid(bucket.value()).key();
    }

    /** Returns the key prefix of the deleted buckets whose names have a prefix. */
    static Bytes deletedWithPrefix(String prefix) {
        byte[] terminated = new KeyBuilder('x').escaped(prefix).key().get();
        return Bytes.wrap(Arrays.copyOf(terminated, terminated.length - 2));
    }

    /** Returns the key of an index entry, or with an empty row key, the lowest one of a time. */
    static Bytes deletedAt(long deletedMs, byte[] rowKey) {
        return new KeyBuilder('X').number(Math.max(0, deletedMs)).bytes(rowKey).key();
    }

    /** Extracts the key of the deleted bucket from an index entry. */
    static Bytes deletedAtTarget(Bytes entry) {
        return Bytes.wrap(Arrays.copyOfRange(entry.get(), 1 + Long.BYTES, entry.get().length));
    }

    static Bytes deletedSetting(BucketId bucket, BucketSetting setting) {
        return new KeyBuilder('y').uuid(bucket.value()).text(setting.name()).key();
    }
}
