package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.placement.client.IdentityClient;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.s3.identity.SessionTokens;

import java.util.List;
import java.util.Optional;

/**
 * The IAM directory backed by a cluster's identity events. Does not own its dependencies.
 *
 * @param secrets encrypts secrets with the gateways' master key
 */
public record ClusterIamDirectory(
        IdentityClient identities, SecretCipher secrets, WebIdentities webIdentities)
        implements IamDirectory {
    @Override
    public IdentityReply execute(IdentityCommand command) {
        return identities.execute(command);
    }

    @Override
    public List<UserRow> users() {
        return identities.users();
    }

    @Override
    public List<EntityRow> entities(EntityKind kind) {
        return identities.entities(kind);
    }

    @Override
    public Optional<EntityRow> entity(Entity entity) {
        return identities.entity(entity);
    }

    @Override
    public EncryptedSecret encrypt(AccessKeyPair pair) {
        return secrets.encrypt(pair.accessKey(), pair.secret());
    }

    @Override
    public SessionTokens sessions() {
        return new SessionTokens(secrets);
    }
}
