package io.cyxcloud.events.identity;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.events.value.WrappedKey;
import java.util.List;

/** Events of {@code cyx.identity-events}. Gateways fold these events. */
public sealed interface IdentityEvent {
    /** An event about a user or its access keys. */
    sealed interface ForUser extends IdentityEvent {}

    /** An event about one access key. */
    sealed interface ForKey extends ForUser {
        String accessKey();
    }

    /** An event about policies, groups or roles. */
    sealed interface ForEntity extends IdentityEvent {
        long atMs();
    }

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
            implements ForKey {
        public AccessKeyCreated with(EncryptedSecret newSecret, AccessKeyStatus newStatus) {
            return new AccessKeyCreated(
                    commandId, user, ownerId, accessKey, newSecret, newStatus, limits, atMs);
        }
    }

    record AccessKeyStatusChanged(
            CommandId commandId, String user, String accessKey, AccessKeyStatus status, long atMs)
            implements ForKey {}

    /**
     * The data key of a secret is wrapped by a newer master key. Has no effect unless the secret's
     * key has the same nonce prefix, because the access key may have been created again.
     */
    record SecretRewrapped(CommandId commandId, String user, String accessKey, WrappedKey key)
            implements ForKey {}

    record AccessKeyDeleted(CommandId commandId, String user, String accessKey, long atMs)
            implements ForKey {}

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

    /**
     * One page of a snapshot, behind which the topic is truncated. It changes nothing. Other events
     * come between the pages, and each page is current at its own offset.
     *
     * @param from the first subject of the page's range, in ASCII order; empty on the first page
     * @param next the first subject of the next page; empty on the last page
     * @param events encoded events that create the state of the range
     */
    record IdentitiesRestated(String from, String next, List<Bytes> events)
            implements IdentityEvent {
        public IdentitiesRestated {
            events = List.copyOf(events);
        }

        public static String subjectOfKey(String accessKey) {
            return "key/" + accessKey;
        }
    }
}
