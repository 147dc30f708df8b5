package io.cyxcloud.admin.minio;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.admin.identity.UserRegistry;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.s3.auth.core.AccessKeys.StoredKey;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.s3.request.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** MinIO's users. Each is a member of root's account, and has an access key with its name. */
final class MinioUsers {
    private MinioUsers() {}

    /** Creates a user, or replaces its secret and status. */
    static Reply add(MinioCall call) throws IOException, InterruptedException {
        String name = call.parameter("accessKey");
        call.requireAny(call.forKeysOf(name, UserApi.EDIT_OWN_KEY, UserApi.CREATE));
        JsonNode body = call.decryptedBody("secretKey|status|policy");
        String secret = Objects.toString(MinioCall.text(body, "secretKey"), "");
        boolean disabled = MinioCall.isDisabled(MinioCall.text(body, "status"));
        AccessKeyPair.requireValid(name, secret);
        Optional<StoredKey> key = ServiceAccounts.find(call, name);
        if (name.equals(call.rootName())
                || key.filter(one -> !one.userName().equals(name)).isPresent()) {
            throw AdminException.conflict(
                    "the access key " + name + " is taken: choose another name");
        }
        boolean isNew = UserRegistry.of(call.cluster).findUser(name).isEmpty();
        if (!call.isSelf(name)) {
            call.create(UserApi.CREATE, new UserApi.NewUser(name, null, false));
        }
        if (disabled && isNew) {
            call.change(UserApi.SET_STATUS, new UserApi.StatusChange(name, true));
        } else if (disabled) {
            setStatus(call, name, true);
        }
        if (key.isPresent()) {
            replaceSecret(call, name, secret);
        } else {
            call.create(
                    UserApi.CREATE_KEY,
                    new UserApi.NewKey(name, name, secret, null, null, null),
                    () -> replaceSecret(call, name, secret));
        }
        String policies = MinioCall.text(body, "policy");
        if (policies != null) {
            Entity user = Entity.user(name);
            MinioAttachments.replace(
                    call,
                    user,
                    isNew ? List.of() : MinioAttachments.attached(call, user),
                    policies);
        }
        if (!disabled && !isNew && !call.isSelf(name) && isDisabled(require(call, name))) {
            setStatus(call, name, false);
        }
        return MinioCall.OK;
    }

    private static void replaceSecret(MinioCall call, String name, String secret)
            throws IOException, InterruptedException {
        if (ServiceAccounts.find(call, name).filter(key -> key.userName().equals(name)).isEmpty()) {
            throw AdminException.conflict(
                    "the access key " + name + " was just changed: try again");
        }
        // A key is absent for an instant while it is replaced, which a repeated script must not
        // cause.
        boolean isSame =
                call.identities
                        .credentials()
                        .find(name)
                        .filter(key -> key.secretKey().equals(secret))
                        .isPresent();
        call.change(
                call.forKeysOf(name, UserApi.EDIT_OWN_KEY, UserApi.EDIT_KEY),
                new UserApi.KeyEdit(name, isSame ? null : secret, null, null, null));
    }

    /** Deletes the keys first, so that none outlives a Deny. */
    static Reply remove(MinioCall call) throws IOException, InterruptedException {
        call.requireAny(UserApi.DELETE);
        for (UserApi.User user : withHolder(call, call.parameter("accessKey"))) {
            for (UserApi.Key key : call.visible(user.keys(), "iam:ListAccessKeys")) {
                call.change(UserApi.DELETE_KEY, new UserApi.KeyId(key.accessKey()));
            }
            for (String group : groups(call, user)) {
                call.change(UserApi.REMOVE_MEMBER, new UserApi.Membership(group, user.name()));
            }
            MinioAttachments.clear(call, Entity.user(user.name()));
            call.change(UserApi.DELETE, new UserApi.Name(user.name()));
        }
        return MinioCall.OK;
    }

