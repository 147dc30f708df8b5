package io.cyxcloud.placement.api.query;

/**
 * The storage used by a set of buckets.
 *
 * @param objectCount number of object versions, excluding delete markers
 * @param sizeBytes plaintext size of those versions and of the parts of incomplete uploads
 */
public record StoredSize(long objectCount, long sizeBytes) {
    public static final StoredSize NONE = new StoredSize(0, 0);

    public StoredSize plus(StoredSize other) {
        return new StoredSize(objectCount + other.objectCount, sizeBytes + other.sizeBytes);
    }

    public StoredSize minus(StoredSize other) {
        return new StoredSize(objectCount - other.objectCount, sizeBytes - other.sizeBytes);
    }
}
