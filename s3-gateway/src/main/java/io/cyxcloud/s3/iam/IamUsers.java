package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.AccessKeyRow;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.IdentityCommand.CreateAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.CreateUser;
import io.cyxcloud.events.identity.IdentityCommand.DeleteAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.DeleteUser;
import io.cyxcloud.events.identity.IdentityCommand.SetAccessKeyStatus;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.Comparator;
import java.util.List;

/** Implements the IAM actions on users and their access keys. */
final class IamUsers {
    private IamUsers() {}

    static void addTo(IamOperations operations) {
        operations.add("CreateUser", IamUsers::create, "UserName", "Path");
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
        UserRow user = new UserRow(name, name, AccessKeyPair.newId(), call.nowMs(), List.of());
        call.require(call.arn(user));
        var _ =
                call.execute(
                        new CreateUser(
                                call.commandId(), name, name, user.ownerId(), user.createdMs()));
        IamXml.user(call, out, "User", user);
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
        IamXml.user(call, out, "User", call.userOrCaller());
    }

    private static void list(IamCall call, XmlWriter out) {
        call.require(IamCall.arn(call.account(), "user", ""));
        IamXml.page(
                out,
                "Users",
                call.form().page(call.directory().users(), UserRow::name),
                (xml, user) -> IamXml.user(call, xml, "member", user));
    }

    private static void delete(IamCall call, XmlWriter out) {
        UserRow user = call.user(call.form().required("UserName"));
        var _ = call.execute(new DeleteUser(call.commandId(), user.name(), call.nowMs()));
    }

    private static void createKey(IamCall call, XmlWriter out) {
        UserRow user = call.userOrCaller();
        AccessKeyPair pair = AccessKeyPair.generate();
        var _ =
                call.execute(
                        new CreateAccessKey(
                                call.commandId(),
                                user.name(),
                                pair.accessKey(),
                                call.directory().encrypt(pair),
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
