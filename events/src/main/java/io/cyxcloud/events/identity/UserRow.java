package io.cyxcloud.events.identity;

import io.cyxcloud.events.value.Quota;
import java.util.List;

/**
 * The stored state of an existing user.
 *
 * @param ownerId owner id of the user's buckets
 * @param keys the user's access keys, in creation order
 * @param quota quota for all of the user's buckets combined
 */
public record UserRow(
        String name,
        String displayName,
        String ownerId,
        long createdMs,
        List<AccessKeyRow> keys,
        Quota quota) {
    public UserRow {
        keys = List.copyOf(keys);
    }

    /** Creates a row without a quota. */
    public UserRow(
            String name,
            String displayName,
            String ownerId,
            long createdMs,
            List<AccessKeyRow> keys) {
        this(name, displayName, ownerId, createdMs, keys, Quota.NONE);
    }
}
