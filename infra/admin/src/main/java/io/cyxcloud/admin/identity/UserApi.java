package io.cyxcloud.admin.identity;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.KeyNotes;
import io.cyxcloud.runtime.json.Secret;
import io.cyxcloud.s3.protocol.core.Hashes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The endpoints for users, their access keys and groups. */
public final class UserApi {
    public record Name(String name) {}

    /**
     * Selects the users whose names contain {@code search} and sort after {@code after}. A limit of
     * 0 means 1,000.
     */
    public record UserQuery(@Nullable String search, @Nullable String after, int limit) {}

    /** A page of users. {@code next} is the {@code after} of the next page, or null. */
    public record UserPage(List<User> users, @Nullable String next) {}

    /**
     * A user. Each list is null unless the caller may list its items. {@code policies} are the
     * attached ones.
     */
    public record User(
            String name,
            String displayName,
            String ownerId,
            boolean tenant,
            long createdMs,
            @Nullable List<Key> keys,
            UserQuota quota,
            String arn,
            @Nullable List<String> policies,
            @Nullable List<String> groups,
            boolean disabled) {}

    /** Limits for all buckets of a tenant. 0 means no limit, or the default number of buckets. */
    public record UserQuota(long sizeBytesMax, long objectCountMax, long bucketCountMax) {}

    public record QuotaChange(String name, UserQuota quota) {}

    /** A tenant owns a separate account. Any other user is a member of root's account. */
    public record NewUser(String name, @Nullable String displayName, boolean tenant) {}

    /**
     * An access key. {@code expiresMs} is 0 if it does not expire. It is {@code restricted} if it
     * has its own policy.
     */
    public record Key(
            String accessKey,
            AccessKeyStatus status,
            long createdMs,
            long expiresMs,
            boolean restricted) {}

    /** The policy of an access key; null if it has none. */
    public record KeyPolicy(@Nullable String policy) {}

    /** Like a signature, it shows that the caller knows a secret, without containing it. */
    public record KeyDigest(String accessKey, String digest) {
        /** Takes the key's policy as compact JSON, or empty for none. */
        public static KeyDigest of(String accessKey, String secret, String policy) {
            byte[] key = secret.getBytes(StandardCharsets.UTF_8);
            return new KeyDigest(accessKey, Hashes.hex(Hashes.hmacSha256(key, accessKey + policy)));
        }
    }

    public record KeyMatch(boolean matches) {}

    public record KeyList(List<Key> keys) {}

    /**
     * A chosen key pair, or neither part to generate one.
     *
     * @param policy a policy that must allow each request, in addition to the user's
     * @param expiresMs the time from which the key is rejected, Unix ms; null for never
     * @param status null for active
     */
    public record NewKey(
            String name,
            @Nullable String accessKey,
            @Secret @Nullable String secret,
            @Nullable String policy,
            @Nullable Long expiresMs,
            @Nullable AccessKeyStatus status,
            @Nullable KeyNotes notes) {
        public NewKey(
                String name,
                @Nullable String accessKey,
                @Nullable String secret,
                @Nullable String policy,
                @Nullable Long expiresMs,
                @Nullable AccessKeyStatus status) {
            this(name, accessKey, secret, policy, expiresMs, status, null);
        }

        @Override
        public String toString() {
            return "new key of " + name;
        }
    }

    /** A new key pair. Its secret cannot be read again. */
    public record CreatedKey(String accessKey, String secret) {
        @Override
        public String toString() {
            return "key pair of " + accessKey;
        }
    }

    /** An absent part keeps its value. An empty policy, or the expiry 0, removes that limit. */
    public record KeyEdit(
            String accessKey,
            @Secret @Nullable String secret,
            @Nullable String policy,
            @Nullable Long expiresMs,
            @Nullable KeyNotes notes) {
        @Override
        public String toString() {
            return "edit of " + accessKey;
        }
    }

    public record StatusChange(String name, boolean disabled) {}

    public record KeyId(String accessKey) {}

    public record KeyChange(String accessKey, AccessKeyStatus status) {}

    /** A group. {@code members} is null unless the caller may perform iam:GetGroup. */
    public record Group(
            String group, int policyCount, @Nullable List<String> members, boolean disabled) {}

    public record GroupList(List<Group> groups) {}

    public record Membership(String group, String user) {}

