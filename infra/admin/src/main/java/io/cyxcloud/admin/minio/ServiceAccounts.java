package io.cyxcloud.admin.minio;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.AdminService;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.identity.PolicyApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.admin.identity.UserRegistry;
import io.cyxcloud.admin.minio.StoredDocuments.Stored;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.KeyLimits;
import io.cyxcloud.events.identity.KeyNotes;
import io.cyxcloud.jobs.migration.core.MinioCaller;
import io.cyxcloud.s3.auth.core.AccessKeys.StoredKey;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.s3.policy.core.BuiltInPolicies;
import io.cyxcloud.s3.request.Reply;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * MinIO's service accounts: all keys of a user but the one with its name. As after a migration,
 * those of root belong to a user with root's name, which may use S3.
 */
final class ServiceAccounts {
    static final int LABEL_CHARS_MAX = 256;

    private ServiceAccounts() {}

    static Reply add(MinioCall call) throws IOException, InterruptedException {
        call.requireAny(UserApi.CREATE_KEY, UserApi.ADD_OWN_KEY);
        JsonNode body =
                call.decryptedBody(
                        "targetUser|accessKey|secretKey|policy|name|description|comment|expiration|status");
        String user = Objects.toString(MinioCall.text(body, "targetUser"), call.callerName());
        var endpoint = call.forKeysOf(user, UserApi.ADD_OWN_KEY, UserApi.CREATE_KEY);
        call.requireAny(endpoint);
        AccessKeyPair generated = AccessKeyPair.generate();
        String accessKey =
                Objects.toString(MinioCall.text(body, "accessKey"), generated.accessKey());
        String secret = Objects.toString(MinioCall.text(body, "secretKey"), generated.secret());
        long expiresMs = Objects.requireNonNullElse(expiresMs(body, "expiration"), 0L);
        Stored policy = document(call, user, body.path("policy"));
        var notes =
                new KeyNotes(
                        label(body, "name", ""),
                        label(body, "description", label(body, "comment", "")),
                        policy.source());
        var key =
                new UserApi.NewKey(
                        user,
                        accessKey,
                        secret,
                        policy.document(),
                        expiresMs == 0 ? null : expiresMs,
                        status(MinioCall.text(body, "status")),
                        notes);
        if (accessKey.equals(user)) {
            throw taken(accessKey);
        }
        if (user.equals(call.rootName())) {
            createRootHolder(call);
        }
        call.create(
                endpoint,
                key,
                () -> {
                    throw taken(accessKey);
                });
        return call.encrypted(
                Map.of(
                        "credentials",
                        MinioCall.object()
                                .put("accessKey", accessKey)
                                .put("secretKey", secret)
                                .put("expiration", Instant.ofEpochMilli(expiresMs).toString())));
    }

    private static MinioException taken(String accessKey) {
        return new MinioException(
                400,
                "XMinioIAMServiceAccountNotAllowed",
                "The access key " + accessKey + " is already taken.");
    }

    private static void createRootHolder(MinioCall call) throws IOException, InterruptedException {
        String name = call.rootName();
        call.create(
                UserApi.CREATE, new UserApi.NewUser(name, name + MinioNames.DISPLAY_SUFFIX, false));
        call.commit(); // Until it has a key, this user has no effect.
        UserApi.User holder =
                MinioUsers.find(call, name)
                        .filter(MinioUsers::isImported)
                        .orElseThrow(() ->
                                AdminException.conflict(
                                        "root's service accounts need the user name "
                                                + name
                                                + ", which is taken"));
        // Keys that exist already must not gain any rights.
        if (call.visible(holder.keys(), "iam:ListAccessKeys").isEmpty()) {
            call.change(
                    PolicyApi.of(EntityKind.USER).put(),
                    new PolicyApi.Inline(name, "root", MinioNames.ALL_OF_S3));
        }
    }

