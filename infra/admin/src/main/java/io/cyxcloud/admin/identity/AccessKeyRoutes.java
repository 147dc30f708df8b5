package io.cyxcloud.admin.identity;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.backup.checkpoint.FoldCommits;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.IdentityCommand.CreateAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.DeleteAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.EditAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.SetAccessKeyStatus;
import io.cyxcloud.events.identity.KeyLimits;
import io.cyxcloud.events.identity.KeyNotes;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.runtime.config.sections.KeySection;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.auth.core.AccessKeys;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.s3.identity.IdentityFollower;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.protocol.core.Hashes;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Implements the endpoints for access keys. */
record AccessKeyRoutes(Identities identities) {

    /** The end of the year 9999. Clients cannot show later times. */
    private static final long EXPIRES_MS_MAX = 253_402_300_799_999L;

    List<Route<?, ?>> routes() {
        return List.of(
                new Route<>(
                        UserApi.LIST_KEYS,
                        user -> identities.arn(Entity.user(user.name())),
                        (_, user) -> list(identities.user(user.name()))),
                new Route<>(
                        UserApi.CREATE_KEY,
                        key -> identities.arn(Entity.user(key.name())),
                        this::create),
                new Route<>(
                        UserApi.GET_KEY_POLICY,
                        key -> userArn(key.accessKey()),
                        (_, key) -> policy(key.accessKey())),
                new Route<>(
                        UserApi.COMPARE_KEY,
                        key -> userArn(key.accessKey()),
                        (_, key) -> compare(key)),
                new Route<>(UserApi.UPDATE_KEY, key -> userArn(key.accessKey()), this::update),
                new Route<>(UserApi.DELETE_KEY, key -> userArn(key.accessKey()), this::delete),
                new Route<>(
                        UserApi.EDIT_KEY,
                        key -> userArn(key.accessKey()),
                        (caller, key) -> {
                            caller.require(UserApi.CREATE_KEY.action(), userArn(key.accessKey()));
                            return edit(caller, key);
                        }),
                Route.of(
                        UserApi.EDIT_OWN_KEY,
                        (caller, key) -> {
                            var _ = self(caller, UserApi.CREATE_KEY);
                            requireOwn(self(caller, UserApi.EDIT_KEY), key.accessKey());
                            return edit(caller, key);
                        }),
                Route.of(
                        UserApi.ADD_OWN_KEY,
                        (caller, key) -> {
                            if (!self(caller, UserApi.CREATE_KEY).name().equals(key.name())) {
                                throw AdminException.invalid("name: give your own user name");
                            }
                            return create(caller, key);
                        }),
                Route.of(
                        UserApi.LIST_OWN_KEYS,
                        (caller, _) -> list(self(caller, UserApi.LIST_KEYS))),
                Route.of(
                        UserApi.CREATE_OWN_KEY,
                        (caller, _) -> {
                            String user = self(caller, UserApi.CREATE_KEY).name();
                            return create(
                                    caller, new UserApi.NewKey(user, null, null, null, null, null));
                        }),
                Route.of(
                        UserApi.UPDATE_OWN_KEY,
                        (caller, key) -> {
                            requireOwn(self(caller, UserApi.UPDATE_KEY), key.accessKey());
                            return update(caller, key);
                        }),
                Route.of(
                        UserApi.DELETE_OWN_KEY,
                        (caller, key) -> {
                            requireOwn(self(caller, UserApi.DELETE_KEY), key.accessKey());
                            return delete(caller, key);
                        }));
    }

    static UserApi.KeyList list(UserRow user) {
        return new UserApi.KeyList(
                user.keys().stream()
                        .map(key ->
                                new UserApi.Key(
                                        key.accessKey(),
                                        key.status(),
                                        key.createdMs(),
                                        key.expiresMs(),
                                        key.restricted()))
                        .toList());
    }

    private String userArn(String accessKey) {
        return identities.registry().users().stream()
                .filter(user -> has(user, accessKey))
                .findFirst()
                .map(user -> identities.arn(Entity.user(user.name())))
                .orElse("*");
    }

    /** Returns the caller's user, unless its policies deny the action of the general endpoint. */
    private UserRow self(Caller caller, Endpoint<?, ?> general) {
        Credential credential = caller.credential();
        if (credential.root()) {
            throw AdminException.invalid(
                    "the root key belongs to no user; it is set in the file gateway.credentials");
        }
        if (credential.session() != null) {
            throw AdminException.denied(
                    "temporary credentials cannot manage their own access keys; use a user's key pair");
        }
        for (String action : List.of(general.action(), UserApi.LIST_OWN_KEYS.action())) {
            if (caller.isDenied(action, credential.arn())) {
                throw caller.denial(action, credential.arn());
            }
        }
        return identities
                .findUser(credential.userName())
                .filter(user -> user.ownerId().equals(credential.ownerId()))
                .orElseThrow(() -> AdminException.unauthenticated("your user has been deleted"));
    }

