package io.cyxcloud.admin.minio;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.s3.request.Reply;
import java.io.IOException;
import java.util.List;

/** MinIO's groups. */
final class MinioGroups {
    private MinioGroups() {}

    /** Adding members creates the group, and removing no members deletes it. */
    static Reply update(MinioCall call) throws IOException, InterruptedException {
        JsonNode body = call.body("group|members|groupStatus|isRemove");
        String name = body.path("group").asText("");
        List<String> members = MinioCall.texts(body, "members");
        boolean removes = body.path("isRemove").asBoolean();
        boolean disabled = MinioCall.isDisabled(MinioCall.text(body, "groupStatus"));
        call.requireAny(removes ? UserApi.REMOVE_MEMBER : UserApi.ADD_MEMBER);
        for (String member : members) {
            var _ = MinioUsers.require(call, member);
        }
        if (removes) {
            remove(call, name, members);
            return MinioCall.OK;
        }
        call.create(UserApi.CREATE_GROUP, new UserApi.Name(name));
        if (disabled) {
            call.change(UserApi.SET_GROUP_STATUS, new UserApi.StatusChange(name, true));
        }
        for (String member : members) {
            call.change(UserApi.ADD_MEMBER, new UserApi.Membership(name, member));
        }
        return MinioCall.OK;
    }

    private static void remove(MinioCall call, String name, List<String> members)
            throws IOException, InterruptedException {
        List<String> present = call.visible(require(call, name).members(), "iam:GetGroup");
        if (members.isEmpty()) {
            if (!present.isEmpty()) {
                throw new MinioException(
                        400,
                        "XMinioAdminGroupNotEmpty",
                        "Remove the members of " + name + " first.");
            }
            MinioAttachments.clear(call, Entity.group(name));
            call.change(UserApi.DELETE_GROUP, new UserApi.Name(name));
        }
        for (String member : present.stream().filter(members::contains).toList()) {
            call.change(UserApi.REMOVE_MEMBER, new UserApi.Membership(name, member));
        }
    }

    static Reply setStatus(MinioCall call) throws IOException, InterruptedException {
        call.requireAny(UserApi.SET_GROUP_STATUS);
        String name = require(call, call.parameter("group")).group();
        boolean disabled = MinioCall.isDisabled(call.parameter("status"));
        call.change(UserApi.SET_GROUP_STATUS, new UserApi.StatusChange(name, disabled));
        return MinioCall.OK;
    }

    static Reply list(MinioCall call) throws IOException, InterruptedException {
        return MinioCall.json(all(call).stream().map(UserApi.Group::group).toList());
    }

    /** Shows only policies that are in effect, as MinIO does. */
    static Reply info(MinioCall call) throws IOException, InterruptedException {
        UserApi.Group group = require(call, call.parameter("group"));
        return MinioCall.json(
                MinioCall.object()
                        .put("name", group.group())
                        .put("status", group.disabled() ? "disabled" : "enabled")
                        .putPOJO("members", call.visible(group.members(), "iam:GetGroup"))
                        .put(
                                "policy",
                                group.disabled() ? "" : String.join(",", policies(call, group))));
    }

    static List<String> policies(MinioCall call, UserApi.Group group)
            throws IOException, InterruptedException {
        return MinioPolicies.namesOf(MinioAttachments.attached(call, Entity.group(group.group())));
    }

    static List<UserApi.Group> all(MinioCall call) throws IOException, InterruptedException {
        return call.call(UserApi.LIST_GROUPS, None.VALUE).groups();
    }

    static UserApi.Group require(MinioCall call, String name)
            throws IOException, InterruptedException {
        return all(call).stream()
                .filter(group -> group.group().equals(name))
                .findFirst()
                .orElseThrow(() -> MinioException.missing("Group", name));
    }
}
