package io.cyxcloud.placement.identity.core;

import io.cyxcloud.events.identity.IdentityEvent.AccessKeyCreated;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.UserRow;
import org.jspecify.annotations.Nullable;

/**
 * The state needed to decide a command about a user or an access key.
 *
 * @param previousReply the original reply if the command is a retry, otherwise null
 * @param user the user that the command addresses, or the owner of the access key that it addresses
 * @param accessKeyTaken whether the access key to create already exists
 * @param count the number of users or of access keys; set only for a command that creates one
 * @param hasPolicies whether the user has policies or group memberships; set only for a command
 *     that deletes the user
 * @param keyPolicyChars the total length of all keys' policies; set only when a key is created or
 *     edited
 * @param key the current state of the access key; set only when it is edited
 */
public record IdentityState(
        @Nullable IdentityReply previousReply,
        @Nullable UserRow user,
        boolean accessKeyTaken,
        int count,
        boolean hasPolicies,
        long keyPolicyChars,
        @Nullable AccessKeyCreated key) {
    /** Creates the state for a command that edits no key. */
    public IdentityState(
            @Nullable IdentityReply previousReply,
            @Nullable UserRow user,
            boolean accessKeyTaken,
            int count,
            boolean hasPolicies,
            long keyPolicyChars) {
        this(previousReply, user, accessKeyTaken, count, hasPolicies, keyPolicyChars, null);
    }
}
