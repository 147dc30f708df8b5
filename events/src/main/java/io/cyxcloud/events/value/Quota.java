package io.cyxcloud.events.value;

/**
 * Storage limits for a bucket or a user.
 *
 * @param sizeBytesMax maximum plaintext bytes; 0 for no limit
 * @param objectCountMax maximum number of object versions; 0 for no limit
 * @param bucketCountMax maximum number of buckets of a user; 0 for the gateway's default. Unused in
 *     a bucket quota
 */
public record Quota(long sizeBytesMax, long objectCountMax, long bucketCountMax) {
    public static final Quota NONE = new Quota(0, 0);

    public Quota {
        if (sizeBytesMax < 0 || objectCountMax < 0 || bucketCountMax < 0) {
            throw new IllegalArgumentException("a quota must not be negative");
        }
    }

    /** Creates a quota with the default bucket limit. */
    public Quota(long sizeBytesMax, long objectCountMax) {
        this(sizeBytesMax, objectCountMax, 0);
    }

    /** Returns whether the quota limits bytes or objects. */
    public boolean limitsStorage() {
        return sizeBytesMax > 0 || objectCountMax > 0;
    }
}
