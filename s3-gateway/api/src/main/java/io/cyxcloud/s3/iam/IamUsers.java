package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.AccessKeyRow;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand.CreateAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.CreateUser;
import io.cyxcloud.events.identity.IdentityCommand.DeleteAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.DeleteUser;
import io.cyxcloud.events.identity.IdentityCommand.SetAccessKeyStatus;
import io.cyxcloud.events.identity.KeyLimits;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Implements the IAM actions on users and their access keys. */
final class IamUsers {
    /** The quota that IAM's clients expect. The admin API allows more. */
    private static final int KEYS_PER_USER_MAX = 2;

    private IamUsers() {}

    static void addTo(IamOperations operations) {
        operations.add(
                "CreateUser",
                IamUsers::create,
                "UserName",
                "Path",
                IamLabels.TAG_KEY,
                IamLabels.TAG_VALUE);
        operations.add("UpdateUser", IamUsers::update, "UserName", "NewUserName", "NewPath");
        operations.add("GetUser", IamUsers::get, "UserName");
        operations.add("ListUsers", IamUsers::list, "PathPrefix", "Marker", "MaxItems");
        operations.add("DeleteUser", IamUsers::delete, "UserName");
        operations.add("CreateAccessKey", IamUsers::createKey, "UserName");
        operations.add("ListAccessKeys", IamUsers::listKeys, "UserName", "Marker", "MaxItems");
        operations.add("UpdateAccessKey", IamUsers::updateKey, "UserName", "AccessKeyId", "Status");
        operations.add("DeleteAccessKey", IamUsers::deleteKey, "UserName", "AccessKeyId");
    }

    private static void create(IamCall call, XmlWriter out) {
        String name = call.form().required("UserName");
        UserRow user =
                new UserRow(name, name, AccessKeyPair.newId(), false, call.nowMs(), List.of());
        EntityRow row =
                EntityRow.of(Entity.user(name), user.ownerId(), "", "", user.createdMs())
                        .withLabels(IamLabels.requested(call));
        IamLabels.requireCreate(call, row);
        var _ =
                call.execute(
                        new CreateUser(
                                call.commandId(),
                                name,
                                name,
                                user.ownerId(),
                                user.tenant(),
                                user.createdMs()));
        IamLabels.initialize(call, row);
        IamXml.user(call, out, "User", user, row.labels());
    }

    /** A move needs the permission at both paths, or it could escape a policy's restriction. */
    private static void update(IamCall call, XmlWriter out) {
        UserRow user = call.user(call.form().required("UserName"));
        String name = call.form().first("NewUserName");
        if (name != null && !name.equals(user.name())) {
            throw IamError.INVALID_INPUT.failure("A user cannot be renamed. Create a new user.");
        }
        String path = call.form().first("NewPath");
        if (path != null) {
            call.require(call.arn(user, path));
            IamLabels.change(call, Entity.user(user.name()), path, Map.of(), List.of());
        }
    }

    private static void get(IamCall call, XmlWriter out) {
        if (call.form().first("UserName") == null && call.caller().root()) {
            out.open("User")
                    .text("UserId", call.caller().ownerId())
                    .text("Arn", call.caller().arn())
                    .text("CreateDate", IsoTime.format(0))
                    .close();
            return;
        }
        UserRow user = call.userOrCaller();
        IamXml.user(call, out, "User", user, call.labels(Entity.user(user.name())));
    }

    private static void list(IamCall call, XmlWriter out) {
        call.require(call.arn(Entity.user(""), "/"));
        Function<String, EntityLabels> labels = call.labels(EntityKind.USER);
        List<UserRow> users =
                call.form().underPath(call.directory().users(), user -> labels.apply(user.name()));
        IamXml.page(
                out,
                "Users",
                call.form().page(users, UserRow::name),
                (xml, user) -> IamXml.user(call, xml, "member", user, labels.apply(user.name())));
    }

    private static void delete(IamCall call, XmlWriter out) {
        UserRow user = call.user(call.form().required("UserName"));
        var _ = call.execute(new DeleteUser(call.commandId(), user.name(), call.nowMs()));
    }

    private static void createKey(IamCall call, XmlWriter out) {
        UserRow user = call.userOrCaller();
        if (user.keys().size() >= KEYS_PER_USER_MAX) {
            throw IamError.LIMIT_EXCEEDED.failure(
                    "Cannot exceed quota for AccessKeysPerUser: %d. 'cyxcloud user key create' allows more."
                            .formatted(KEYS_PER_USER_MAX));
        }
        AccessKeyPair pair = AccessKeyPair.generate();
        var _ =
                call.execute(
                        new CreateAccessKey(
                                call.commandId(),
                                user.name(),
                                pair.accessKey(),
                                call.directory().encrypt(pair),
                                AccessKeyStatus.ACTIVE,
                                KeyLimits.NONE,
                                call.nowMs()));
        out.open("AccessKey")
                .text("UserName", user.name())
                .text("AccessKeyId", pair.accessKey())
                .text("Status", text(AccessKeyStatus.ACTIVE))
                .text("SecretAccessKey", pair.secret())
                .text("CreateDate", IsoTime.format(call.nowMs()))
                .close();
    }

    private static void listKeys(IamCall call, XmlWriter out) {
        UserRow user = call.userOrCaller();
        IamXml.page(
                out,
                "AccessKeyMetadata",
                call.form()
                        .page(
                                user.keys().stream()
                                        .sorted(Comparator.comparing(AccessKeyRow::accessKey))
                                        .toList(),
                                AccessKeyRow::accessKey),
                (xml, key) ->
                        xml.open("member")
                                .text("UserName", user.name())
                                .text("AccessKeyId", key.accessKey())
                                .text("Status", text(key.status()))
                                .text("CreateDate", IsoTime.format(key.createdMs()))
                                .close());
    }

    private static void updateKey(IamCall call, XmlWriter out) {
        String accessKey = keyOf(call);
        String status = call.form().required("Status");
        for (AccessKeyStatus known : AccessKeyStatus.values()) {
            if (text(known).equals(status)) {
                var _ =
                        call.execute(
                                new SetAccessKeyStatus(
                                        call.commandId(), accessKey, known, call.nowMs()));
                return;
            }
        }
        throw IamError.VALIDATION_ERROR.failure("Status must be Active or Inactive, not " + status);
    }

    private static void deleteKey(IamCall call, XmlWriter out) {
        String accessKey = keyOf(call);
        var _ = call.execute(new DeleteAccessKey(call.commandId(), accessKey, call.nowMs()));
    }

    /** Returns the request's access key id, after checking that it belongs to the user. */
    private static String keyOf(IamCall call) {
        UserRow user = call.userOrCaller();
        String accessKey = call.form().required("AccessKeyId");
        if (user.keys().stream().noneMatch(key -> key.accessKey().equals(accessKey))) {
            throw IamError.NO_SUCH_ENTITY.failure(
                    "The Access Key with id %s cannot be found.".formatted(accessKey));
        }
        return accessKey;
    }

    private static String text(AccessKeyStatus status) {
        return switch (status) {
            case ACTIVE -> "Active";
            case INACTIVE -> "Inactive";
        };
    }
}
