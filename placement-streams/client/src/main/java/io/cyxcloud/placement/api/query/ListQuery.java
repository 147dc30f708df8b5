package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.BucketId;

/**
 * Specifies one page of an object listing. Keys are sorted by their UTF-8 bytes.
 *
 * @param prefix required key prefix; empty for all keys
 * @param delimiter groups keys into common prefixes at its first occurrence after the prefix; empty
 *     for none
 * @param startAfter exclusive start key; if it is a common prefix of this listing, all keys under
 *     it are skipped; empty for the first page
 * @param keysMax maximum number of keys and common prefixes combined, 0 to 1,000
 */
public record ListQuery(
        BucketId bucket, String prefix, String delimiter, String startAfter, int keysMax) {
    public static final int KEYS_MAX = 1_000;

    public ListQuery {
        if (keysMax < 0 || keysMax > KEYS_MAX) {
            throw new IllegalArgumentException("keysMax " + keysMax + ": expected 0..1000");
        }
    }

    /** Returns the same query with a different start key and page size. */
    public ListQuery page(String newStartAfter, int newKeysMax) {
        return new ListQuery(bucket, prefix, delimiter, newStartAfter, newKeysMax);
    }

    /** Returns the common prefix that {@code key} is grouped under, or null if there is none. */
    public @org.jspecify.annotations.Nullable String commonPrefix(String key) {
        if (delimiter.isEmpty() || !key.startsWith(prefix)) {
            return null;
        }
        int at = key.indexOf(delimiter, prefix.length());
        return at < 0 ? null : key.substring(0, at + delimiter.length());
    }

    /**
     * Returns the start key for a client's marker. A common prefix sorts before the keys under it,
     * so a marker among those keys skips all of them, as in S3.
     */
    public String startAfterMarker(String marker) {
        String common = commonPrefix(marker);
        return common == null ? marker : common;
    }
}
