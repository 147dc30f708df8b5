package io.cyxcloud.billing.usage.core;

/** Maps byte keys to sizes, for all data that the usage fold tracks. A value of 0 means absent. */
public interface SizeStore {
    long get(byte[] key);

    void put(byte[] key, long size);

    /** Stores a size and returns the difference from the previous one. */
    default long replace(byte[] key, long size) {
        long before = get(key);
        if (size != before) {
            put(key, size);
        }
        return size - before;
    }
}
