package io.cyxcloud.events.identity;

import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.events.value.WrappedKey;

/**
 * Events of {@code cyx.identity-events}. Gateways fold these events, and no other state contains
 * the secrets.
 */
public sealed interface IdentityEvent {
    /** An event about a user or its access keys. */
    sealed interface ForUser extends IdentityEvent {}

    /** An event about policies, groups or roles. */
    sealed interface ForEntity extends IdentityEvent {}

    record UserCreated(
            CommandId commandId,
            String name,
            String displayName,
            String ownerId,
            boolean tenant,
            long atMs)
            implements ForUser {}

    record UserDeleted(CommandId commandId, String name, String ownerId, long atMs)
            implements ForUser {}

    record UserQuotaSet(CommandId commandId, String name, String ownerId, Quota quota, long atMs)
            implements ForUser {}

    record AccessKeyCreated(
            CommandId commandId,
            String user,
            String ownerId,
            String accessKey,
            EncryptedSecret secret,
            AccessKeyStatus status,
            KeyLimits limits,
            long atMs)
            implements ForUser {}

    record AccessKeyStatusChanged(
            CommandId commandId, String user, String accessKey, AccessKeyStatus status, long atMs)
            implements ForUser {}

    /**
     * The data key of a secret is wrapped by a newer master key. Has no effect unless the secret's
     * key has the same nonce prefix, because the access key may have been created again.
     */
    record SecretRewrapped(CommandId commandId, String user, String accessKey, WrappedKey key)
            implements ForUser {}

    record AccessKeyDeleted(CommandId commandId, String user, String accessKey, long atMs)
            implements ForUser {}

    /**
     * A user, group, role or managed policy was created or changed.
     *
     * @param row the entity's new state
     */
    record EntityChanged(CommandId commandId, EntityRow row, long atMs) implements ForEntity {}

    /**
     * A group, role or managed policy was deleted, or a user no longer has any policies, groups or
     * labels.
     */
    record EntityDeleted(CommandId commandId, Entity entity, long atMs) implements ForEntity {}
}
