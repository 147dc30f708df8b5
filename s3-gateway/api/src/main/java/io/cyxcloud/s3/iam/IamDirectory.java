package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.log.AuditLog;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.placement.client.IdentityClient;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.s3.identity.SessionTokens;
import io.cyxcloud.s3.policy.core.AccountMembers;
import io.cyxcloud.s3.policy.core.BuiltInPolicies;
import io.cyxcloud.s3.request.MinioApi;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and changes the current users, groups, roles and policies. Calls block and are thread-safe.
 * They throw {@link io.cyxcloud.placement.api.MetadataUnavailableException} if metadata is
 * unreachable. Does not own its dependencies.
 *
 * @param secrets encrypts secrets with the gateways' master key
 * @param webIdentities verifies tokens from external identity providers
 */
public record IamDirectory(
        IdentityClient identities,
        SecretCipher secrets,
        WebIdentities webIdentities,
        AuditLog audit,
        MinioApi minio) {
    IdentityReply execute(IdentityCommand command) {
        return identities.execute(command);
    }

    /** Returns all users, sorted by name. */
    List<UserRow> users() {
        return identities.users();
    }

    /** Returns the members of root's account, whose owner id is given. */
    AccountMembers members(String account) {
        Map<Entity, String> ids = new HashMap<>();
        users().stream()
                .filter(user -> !user.tenant())
                .forEach(user -> ids.put(Entity.user(user.name()), user.ownerId()));
        entities(EntityKind.ROLE).forEach(role -> ids.put(role.entity(), role.id()));
        return new AccountMembers(account, ids);
    }

    /** Returns all entities of one kind, sorted by name. The rows do not include access keys. */
    List<EntityRow> entities(EntityKind kind) {
        return identities.entities(kind);
    }

    /**
     * Returns one entity or built-in policy, or empty if it has no row, like a user without
     * policies.
     */
    Optional<EntityRow> entity(Entity entity) {
        return identities
                .entity(entity)
                .or(() ->
                        entity.kind() == EntityKind.POLICY
                                ? BuiltInPolicies.find(entity.name())
                                : Optional.empty());
    }

    /** Encrypts a secret key for storage in the event log. */
    EncryptedSecret encrypt(AccessKeyPair pair) {
        return secrets.encrypt(pair.accessKey(), pair.secret());
    }

    /** Returns the issuer of session tokens for temporary credentials. */
    SessionTokens sessions() {
        return new SessionTokens(secrets);
    }
}
