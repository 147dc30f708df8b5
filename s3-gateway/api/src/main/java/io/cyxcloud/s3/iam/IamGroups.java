package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand.CreateEntity;
import io.cyxcloud.events.identity.IdentityCommand.DeleteEntity;
import io.cyxcloud.events.identity.IdentityCommand.SetMembership;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Implements the IAM actions on groups and their members. */
final class IamGroups {
    private IamGroups() {}

    static void addTo(IamOperations operations) {
        operations.add("CreateGroup", IamGroups::create, "GroupName", "Path");
        operations.add("GetGroup", IamGroups::get, "GroupName", "Marker", "MaxItems");
        operations.add("ListGroups", IamGroups::list, "PathPrefix", "Marker", "MaxItems");
        operations.add("DeleteGroup", IamGroups::delete, "GroupName");
        operations.add(
                "AddUserToGroup", (call, _) -> setMembership(call, true), "GroupName", "UserName");
        operations.add(
                "RemoveUserFromGroup",
                (call, _) -> setMembership(call, false),
                "GroupName",
                "UserName");
        operations.add(
                "ListGroupsForUser", IamGroups::listOfUser, "UserName", "Marker", "MaxItems");
    }

    private static void create(IamCall call, XmlWriter out) {
        Entity group = Entity.group(call.form().required("GroupName"));
        EntityRow row =
                EntityRow.of(group, AccessKeyPair.newId(), "", "", call.nowMs())
                        .withLabels(IamLabels.requested(call));
        IamLabels.requireCreate(call, row);
        var _ =
                call.execute(
                        new CreateEntity(call.commandId(), group, row.id(), "", "", call.nowMs()));
        IamLabels.initialize(call, row);
        IamXml.group(call, out, "Group", row);
    }

    private static void get(IamCall call, XmlWriter out) {
        EntityRow group = call.entity(Entity.group(call.form().required("GroupName")));
        Map<String, EntityLabels> members =
                call.directory().entities(EntityKind.USER).stream()
                        .filter(user -> user.groups().contains(group.entity().name()))
                        .collect(Collectors.toMap(user -> user.entity().name(), EntityRow::labels));
        List<UserRow> users =
                call.directory().users().stream()
                        .filter(user -> members.containsKey(user.name()))
                        .toList();
        IamXml.group(call, out, "Group", group);
        IamXml.page(
                out,
                "Users",
                call.form().page(users, UserRow::name),
                (xml, user) ->
                        IamXml.user(
                                call,
                                xml,
                                "member",
                                user,
                                members.getOrDefault(user.name(), EntityLabels.NONE)));
    }

    private static void list(IamCall call, XmlWriter out) {
        call.require(call.arn(Entity.group(""), "/"));
        list(call, out, call.directory().entities(EntityKind.GROUP));
    }

    private static void listOfUser(IamCall call, XmlWriter out) {
        UserRow user = call.user(call.form().required("UserName"));
        List<String> names =
                call.directory()
                        .entity(Entity.user(user.name()))
                        .map(EntityRow::groups)
                        .orElse(List.of());
        list(
                call,
                out,
                names.isEmpty()
                        ? List.of()
                        : call.directory().entities(EntityKind.GROUP).stream()
                                .filter(group -> names.contains(group.entity().name()))
                                .toList());
    }

    private static void list(IamCall call, XmlWriter out, List<EntityRow> groups) {
        IamXml.page(
                out,
                "Groups",
                call.form()
                        .page(
                                call.form().underPath(groups, EntityRow::labels),
                                group -> group.entity().name()),
                (xml, group) -> IamXml.group(call, xml, "member", group));
    }

    private static void delete(IamCall call, XmlWriter out) {
        Entity group = Entity.group(call.form().required("GroupName"));
        call.require(call.arn(group));
        var _ = call.execute(new DeleteEntity(call.commandId(), group, call.nowMs()));
    }

    private static void setMembership(IamCall call, boolean member) {
        String group = call.form().required("GroupName");
        String user = call.form().required("UserName");
        call.require(call.arn(Entity.group(group)));
        var _ =
                call.execute(
                        new SetMembership(call.commandId(), user, group, member, call.nowMs()));
    }
}
