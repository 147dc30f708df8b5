package io.cyxcloud.events.identity;

import io.cyxcloud.events.value.Quota;
import java.util.List;

/**
 * The stored state of an existing user.
 *
 * @param ownerId the user's id, and the owner id of a tenant's account
 * @param tenant whether the user owns a separate account; otherwise it is a member of root's
 * @param keys the user's access keys, in creation order
 * @param quota quota for all of a tenant's buckets combined
 */
public record UserRow(
        String name,
        String displayName,
        String ownerId,
        boolean tenant,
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
            boolean tenant,
            long createdMs,
            List<AccessKeyRow> keys) {
        this(name, displayName, ownerId, tenant, createdMs, keys, Quota.NONE);
    }

    /** Returns the owner id of the user's account, given that of root's. */
    public String account(String rootAccount) {
        return tenant ? ownerId : rootAccount;
    }
}
