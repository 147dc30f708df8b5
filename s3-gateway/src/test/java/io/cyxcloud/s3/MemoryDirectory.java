package io.cyxcloud.s3;

import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityCommand.CreateAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.CreateUser;
import io.cyxcloud.events.identity.IdentityCommand.DeleteAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.DeleteUser;
import io.cyxcloud.events.identity.IdentityCommand.SetAccessKeyStatus;
import io.cyxcloud.events.identity.IdentityCommand.SetAttachment;
import io.cyxcloud.events.identity.IdentityCommand.SetMembership;
import io.cyxcloud.events.identity.IdentityCommand.SetUserQuota;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.EntityChanged;
import io.cyxcloud.events.identity.IdentityEvent.EntityDeleted;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.placement.identity.core.EntityDecider;
import io.cyxcloud.placement.identity.core.EntityState;
import io.cyxcloud.placement.identity.core.IdentityDecider;
import io.cyxcloud.placement.identity.core.IdentityFold;
import io.cyxcloud.placement.identity.core.IdentityState;
import io.cyxcloud.placement.runtime.core.Decision;
import io.cyxcloud.s3.auth.core.AccessKeys;
import io.cyxcloud.s3.iam.IamDirectory;
import io.cyxcloud.s3.iam.WebIdentities;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.s3.identity.SessionTokens;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An in-memory IAM directory that uses the real deciders and updates the gateway's keys
 * synchronously.
 */
final class MemoryDirectory implements IamDirectory {
    private final Map<String, UserRow> users = new TreeMap<>();
    private final Map<Entity, EntityRow> entities =
            new TreeMap<>(Comparator.comparing(Entity::kind).thenComparing(Entity::name));
    private final AccessKeys accessKeys;
    private final SecretCipher secrets;
    private final WebIdentities webIdentities;

    MemoryDirectory(AccessKeys accessKeys, SecretCipher secrets, WebIdentities webIdentities) {
        this.webIdentities = webIdentities;
        this.accessKeys = accessKeys;
        this.secrets = secrets;
    }

    @Override
    public WebIdentities webIdentities() {
        return webIdentities;
    }

    @Override
    public synchronized IdentityReply execute(IdentityCommand command) {
        Decision<IdentityEvent, IdentityReply> decision =
                switch (command) {
                    case IdentityCommand.ForUser about ->
                            IdentityDecider.decide(state(about), about);
                    case IdentityCommand.ForEntity about ->
                            EntityDecider.decide(state(about), about);
                };
        for (IdentityEvent event : decision.events()) {
            fold(event);
            accessKeys.apply(event);
        }
        return decision.reply();
    }

    private void fold(IdentityEvent event) {
        switch (event) {
            case IdentityEvent.ForUser about -> {
                String name = IdentityFold.user(about);
                IdentityFold.apply(users.get(name), about)
                        .ifPresentOrElse(row -> users.put(name, row), () -> users.remove(name));
            }
            case EntityChanged changed -> entities.put(changed.row().entity(), changed.row());
            case EntityDeleted deleted -> entities.remove(deleted.entity());
        }
    }

    private IdentityState state(IdentityCommand.ForUser command) {
        UserRow user =
                switch (command) {
                    case CreateUser create -> users.get(create.name());
                    case DeleteUser delete -> users.get(delete.name());
                    case SetUserQuota set -> users.get(set.name());
                    case CreateAccessKey create -> users.get(create.user());
                    case SetAccessKeyStatus set -> keyOwner(set.accessKey());
                    case DeleteAccessKey delete -> keyOwner(delete.accessKey());
                };
        boolean hasPolicies = user != null && entities.containsKey(Entity.user(user.name()));
        return new IdentityState(null, user, false, users.size(), hasPolicies);
    }

    private EntityState state(IdentityCommand.ForEntity command) {
        Entity entity = command.entity();
        UserRow user = entity.kind() == EntityKind.USER ? users.get(entity.name()) : null;
        EntityRow row =
                user == null
                        ? entities.get(entity)
                        : entities.getOrDefault(
                                entity,
                                EntityRow.of(entity, user.ownerId(), "", "", user.createdMs()));
        Entity other =
                switch (command) {
                    case SetAttachment set -> Entity.policy(set.policy());
                    case SetMembership set -> Entity.group(set.group());
                    default -> entity;
                };
        return new EntityState(
                null, row, entities.containsKey(other), entities.size(), isUsed(entity));
    }

    private boolean isUsed(Entity entity) {
        return entities.values().stream()
                .anyMatch(row ->
                        entity.kind() == EntityKind.GROUP
                                ? row.groups().contains(entity.name())
                                : row.attached().contains(entity.name()));
    }

    private @Nullable UserRow keyOwner(String accessKey) {
        return users.values().stream()
                .filter(user ->
                        user.keys().stream().anyMatch(key -> key.accessKey().equals(accessKey)))
                .findFirst()
                .orElse(null);
    }

    @Override
    public synchronized List<UserRow> users() {
        return List.copyOf(users.values());
    }

    @Override
    public synchronized List<EntityRow> entities(EntityKind kind) {
        return entities.values().stream().filter(row -> row.entity().kind() == kind).toList();
    }

    @Override
    public synchronized Optional<EntityRow> entity(Entity entity) {
        return Optional.ofNullable(entities.get(entity));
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
