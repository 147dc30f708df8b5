package io.cyxcloud.events.value;

/**
 * How much may be stored.
 *
 * @param sizeBytesMax as clients see it; 0 for any
 * @param objectCountMax versions of objects; 0 for any
 * @param bucketCountMax buckets of a user; 0 for the gateway's default. Not used in the quota of a
 *     bucket
 */
public record Quota(long sizeBytesMax, long objectCountMax, long bucketCountMax) {
    public static final Quota NONE = new Quota(0, 0);

    public Quota {
        if (sizeBytesMax < 0 || objectCountMax < 0 || bucketCountMax < 0) {
            throw new IllegalArgumentException("a quota is not negative");
        }
    }

    /** A quota without a bucket limit of its own. */
    public Quota(long sizeBytesMax, long objectCountMax) {
        this(sizeBytesMax, objectCountMax, 0);
    }

    /** Whether it limits bytes or objects. */
    public boolean limitsStorage() {
        return sizeBytesMax > 0 || objectCountMax > 0;
    }
}