    static Reply update(MinioCall call) throws IOException, InterruptedException {
        StoredKey key = require(call);
        String user = key.userName();
        var setStatus = call.forKeysOf(user, UserApi.UPDATE_OWN_KEY, UserApi.UPDATE_KEY);
        call.requireAny(setStatus);
        JsonNode body =
                call.decryptedBody("new(Policy|SecretKey|Status|Name|Description|Expiration)");
        String status = MinioCall.text(body, "newStatus");
        var change = new UserApi.KeyChange(key.accessKey(), status(status));
        Stored policy =
                body.hasNonNull("newPolicy") ? document(call, user, body.path("newPolicy")) : null;
        KeyNotes old = key.limits().notes();
        var notes =
                new KeyNotes(
                        label(body, "newName", old.name()),
                        label(body, "newDescription", old.description()),
                        policy == null ? old.source() : policy.source());
        var edit =
                new UserApi.KeyEdit(
                        key.accessKey(),
                        MinioCall.text(body, "newSecretKey"),
                        policy == null ? null : policy.document(),
                        expiresMs(body, "newExpiration"),
                        notes);
        if (!edit.equals(new UserApi.KeyEdit(key.accessKey(), null, null, null, old))) {
            call.change(call.forKeysOf(user, UserApi.EDIT_OWN_KEY, UserApi.EDIT_KEY), edit);
        }
        if (status != null) {
            call.change(setStatus, change);
        }
        return Reply.empty(204);
    }

    static Reply remove(MinioCall call) throws IOException, InterruptedException {
        StoredKey key = require(call);
        call.change(
                call.forKeysOf(key.userName(), UserApi.DELETE_OWN_KEY, UserApi.DELETE_KEY),
                new UserApi.KeyId(key.accessKey()));
        return Reply.empty(204);
    }

    static Reply info(MinioCall call) throws IOException, InterruptedException {
        StoredKey key = require(call);
        if (keys(call, key.userName()).stream()
                .noneMatch(one -> one.accessKey().equals(key.accessKey()))) {
            throw missing(key.accessKey());
        }
        String document = key.limits().policy();
        // The right to list a user's keys does not include reading its policies.
        if (StoredDocuments.inherits(document) && !call.isSelf(key.userName())) {
            var _ = MinioAttachments.attached(call, Entity.user(key.userName()));
        }
        ObjectNode view =
                view(key).put("policy", policy(call, key.userName(), key.limits()).toString());
        if (key.limits().expiresMs() == 0) {
            view.remove("expiration");
        }
        if (call.caller.head().path().endsWith("access-key")) {
            view.put("userType", "Service Account").put("userProvider", "builtin");
        }
        return call.encrypted(view);
    }

    /** Returns a key's policy, or those that it inherits. It does not authorize the caller. */
    static JsonNode policy(MinioCall call, String user, KeyLimits key)
            throws IOException, InterruptedException {
        if (!StoredDocuments.inherits(key.policy())) {
            return StoredDocuments.shown(
                    List.of(new Stored(key.policy(), key.notes().source())),
                    source -> document(call, user, source));
        }
        UserRegistry registry = UserRegistry.of(call.cluster);
        List<EntityRow> holders =
                registry.entity(Entity.user(user)).stream()
                        .flatMap(row ->
                                Stream.concat(
                                        Stream.of(row),
                                        row.groups().stream()
                                                .flatMap(group ->
                                                        registry
                                                                .entity(Entity.group(group))
                                                                .stream())
                                                .filter(group -> !group.labels().disabled())))
                        .toList();
        Stream<Stored> attached =
                holders.stream()
                        .flatMap(row -> row.attached().stream())
                        .distinct()
                        .flatMap(name ->
                                registry
                                        .entity(Entity.policy(name))
                                        .or(() -> BuiltInPolicies.find(name))
                                        .stream())
                        .map(row -> new Stored(row.document(), row.source()));
        Stream<Stored> inline =
                holders.stream()
                        .flatMap(row -> row.inline().stream())
                        .map(one -> new Stored(one.document(), ""));
        return StoredDocuments.shown(Stream.concat(attached, inline).toList());
    }

    static Reply list(MinioCall call) throws IOException, InterruptedException {
        String user =
                call.parameters("user").isEmpty() ? call.callerName() : call.parameter("user");
        List<UserApi.Key> keys = keys(call, user);
        call.identities.awaitCurrent();
        return call.encrypted(Map.of("accounts", views(call, user, keys)));
    }

