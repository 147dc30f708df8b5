package io.cyxcloud.s3.identity;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.s3.auth.core.AccessKeys;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.auth.core.Session;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.policy.core.Statement;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the root key and users' access keys. The root key always works. Until the users are
 * loaded, other keys get ServiceUnavailable rather than being reported as unknown. Secrets are
 * decrypted per request and not cached. Thread-safe.
 */
public final class UserCredentials implements Credentials {
    private final Credential root;
    private final SecretCipher secrets;
    private final SessionTokens tokens;
    private volatile @Nullable AccessKeys users;
    private volatile BooleanSupplier isCurrent = () -> true;

    public UserCredentials(Credential root, SecretCipher secrets) {
        this.root = root;
        this.secrets = secrets;
        this.tokens = new SessionTokens(secrets);
    }

    /**
     * Publishes the users.
     *
     * @param known the live fold of identity events, or null if it is unavailable
     */
    public void setUsers(@Nullable AccessKeys known) {
        users = known;
    }

    /** Treats the users as unavailable whenever a condition is false. It must not block. */
    void acceptUsersWhile(BooleanSupplier condition) {
        isCurrent = condition;
    }

    @Override
    public Optional<Credential> find(String accessKey) {
        if (accessKey.equals(root.accessKey())) {
            return Optional.of(root);
        }
        AccessKeys known = requireUsers();
        return known.active(accessKey)
                .map(key ->
                        Credential.user(
                                        accessKey,
                                        secrets.decrypt(accessKey, key.secret()),
                                        key.ownerId(),
                                        key.userName(),
                                        owner(key.ownerId()).displayName())
                                .inAccount(known.isTenant(key) ? key.ownerId() : root.account())
                                .with(known.policies(key))
                                .with(known.labels(Entity.user(key.userName()))));
    }

    /** Returns a user's key, active or not. Throws like {@link #find}. */
    public Optional<AccessKeys.StoredKey> stored(String accessKey) {
        return requireUsers().find(accessKey);
    }

    public String rootAccessKey() {
        return root.accessKey();
    }

    private AccessKeys requireUsers() {
        AccessKeys known = users;
        if (known == null || !isCurrent.getAsBoolean()) {
            throw S3Error.SERVICE_UNAVAILABLE.failure(
                    "The gateway has not read all access keys yet. Please try again.");
        }
        return known;
    }

    /** A key that was revoked since its lookup counts as expired. */
    @Override
    public long expiresMs(Credential credential) {
        Session session = credential.session();
        String accessKey = session == null ? credential.accessKey() : session.sourceId();
        if (accessKey.isEmpty() || accessKey.equals(root.accessKey())) {
            return Long.MAX_VALUE;
        }
        return requireUsers()
                .active(accessKey)
                .map(key -> key.limits().expiresMs())
                .map(expiresMs -> expiresMs == 0 ? Long.MAX_VALUE : expiresMs)
                .orElse(0L);
    }

    /**
     * A temporary key is valid only while its source access key and its role, if any, are. It keeps
     * the restrictions of the source key.
     */
    @Override
    public Credential temporary(String accessKey, String token, long nowMs) {
        SessionToken known = tokens.decrypt(accessKey, token);
        if (nowMs >= known.expiresMs()) {
            throw S3Error.EXPIRED_TOKEN.failure();
        }
        Session session = known.session();
        List<List<Statement>> restrictions = List.of();
        if (session.hasSource()) {
            Credential source =
                    find(session.sourceId())
                            .filter(session::wasCreatedBy)
                            .orElseThrow(S3Error.INVALID_TOKEN::failure);
            if (!session.hasRole() && !source.ownerId().equals(known.ownerId())) {
                throw S3Error.INVALID_TOKEN.failure(); // the source key now belongs to another user
            }
            if (nowMs >= expiresMs(source)) {
                throw S3Error.EXPIRED_TOKEN.failure();
            }
            restrictions = source.policies().restrictions();
            if (session.delegated()) {
                Credential limited =
                        source.temporary(accessKey, known.secret(), session).limitedToS3();
                return limited.with(limited.policies().withSessionPolicy(known.policy()));
            }
            if (!session.hasRole()) {
                return source.temporary(accessKey, known.secret(), session);
            }
        }
        AccessKeys read = requireUsers();
        if (session.federated()) {

            return Credential.role(
                    accessKey,
                    known.secret(),
                    known.ownerId(),
                    root.account(),
                    session,
                    read.federated(known.policyNames()));
        }
        IdentityPolicies policies =
                read.role(session.role(), known.ownerId())
                        .orElseThrow(S3Error.INVALID_TOKEN::failure)
                        .restrictedBy(restrictions);
        return Credential.role(
                        accessKey,
                        known.secret(),
                        known.ownerId(),
                        root.account(),
                        session,
                        policies.withSessionPolicy(known.policy()))
                .with(read.labels(Entity.role(session.role())));
    }

    /** See {@link AccessKeys#policiesSinceMs}. */
    public long policiesSinceMs(Credential principal) {
        return requireUsers().policiesSinceMs(principal);
    }

    @Override
    public Quota quota(String ownerId) {
        AccessKeys known = users;
        return known == null ? Quota.NONE : known.quota(ownerId);
    }

    @Override
    public Owner owner(String ownerId) {
        AccessKeys known = users;
        String name =
                ownerId.equals(root.ownerId())
                        ? root.displayName()
                        : known == null ? null : known.displayName(ownerId);
        return new Owner(ownerId, name == null ? ownerId : name);
    }
}