    static Reply setStatus(MinioCall call) throws IOException, InterruptedException {
        setStatus(
                call, call.parameter("accessKey"), MinioCall.isDisabled(call.parameter("status")));
        return MinioCall.OK;
    }

    private static void setStatus(MinioCall call, String name, boolean disabled)
            throws IOException, InterruptedException {
        call.requireAny(UserApi.SET_STATUS);
        for (UserApi.User user : withHolder(call, name)) {
            call.change(UserApi.SET_STATUS, new UserApi.StatusChange(user.name(), disabled));
            if (!disabled && hasInactiveKey(user)) {
                call.change(
                        UserApi.UPDATE_KEY,
                        new UserApi.KeyChange(user.name(), AccessKeyStatus.ACTIVE));
            }
        }
    }

    /** Returns a user, after the one to which a migration gave its service accounts, if any. */
    private static List<UserApi.User> withHolder(MinioCall call, String name)
            throws IOException, InterruptedException {
        if (call.isSelf(name)) {
            throw AdminException.invalid("you cannot remove, disable or enable your own user");
        }
        UserApi.User user = require(call, name);
        Optional<UserApi.User> holder =
                isImported(user) ? find(call, name + MinioNames.HOLDER_SUFFIX) : Optional.empty();
        return Stream.concat(holder.filter(MinioUsers::isImported).stream(), Stream.of(user))
                .toList();
    }

    static boolean isImported(UserApi.User user) {
        return user.displayName().equals(user.name() + MinioNames.DISPLAY_SUFFIX);
    }

    static Reply info(MinioCall call) throws IOException, InterruptedException {
        return MinioCall.json(view(call, require(call, call.parameter("accessKey"))));
    }

    static Reply list(MinioCall call) throws IOException, InterruptedException {
        ObjectNode users = MinioCall.object();
        for (UserApi.User user : all(call)) {
            users.set(user.name(), view(call, user));
        }
        users.remove(call.rootName());
        return call.encrypted(users);
    }

    static List<UserApi.User> all(MinioCall call) throws IOException, InterruptedException {
        List<UserApi.User> users = new ArrayList<>();
        String after = "";
        while (after != null) {
            UserApi.UserPage page = call.call(UserApi.LIST, new UserApi.UserQuery(null, after, 0));
            users.addAll(page.users());
            after = page.next();
        }
        return users;
    }

    static Optional<UserApi.User> find(MinioCall call, String name)
            throws IOException, InterruptedException {
        return Optional.ofNullable(UserApi.find(call, name));
    }

    /** Root is no user, although one with its name holds its service accounts. */
    static UserApi.User require(MinioCall call, String name)
            throws IOException, InterruptedException {
        return find(call, name)
                .filter(_ -> !name.equals(call.rootName()))
                .orElseThrow(() -> MinioException.missing("User", name));
    }

    static List<String> policies(MinioCall call, UserApi.User user) {
        return MinioPolicies.namesOf(call.visible(user.policies(), "iam:ListAttachedUserPolicies"));
    }

    static List<String> groups(MinioCall call, UserApi.User user) {
        return call.visible(user.groups(), "iam:ListGroupsForUser");
    }

    private static ObjectNode view(MinioCall call, UserApi.User user) {
        ObjectNode view =
                MinioCall.object().put("status", isDisabled(user) ? "disabled" : "enabled");
        List<String> policies = policies(call, user);
        if (!policies.isEmpty()) {
            view.put("policyName", String.join(",", policies));
        }
        groups(call, user).forEach(group -> view.withArrayProperty("memberOf").add(group));
        return view;
    }

    private static boolean isDisabled(UserApi.User user) {
        return user.disabled() || hasInactiveKey(user);
    }

    private static boolean hasInactiveKey(UserApi.User user) {
        List<UserApi.Key> keys = user.keys();
        return keys != null
                && keys.stream()
                        .anyMatch(key ->
                                key.accessKey().equals(user.name())
                                        && key.status() != AccessKeyStatus.ACTIVE);
    }
}