    static Reply listByUser(MinioCall call) throws IOException, InterruptedException {
        String type = call.parameter("listType");
        if (!type.matches("all|users-only|svcacc-only")) {
            throw new MinioException(
                    501,
                    "NotImplemented",
                    "Temporary keys are not stored, so they cannot be listed. 'cyxcloud user key' lists the others.");
        }
        Map<String, List<UserApi.Key>> keys = new TreeMap<>();
        if (call.parameters("all").contains("true")) {
            if (!AdminService.offers(call.caller, UserApi.LIST)) {
                // On exactly this message, mc lists the caller's own keys.
                throw AdminException.denied("Access Denied.");
            }
            MinioUsers.all(call)
                    .forEach(user ->
                            keys.put(user.name(), call.visible(user.keys(), "iam:ListAccessKeys")));
            keys.putIfAbsent(call.rootName(), List.of());
        } else {
            List<String> users = call.parameters("users");
            for (String user : users.isEmpty() ? Set.of(call.callerName()) : Set.copyOf(users)) {
                keys.put(user, keys(call, user));
            }
        }
        call.identities.awaitCurrent();
        ObjectNode result = MinioCall.object();
        keys.forEach((user, held) -> {
            List<ObjectNode> views =
                    type.equals("users-only") ? List.of() : views(call, user, held);
            if (!views.isEmpty() || !type.equals("svcacc-only")) {
                result.putObject(user).putPOJO("serviceAccounts", views.isEmpty() ? null : views);
            }
        });
        return call.encrypted(result);
    }

    private static List<UserApi.Key> keys(MinioCall call, String user)
            throws IOException, InterruptedException {
        try {
            return (call.isSelf(user)
                            ? call.call(UserApi.LIST_OWN_KEYS, None.VALUE)
                            : call.call(UserApi.LIST_KEYS, new UserApi.Name(user)))
                    .keys();
        } catch (AdminException e) {
            if (e.status() == 404 && user.equals(call.rootName())) {
                return List.of();
            }
            throw e.status() == 404 ? MinioException.missing("User", user) : e;
        }
    }

    private static List<ObjectNode> views(MinioCall call, String user, List<UserApi.Key> keys) {
        return keys.stream()
                .flatMap(key -> call.identities.credentials().stored(key.accessKey()).stream())
                .filter(key -> key.userName().equals(user) && !key.accessKey().equals(user))
                .map(ServiceAccounts::view)
                .toList();
    }

    private static ObjectNode view(StoredKey key) {
        return MinioCall.object()
                .put("name", key.limits().notes().name())
                .put("description", key.limits().notes().description())
                .removeIf(label -> label.asText().isEmpty())
                .put("accessKey", key.accessKey())
                .put("parentUser", key.userName())
                .put("accountStatus", key.status() == AccessKeyStatus.ACTIVE ? "on" : "off")
                .put("impliedPolicy", StoredDocuments.inherits(key.limits().policy()))
                .put("expiration", Instant.ofEpochMilli(key.limits().expiresMs()).toString());
    }

    /** Returns any user's key as it is now. It does not authorize the caller. */
    static Optional<StoredKey> find(MinioCall call, String accessKey) throws InterruptedException {
        call.identities.awaitCurrent();
        return call.identities.credentials().stored(accessKey);
    }

    private static StoredKey require(MinioCall call) throws InterruptedException {
        String accessKey = call.parameter("accessKey");
        return find(call, accessKey)
                .filter(key -> !key.userName().equals(accessKey))
                .orElseThrow(() -> missing(accessKey));
    }

    private static MinioException missing(String accessKey) {
        return new MinioException(
                404,
                "XMinioInvalidIAMCredentials",
                "The service account " + accessKey + " is not found.");
    }

    private static Stored document(MinioCall call, String user, JsonNode policy) {
        return StoredDocuments.ofKey(
                policy, MinioCaller.serviceAccount(user, user.equals(call.rootName())));
    }

    private static String label(JsonNode body, String field, String otherwise) {
        String label = Objects.toString(MinioCall.text(body, field), otherwise);
        if (label.length() > LABEL_CHARS_MAX) {
            throw AdminException.invalid(
                    "a name or description can have " + LABEL_CHARS_MAX + " characters");
        }
        return label;
    }

    private static AccessKeyStatus status(@Nullable String text) {
        return MinioCall.isDisabled(text) ? AccessKeyStatus.INACTIVE : AccessKeyStatus.ACTIVE;
    }

    /** Returns Unix ms, 0 for never, or null if unset, which Go writes as the year 1. */
    private static @Nullable Long expiresMs(JsonNode body, String field) {
        String text = MinioCall.text(body, field);
        try {
            return text == null || text.startsWith("0001-")
                    ? null
                    : Instant.parse(text).toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw AdminException.invalid(field + " must be a time such as 2030-06-30T00:00:00Z");
        }
    }
}
