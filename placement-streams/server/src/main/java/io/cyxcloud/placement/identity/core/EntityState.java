package io.cyxcloud.placement.identity.core;

import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityReply;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state needed to decide a command about a policy, group or role.
 *
 * @param previousReply the original reply if the command is a retry, otherwise null
 * @param row the entity that the command addresses; an existing user always has a row, possibly a
 *     bare one
 * @param targetExists whether the policy to attach or the group to join exists
 * @param count the number of entities of this kind; set only for create commands
 * @param isUsed whether the group has members or the managed policy is attached; set only for
 *     delete commands
 */
public record EntityState(
        @Nullable IdentityReply previousReply,
        @Nullable EntityRow row,
        boolean targetExists,
        int count,
        boolean isUsed) {
    /** Returns the row of an entity that is known to exist. */
    EntityRow requireRow() {
        return Objects.requireNonNull(row, "row");
    }
}
