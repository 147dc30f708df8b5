package io.cyxcloud.s3.policy.core;

import io.cyxcloud.events.identity.Entity;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The current users and roles of root's account, against which a new policy's principals are
 * resolved.
 *
 * @param account the owner id of the account
 * @param ids the id of each member
 */
public record AccountMembers(String account, Map<Entity, String> ids) {
    /** For a gateway that knows no identities, and so has no members to name. */
    public static final AccountMembers NONE = new AccountMembers("", Map.of());

    public AccountMembers {
        ids = Map.copyOf(ids);
    }

    /**
     * Returns the id of the member that a principal names, or empty for another kind of principal.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedPolicy if there is no such member,
     *     because the grant would never apply
     */
    Optional<String> resolve(Principals.Named principal) {
        Entity entity = principal.entity();
        if (entity == null || !AccountId.identifies(principal.ownerId(), account)) {
            return Optional.empty();
        }
        String id = ids.get(entity);
        if (id == null) {
            throw PolicyJson.malformed(
                    "Invalid principal in policy: the account has no %s %s"
                            .formatted(
                                    entity.kind().name().toLowerCase(Locale.ROOT), entity.name()));
        }
        return Optional.of(id);
    }
}
