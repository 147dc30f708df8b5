package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand.CreateEntity;
import io.cyxcloud.events.identity.IdentityCommand.DeleteEntity;
import io.cyxcloud.events.identity.IdentityCommand.ReplaceDocument;
import io.cyxcloud.events.identity.IdentityCommand.UpdateRole;
import io.cyxcloud.events.identity.IdentityLimits;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.s3.policy.core.TrustPolicy;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.Objects;
import java.util.Optional;

/** Implements the IAM actions on roles and their trust policies. */
final class IamRoles {
    private IamRoles() {}

    static void addTo(IamOperations operations) {
        operations.add(
                "CreateRole",
                IamRoles::create,
                "RoleName",
                "AssumeRolePolicyDocument",
                "Description",
                "Path",
                "MaxSessionDuration",
                IamLabels.TAG_KEY,
                IamLabels.TAG_VALUE);
        operations.add("GetRole", IamRoles::get, "RoleName");
        operations.add("ListRoles", IamRoles::list, "PathPrefix", "Marker", "MaxItems");
        operations.add("DeleteRole", IamRoles::delete, "RoleName");
        operations.add("UpdateAssumeRolePolicy", IamRoles::replace, "RoleName", "PolicyDocument");
        operations.add(
                "UpdateRole",
                (call, _) -> {
                    var _ = update(call);
                },
                "RoleName",
                "Description",
                "MaxSessionDuration");
        operations.add(
                "UpdateRoleDescription",
                (call, out) -> write(call, out, "Role", update(call)),
                "RoleName",
                "Description");
        // There are none, but tools ask before they delete a role.
        operations.add(
                "ListInstanceProfilesForRole",
                (call, out) -> {
                    var _ = role(call);
                    IamSignIn.writeEmpty(call, out, "InstanceProfiles");
                },
                "RoleName",
                "Marker",
                "MaxItems");
    }

    private static void create(IamCall call, XmlWriter out) {
        EntityRow role =
                EntityRow.of(
                                Entity.role(call.form().required("RoleName")),
                                AccessKeyPair.newId(),
                                Objects.requireNonNullElse(call.form().first("Description"), ""),
                                TrustPolicy.check(call.form().required("AssumeRolePolicyDocument")),
                                call.nowMs())
                        .withLabels(IamLabels.requested(call));
        UpdateRole settings = requestedUpdate(call);
        IamLabels.requireCreate(call, role);
        requireMembers(call, role.document());
        var _ =
                call.execute(
                        new CreateEntity(
                                call.commandId(),
                                role.entity(),
                                role.id(),
                                role.description(),
                                role.document(),
                                call.nowMs()));
        IamLabels.initialize(call, role);
        EntityRow updated = role.updatedBy(settings);
        if (!updated.equals(role)) {
            var _ = call.execute(settings);
        }
        write(call, out, "Role", updated);
    }

    private static EntityRow update(IamCall call) {
        EntityRow role = role(call);
        UpdateRole update = requestedUpdate(call);
        var _ = call.execute(update);
        return role.updatedBy(update);
    }

    private static UpdateRole requestedUpdate(IamCall call) {
        String text = call.form().first("MaxSessionDuration");
        int seconds = text != null && text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
        Optional<String> problem = IdentityLimits.roleSecondsProblem(seconds);
        if (text != null && problem.isPresent()) {
            throw IamError.VALIDATION_ERROR.failure(problem.get());
        }
        return new UpdateRole(
                call.commandId(),
                call.form().required("RoleName"),
                call.form().first("Description"),
                seconds,
                call.nowMs());
    }

    private static void get(IamCall call, XmlWriter out) {
        write(call, out, "Role", role(call));
    }

    private static void list(IamCall call, XmlWriter out) {
        call.require(call.arn(Entity.role(""), "/"));
        IamXml.page(
                out,
                "Roles",
                call.form()
                        .page(
                                call.form()
                                        .underPath(
                                                call.directory().entities(EntityKind.ROLE),
                                                EntityRow::labels),
                                role -> role.entity().name()),
                (xml, role) -> write(call, xml, "member", role));
    }

    private static void delete(IamCall call, XmlWriter out) {
        var _ = call.execute(new DeleteEntity(call.commandId(), role(call).entity(), call.nowMs()));
    }

    private static void replace(IamCall call, XmlWriter out) {
        Entity role = role(call).entity();
        String document = TrustPolicy.check(call.form().required("PolicyDocument"));
        requireMembers(call, document);
        var _ =
                call.execute(
                        new ReplaceDocument(call.commandId(), role, document, call.nowMs(), ""));
    }

    /** Must follow the authorization, because a rejection reveals that a user does not exist. */
    private static void requireMembers(IamCall call, String trustPolicy) {
        TrustPolicy.parse(trustPolicy).requireMembers(call.directory().members(call.account()));
    }

    private static EntityRow role(IamCall call) {
        return call.entity(Entity.role(call.form().required("RoleName")));
    }

    private static void write(IamCall call, XmlWriter out, String element, EntityRow role) {
        out.open(element)
                .text("Path", role.labels().path())
                .text("RoleName", role.entity().name())
                .text("RoleId", role.id())
                .text("Arn", call.arn(role))
                .text("CreateDate", IsoTime.format(role.createdMs()))
                .text("AssumeRolePolicyDocument", UriCodec.encode(role.document()))
                .text("Description", role.description())
                .text("MaxSessionDuration", role.sessionSecondsMax());
        IamXml.closeWithTags(out, element, role.labels());
    }
}