    private static boolean has(UserRow user, String accessKey) {
        return user.keys().stream().anyMatch(key -> key.accessKey().equals(accessKey));
    }

    private static void requireOwn(UserRow user, String accessKey) {
        if (!has(user, accessKey)) {
            throw AdminException.notFound("you have no access key " + accessKey);
        }
    }

    private AccessKeyPair pair(@Nullable String accessKey, @Nullable String secret) {
        if (accessKey == null && secret == null) {
            return AccessKeyPair.generate();
        }
        if (accessKey == null || secret == null) {
            throw AdminException.invalid("give both the access key and its secret, or neither");
        }
        AccessKeyPair.requireValid(accessKey, secret);
        if (accessKey.equals(
                RootCredentials.read(identities.cluster().config().gateway().credentials())
                        .accessKey())) {
            throw AdminException.duplicate(
                    "access key " + accessKey + " already exists: choose another name");
        }
        return new AccessKeyPair(accessKey, secret);
    }

    private static KeyLimits limits(
            @Nullable String policy,
            @Nullable Long expiresMs,
            @Nullable KeyNotes notes,
            long nowMs) {
        if (expiresMs != null && (expiresMs <= nowMs || expiresMs > EXPIRES_MS_MAX)) {
            throw AdminException.invalid(
                    "the expiry must be in the future, and before the year 10000");
        }
        return new KeyLimits(
                policy == null ? "" : IdentityPolicies.check(policy),
                expiresMs == null ? 0 : expiresMs,
                Objects.requireNonNullElse(notes, KeyNotes.NONE));
    }

    private UserApi.CreatedKey create(Caller caller, UserApi.NewKey key) throws IOException {
        AccessKeyPair pair = pair(key.accessKey(), key.secret());
        KeyLimits limits = limits(key.policy(), key.expiresMs(), key.notes(), caller.nowMs());
        EncryptedSecret secret = identities.registry().encryptSecret(pair);
        var _ =
                identities.execute(id ->
                        new CreateAccessKey(
                                id,
                                key.name(),
                                pair.accessKey(),
                                secret,
                                Objects.requireNonNullElse(key.status(), AccessKeyStatus.ACTIVE),
                                limits,
                                caller.nowMs()));
        return new UserApi.CreatedKey(pair.accessKey(), pair.secret());
    }

    private None edit(Caller caller, UserApi.KeyEdit key) throws IOException {
        KeyLimits limits =
                limits(
                        "".equals(key.policy()) ? null : key.policy(),
                        Objects.equals(key.expiresMs(), 0L) ? null : key.expiresMs(),
                        key.notes(),
                        caller.nowMs());
        String policy = key.policy() == null ? null : limits.policy();
        EncryptedSecret secret =
                key.secret() == null
                        ? null
                        : identities.registry().encryptSecret(pair(key.accessKey(), key.secret()));
        return identities.change(id ->
                new EditAccessKey(
                        id,
                        key.accessKey(),
                        secret,
                        policy,
                        key.expiresMs(),
                        caller.nowMs(),
                        key.notes()));
    }

    /** Reads the log, because a user's row is too small for the policies of all its keys. */
    private Optional<AccessKeys.StoredKey> stored(String accessKey)
            throws IOException, InterruptedException {
        ProcessContext context = identities.cluster().context();
        FoldCommits.awaitEvents(context.kafka(), AggregateKind.IDENTITY);
        return IdentityFollower.readOnce(context.kafka()).all().stream()
                .filter(key -> key.accessKey().equals(accessKey))
                .findFirst();
    }

    private UserApi.KeyMatch compare(UserApi.KeyDigest given)
            throws IOException, InterruptedException {

        SecretCipher secrets =
                new SecretCipher(KeySection.openExisting(identities.cluster().config().ingest()));
        String name = given.accessKey();
        return new UserApi.KeyMatch(
                stored(name)
                        .map(key ->
                                UserApi.KeyDigest.of(
                                        name,
                                        secrets.decrypt(name, key.secret()),
                                        key.limits().policy()))
                        .filter(own -> Hashes.constantTimeEquals(own.digest(), given.digest()))
                        .isPresent());
    }

    private UserApi.KeyPolicy policy(String accessKey) throws IOException, InterruptedException {
        String policy =
                stored(accessKey)
                        .orElseThrow(() ->
                                AdminException.notFound("there is no access key " + accessKey))
                        .limits()
                        .policy();
        return new UserApi.KeyPolicy(policy.isEmpty() ? null : policy);
    }

    private UserApi.Name update(Caller caller, UserApi.KeyChange key) {
        return new UserApi.Name(
                identities
                        .changeUser(id ->
                                new SetAccessKeyStatus(
                                        id, key.accessKey(), key.status(), caller.nowMs()))
                        .name());
    }

    private UserApi.Name delete(Caller caller, UserApi.KeyId key) {
        return new UserApi.Name(
                identities
                        .changeUser(id -> new DeleteAccessKey(id, key.accessKey(), caller.nowMs()))
                        .name());
    }
}
