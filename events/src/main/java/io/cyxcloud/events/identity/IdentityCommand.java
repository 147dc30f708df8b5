package io.cyxcloud.events.identity;

import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.events.value.WrappedKey;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Commands of {@code cyx.identity-commands}. Times are Unix ms from the sender's clock. */
public sealed interface IdentityCommand {
    CommandId commandId();

    /** Returns the entity name or access key that the command targets, which is the record key. */
    String subject();

    /** A command about a user or its access keys. */
    sealed interface ForUser extends IdentityCommand {}

    /** A command about policies, groups or roles. */
    sealed interface ForEntity extends IdentityCommand {
        /** Returns the entity that the command changes. */
        Entity entity();

        long atMs();

        @Override
        default String subject() {
            return entity().name();
        }
    }

    /**
     * Creates a user under an unused name.
     *
     * @param ownerId the user's id, and the owner id of a tenant's account: 64 random hex digits,
     *     never reused, so that a later user with the same name inherits nothing
     * @param tenant whether the user owns a separate account; otherwise it is a member of root's
     */
    record CreateUser(
            CommandId commandId,
            String name,
            String displayName,
            String ownerId,
            boolean tenant,
            long atMs)
            implements ForUser {
        @Override
        public String subject() {
            return name;
        }
    }

    /**
     * Deletes a user that has no access keys, policies or groups. A tenant's buckets remain
     * accessible to the root key.
     */
    record DeleteUser(CommandId commandId, String name, long atMs) implements ForUser {
        @Override
        public String subject() {
            return name;
        }
    }

    /** Sets the quota for all of a tenant's buckets combined. */
    record SetUserQuota(CommandId commandId, String name, Quota quota, long atMs)
            implements ForUser {
        @Override
        public String subject() {
            return name;
        }
    }

    /**
     * Creates an access key for a user.
     *
     * @param accessKey access key id, generated or chosen by the sender, like the secret
     */
    record CreateAccessKey(
            CommandId commandId,
            String user,
            String accessKey,
            EncryptedSecret secret,
            AccessKeyStatus status,
            KeyLimits limits,
            long atMs)
            implements ForUser {

        @Override
        public String subject() {
            return accessKey;
        }
    }

    /**
     * Replaces an access key in one step. A null part keeps its value, as do the status and the
     * creation time. See {@link KeyLimits} for the policy and the expiry. The source in the notes
     * changes with the policy, and only then.
     */
    record EditAccessKey(
            CommandId commandId,
            String accessKey,
            @Nullable EncryptedSecret secret,
            @Nullable String policy,
            @Nullable Long expiresMs,
            long atMs,
            @Nullable KeyNotes notes)
            implements ForUser {
        @Override
        public String subject() {
            return accessKey;
        }
    }

    record SetAccessKeyStatus(
            CommandId commandId, String accessKey, AccessKeyStatus status, long atMs)
            implements ForUser {
        @Override
        public String subject() {
            return accessKey;
        }
    }

    /**
     * Replaces the wrapped data key of an access key's secret with the same data key under a newer
     * master key. The sender vouches for it.
     */
    record RewrapSecret(CommandId commandId, String accessKey, WrappedKey key) implements ForUser {
        @Override
        public String subject() {
            return accessKey;
        }
    }

    record DeleteAccessKey(CommandId commandId, String accessKey, long atMs) implements ForUser {
        @Override
        public String subject() {
            return accessKey;
        }
    }

    /**
     * Creates a group, role or managed policy under a name that is unused within its kind.
     *
     * @param id random id chosen by the sender and never reused; 64 hex digits for a role
     * @param document JSON of a managed policy, or of a role's trust policy; otherwise empty
     * @param source see {@link EntityRow#source}
     */
    record CreateEntity(
            CommandId commandId,
            Entity entity,
            String id,
            String description,
            String document,
            long atMs,
            String source)
            implements ForEntity {
        public CreateEntity(
                CommandId commandId,
                Entity entity,
                String id,
                String description,
                String document,
                long atMs) {
            this(commandId, entity, id, description, document, atMs, "");
        }
    }

    /** Deletes a group, role or managed policy that nothing depends on. */
    record DeleteEntity(CommandId commandId, Entity entity, long atMs) implements ForEntity {}

    /** Replaces the document of a managed policy or the trust policy of a role. */
    record ReplaceDocument(
            CommandId commandId, Entity entity, String document, long atMs, String source)
            implements ForEntity {}

    /**
     * Sets or removes an inline policy of a user, group or role.
     *
     * @param document policy JSON; null to remove the policy
     */
    record SetInlinePolicy(
            CommandId commandId, Entity entity, String policy, @Nullable String document, long atMs)
            implements ForEntity {}

    /** Attaches a managed policy to a user, group or role, or detaches it. */
    record SetAttachment(
            CommandId commandId, Entity entity, String policy, boolean attached, long atMs)
            implements ForEntity {}

    /**
     * Changes the path, the tags or the status of an entity.
     *
     * @param path the new path; null to keep it
     * @param set tags to add or replace
     * @param remove keys of the tags to remove
     * @param disabled null to keep the status
     */
    record ChangeLabels(
            CommandId commandId,
            Entity entity,
            @Nullable String path,
            Map<String, String> set,
            List<String> remove,
            long atMs,
            @Nullable Boolean disabled)
            implements ForEntity {
        public ChangeLabels {
            set = Map.copyOf(set);
            remove = List.copyOf(remove);
        }
    }

    /**
     * Changes the description or the session limit of a role.
     *
     * @param description null to keep it
     * @param sessionSecondsMax 0 to keep it
     */
    record UpdateRole(
            CommandId commandId,
            String role,
            @Nullable String description,
            int sessionSecondsMax,
            long atMs)
            implements ForEntity {
        @Override
        public Entity entity() {
            return Entity.role(role);
        }
    }

    /** Adds a user to a group, or removes it. */
    record SetMembership(CommandId commandId, String user, String group, boolean member, long atMs)
            implements ForEntity {
        @Override
        public Entity entity() {
            return Entity.user(user);
        }
    }
}
