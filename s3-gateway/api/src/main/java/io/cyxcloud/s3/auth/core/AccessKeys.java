package io.cyxcloud.s3.auth.core;

import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyCreated;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyDeleted;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyStatusChanged;
import io.cyxcloud.events.identity.IdentityEvent.SecretRewrapped;
import io.cyxcloud.events.identity.IdentityEvent.UserCreated;
import io.cyxcloud.events.identity.IdentityEvent.UserDeleted;
import io.cyxcloud.events.identity.IdentityEvent.UserQuotaSet;
import io.cyxcloud.events.identity.IdentityLimits;
import io.cyxcloud.events.identity.KeyLimits;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.policy.core.IdentityPolicyStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Access keys, owner names and policies, folded from the identity events in log order. The decider
 * limits the number of keys to {@link IdentityLimits#KEYS_MAX}. One thread applies events, and any
 * thread may look up.
 */
public final class AccessKeys {
    /** An existing access key. Its secret is encrypted, as in the log. */
    public record StoredKey(
            String accessKey,
            EncryptedSecret secret,
            String ownerId,
            String userName,
            AccessKeyStatus status,
            KeyLimits limits) {}

    private final Map<String, StoredKey> keys = new ConcurrentHashMap<>();
    private final Map<String, String> displayNames = new ConcurrentHashMap<>();
    private final Set<String> tenants = ConcurrentHashMap.newKeySet();
    private final Map<String, Quota> quotas = new ConcurrentHashMap<>();
    private final IdentityPolicyStore entities = new IdentityPolicyStore();

    /**
     * Applies an event.
     *
     * @throws IllegalStateException if the event is inconsistent with the earlier ones
     */
    public void apply(IdentityEvent event) {
        if (event instanceof UserCreated user) {
            entities.markChanged(Entity.user(user.name()), user.atMs());
        }
        switch (event) {
            case IdentityEvent.IdentitiesRestated _ -> {}
            case IdentityEvent.ForEntity about -> entities.apply(about);
            case UserCreated created -> {
                displayNames.put(created.ownerId(), created.displayName());
                if (created.tenant()) {
                    tenants.add(created.ownerId());
                }
            }
            case UserDeleted deleted -> {
                displayNames.remove(deleted.ownerId());
                tenants.remove(deleted.ownerId());
                quotas.remove(deleted.ownerId());
                entities.apply(
                        new IdentityEvent.EntityDeleted(
                                deleted.commandId(), Entity.user(deleted.name()), deleted.atMs()));
            }
            case UserQuotaSet set -> quotas.put(set.ownerId(), set.quota());
            case AccessKeyCreated created -> {
                require(keys.size() < IdentityLimits.KEYS_MAX, event);
                require(!keys.containsKey(created.accessKey()), event);
                keys.put(
                        created.accessKey(),
                        new StoredKey(
                                created.accessKey(),
                                created.secret(),
                                created.ownerId(),
                                created.user(),
                                created.status(),
                                created.limits()));
            }
            case AccessKeyStatusChanged changed -> {
                StoredKey stored = keys.get(changed.accessKey());
                require(stored != null, event);
                keys.put(changed.accessKey(), with(stored, changed.status()));
            }
            case SecretRewrapped rewrapped ->
                    require(
                            keys.computeIfPresent(
                                            rewrapped.accessKey(),
                                            (_, stored) -> rewrapped(stored, rewrapped.key()))
                                    != null,
                            event);
            case AccessKeyDeleted deleted ->
                    require(keys.remove(deleted.accessKey()) != null, event);
        }
    }

    /** Returns all keys, active or not, in no particular order. */
    public List<StoredKey> all() {
        return List.copyOf(keys.values());
    }

    /** Returns a key, active or not. */
    public Optional<StoredKey> find(String accessKey) {
        return Optional.ofNullable(keys.get(accessKey));
    }

    /** Returns the key if it is active, and its user is not disabled. It may have expired. */
    public Optional<StoredKey> active(String accessKey) {
        return find(accessKey)
                .filter(key -> key.status() == AccessKeyStatus.ACTIVE)
                .filter(key -> !labels(Entity.user(key.userName())).disabled());
    }

    /** Returns the policies of the key's user and of its groups, restricted by the key's limits. */
    public IdentityPolicies policies(StoredKey key) {
        return entities.ofUser(key.userName()).restrictedBy(entities.ofKey(key.limits()));
    }

    /** Returns whether the key's user owns an account. */
    public boolean isTenant(StoredKey key) {
        return tenants.contains(key.ownerId());
    }

    /** Returns the policies of a role, or empty if no role has this name and id. */
    public Optional<IdentityPolicies> role(String name, String id) {
        return entities.ofRole(name, id);
    }

    /** Returns the current policies of a federated session. */
    public IdentityPolicies federated(List<String> policyNames) {
        return entities.ofPolicies(policyNames);
    }

    /**
     * Returns the time since which a principal has had its identity policies, in Unix ms. Whoever
     * holds the session of a role may not have had them before that session.
     */
    public long policiesSinceMs(Credential principal) {
        Session session = principal.session();
        if (session == null || !session.hasRole()) {
            return entities.changedMs(Entity.user(principal.userName()));
        }
        return Math.max(
                session.issuedMs(),
                session.federated()
                        ? entities.anyPolicyChangedMs()
                        : entities.changedMs(Entity.role(session.role())));
    }

    /** Returns the path and tags of a user or role. */
    public EntityLabels labels(Entity entity) {
        return entities.labels(entity);
    }

    /** Returns the display name of an owner, or null if there is no such user. */
    public @Nullable String displayName(String ownerId) {
        return displayNames.get(ownerId);
    }

    /** Returns the quota that applies to all buckets of an owner together. */
    public Quota quota(String ownerId) {
        return quotas.getOrDefault(ownerId, Quota.NONE);
    }

    private static StoredKey with(@Nullable StoredKey key, AccessKeyStatus status) {
        if (key == null) {
            throw new IllegalStateException("unknown access key");
        }
        return new StoredKey(
                key.accessKey(), key.secret(), key.ownerId(), key.userName(), status, key.limits());
    }

    private static StoredKey rewrapped(StoredKey key, WrappedKey dataKey) {
        return new StoredKey(
                key.accessKey(),
                key.secret().rewrapped(dataKey),
                key.ownerId(),
                key.userName(),
                key.status(),
                key.limits());
    }

    private static void require(boolean condition, IdentityEvent event) {
        if (!condition) {
            throw new IllegalStateException(
                    "identity event is inconsistent with the current state: " + event);
        }
    }
}
