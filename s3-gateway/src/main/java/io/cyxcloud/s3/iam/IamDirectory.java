package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.s3.identity.SessionTokens;

import java.util.List;
import java.util.Optional;

/**
 * Reads and changes the current users, groups, roles and policies. Calls block and are thread-safe.
 * They throw {@link io.cyxcloud.placement.api.MetadataUnavailableException} if metadata is
 * unreachable.
 */
public interface IamDirectory {
    IdentityReply execute(IdentityCommand command);

    /** Returns all users, sorted by name. */
    List<UserRow> users();

    /** Returns all entities of one kind, sorted by name. The rows do not include access keys. */
    List<EntityRow> entities(EntityKind kind);

    /** Returns one entity, or empty if it has no row, like a user without policies. */
    Optional<EntityRow> entity(Entity entity);

    /** Encrypts a secret key for storage in the event log. */
    EncryptedSecret encrypt(AccessKeyPair pair);

    /** Returns the issuer of session tokens for temporary credentials. */
    SessionTokens sessions();

    /** Returns the verifier of tokens from external identity providers. */
    default WebIdentities webIdentities() {
        return WebIdentities.NONE;
    }
}