    public static final Endpoint<UserQuery, UserPage> LIST =
            Endpoint.get(
                            "listUsers",
                            "/users",
                            "iam:ListUsers",
                            UserQuery.class,
                            UserPage.class,
                            "List a page of users, sorted by name.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<Name, User> GET =
            Endpoint.get(
                            "getUser",
                            "/users/show",
                            "iam:GetUser",
                            Name.class,
                            User.class,
                            "Return a user.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<NewUser, None> CREATE =
            Endpoint.post(
                            "createUser",
                            "/users/create",
                            "iam:CreateUser",
                            NewUser.class,
                            None.class,
                            "Create a user. A tenant also needs admin:CreateTenant.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<Name, User> DELETE =
            Endpoint.post(
                            "deleteUser",
                            "/users/delete",
                            "iam:DeleteUser",
                            Name.class,
                            User.class,
                            "Delete a user that has no access keys, policies or groups.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<QuotaChange, None> SET_QUOTA =
            Endpoint.post(
                            "setUserQuota",
                            "/users/quota",
                            "admin:SetUserQuota",
                            QuotaChange.class,
                            None.class,
                            "Set the quota for all buckets of a tenant.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<Name, KeyList> LIST_KEYS =
            Endpoint.get(
                            "listAccessKeys",
                            "/access-keys",
                            "iam:ListAccessKeys",
                            Name.class,
                            KeyList.class,
                            "List the access keys of a user.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<NewKey, CreatedKey> CREATE_KEY =
            Endpoint.post(
                            "createAccessKey",
                            "/access-keys/create",
                            "iam:CreateAccessKey",
                            NewKey.class,
                            CreatedKey.class,
                            "Give a user a generated or chosen key pair, with an optional policy and expiry.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<KeyId, KeyPolicy> GET_KEY_POLICY =
            Endpoint.get(
                            "getAccessKeyPolicy",
                            "/access-keys/policy",
                            "iam:ListAccessKeys",
                            KeyId.class,
                            KeyPolicy.class,
                            "Return the policy of an access key.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<KeyDigest, KeyMatch> COMPARE_KEY =
            Endpoint.get(
                            "compareAccessKey",
                            "/access-keys/compare",
                            "iam:CreateAccessKey",
                            KeyDigest.class,
                            KeyMatch.class,
                            "Check a hex HMAC-SHA256 of an access key and its policy, keyed with its secret.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<KeyChange, Name> UPDATE_KEY =
            Endpoint.post(
                            "updateAccessKey",
                            "/access-keys/update",
                            "iam:UpdateAccessKey",
                            KeyChange.class,
                            Name.class,
                            "Enable or disable an access key, and return its user.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<KeyId, Name> DELETE_KEY =
            Endpoint.post(
                            "deleteAccessKey",
                            "/access-keys/delete",
                            "iam:DeleteAccessKey",
                            KeyId.class,
                            Name.class,
                            "Delete an access key, and return its user.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<None, KeyList> LIST_OWN_KEYS =
            Endpoint.get(
                            "listOwnKeys",
                            "/own-keys",
                            "admin:ManageOwnKeys",
                            None.class,
                            KeyList.class,
                            "List the caller's access keys.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<None, CreatedKey> CREATE_OWN_KEY =
            Endpoint.post(
                            "createOwnKey",
                            "/own-keys/create",
                            "admin:ManageOwnKeys",
                            None.class,
                            CreatedKey.class,
                            "Generate a key pair for the caller.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<KeyChange, Name> UPDATE_OWN_KEY =
            Endpoint.post(
                            "updateOwnKey",
                            "/own-keys/update",
                            "admin:ManageOwnKeys",
                            KeyChange.class,
                            Name.class,
                            "Enable or disable one of the caller's access keys.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<KeyId, Name> DELETE_OWN_KEY =
            Endpoint.post(
                            "deleteOwnKey",
                            "/own-keys/delete",
                            "admin:ManageOwnKeys",
                            KeyId.class,
                            Name.class,
                            "Delete one of the caller's access keys.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<KeyEdit, None> EDIT_KEY =
            Endpoint.post(
                            "editAccessKey",
                            "/access-keys/edit",
                            "iam:UpdateAccessKey",
                            KeyEdit.class,
                            None.class,
                            "Change the secret, policy or expiry of an access key. It also needs iam:CreateAccessKey.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<NewKey, CreatedKey> ADD_OWN_KEY =
            Endpoint.post(
                            "addOwnKey",
                            "/own-keys/add",
                            "admin:ManageOwnKeys",
                            NewKey.class,
                            CreatedKey.class,
                            "Give the caller a chosen or restricted key pair.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<KeyEdit, None> EDIT_OWN_KEY =
            Endpoint.post(
                            "editOwnKey",
                            "/own-keys/edit",
                            "admin:ManageOwnKeys",
                            KeyEdit.class,
                            None.class,
                            "Change the secret, policy or expiry of one of the caller's access keys.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<StatusChange, None> SET_STATUS =
            Endpoint.post(
                            "setUserStatus",
                            "/users/status",
                            "iam:UpdateUser",
                            StatusChange.class,
                            None.class,
                            "Disable or enable a user, with all its keys and sessions.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<StatusChange, None> SET_GROUP_STATUS =
            Endpoint.post(
                            "setGroupStatus",
                            "/groups/status",
                            "iam:UpdateGroup",
                            StatusChange.class,
                            None.class,
                            "Disable or enable the grants of a group.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<None, GroupList> LIST_GROUPS =
            Endpoint.get(
                            "listGroups",
                            "/groups",
                            "iam:ListGroups",
                            None.class,
                            GroupList.class,
                            "List the groups and their members.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<Name, None> CREATE_GROUP =
            Endpoint.post(
                            "createGroup",
                            "/groups/create",
                            "iam:CreateGroup",
                            Name.class,
                            None.class,
                            "Create a group.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<Name, None> DELETE_GROUP =
            Endpoint.post(
                            "deleteGroup",
                            "/groups/delete",
                            "iam:DeleteGroup",
                            Name.class,
                            None.class,
                            "Delete a group that has no members or policies.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<Membership, None> ADD_MEMBER =
            Endpoint.post(
                            "addUserToGroup",
                            "/groups/add",
                            "iam:AddUserToGroup",
                            Membership.class,
                            None.class,
                            "Add a user to a group.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<Membership, None> REMOVE_MEMBER =
            Endpoint.post(
                            "removeUserFromGroup",
                            "/groups/remove",
                            "iam:RemoveUserFromGroup",
                            Membership.class,
                            None.class,
                            "Remove a user from a group.")
                    .with(Endpoint.Access.RESOURCE);

    private UserApi() {}

    /** Returns a user, or null if there is none. Blocking. */
    public static @Nullable User find(AdminClient client, String name)
            throws IOException, InterruptedException {
        try {
            return client.call(GET, new Name(name));
        } catch (AdminException e) {
            if (e.status() == 404) {
                return null;
            }
            throw e;
        }
    }
}
