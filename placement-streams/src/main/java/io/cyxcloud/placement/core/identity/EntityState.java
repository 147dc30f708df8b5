package io.cyxcloud.placement.core.identity;

import io.cyxcloud.events.query.IdentityReply;
import io.cyxcloud.events.state.EntityRow;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state needed to decide a command about a policy, group or role.
 * @param decided the original reply if the command is a retry, otherwise null
 * @param row the entity that the command addresses; an existing user always has a row, possibly a bare one
 * @param otherIsThere whether the policy to attach or the group to join exists
 * @param count the number of entities of this kind; set only for create commands
 * @param isUsed whether the group has members or the managed policy is attached; set only for delete commands
 */
public record EntityState(
        @Nullable IdentityReply decided,
        @Nullable EntityRow row,
        boolean otherIsThere,
        int count,
        boolean isUsed) {
    /**
 * Returns the row of an entity that is known to exist.
 */
    EntityRow present() {
        return Objects.requireNonNull(row, "row");
    }
}
