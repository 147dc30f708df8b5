package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand.CreateEntity;
import io.cyxcloud.events.identity.IdentityCommand.DeleteEntity;
import io.cyxcloud.events.identity.IdentityCommand.ReplaceDocument;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.s3.policy.core.BuiltInPolicies;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.List;
import java.util.Objects;

/** Implements the IAM actions on managed policies. Only the default version of a policy is kept. */
final class IamPolicies {
    private IamPolicies() {}

    static void addTo(IamOperations operations) {
        operations.add(
                "CreatePolicy",
                IamPolicies::create,
                "PolicyName",
                "PolicyDocument",
                "Description",
                "Path",
                IamLabels.TAG_KEY,
                IamLabels.TAG_VALUE);
        operations.add("GetPolicy", IamPolicies::get, "PolicyArn");
        operations.add(
                "ListPolicies",
                IamPolicies::list,
                "Scope",
                "OnlyAttached",
                "PathPrefix",
                "Marker",
                "MaxItems");
        operations.add("DeletePolicy", IamPolicies::delete, "PolicyArn");
        operations.add(
                "CreatePolicyVersion",
                IamPolicies::replace,
                "PolicyArn",
                "PolicyDocument",
                "SetAsDefault");
        operations.add("GetPolicyVersion", IamPolicies::getVersion, "PolicyArn", "VersionId");
        operations.add(
                "ListPolicyVersions", IamPolicies::listVersions, "PolicyArn", "Marker", "MaxItems");
        operations.add(
                "ListEntitiesForPolicy", IamPolicies::listEntities, "PolicyArn", "EntityFilter");
    }

    /** Returns the request's validated policy document. */
    static String document(IamCall call) {
        return IdentityPolicies.check(call.form().required("PolicyDocument"));
    }

    private static void create(IamCall call, XmlWriter out) {
        Entity policy = Entity.policy(call.form().required("PolicyName"));
        EntityRow row =
                EntityRow.of(
                                policy,
                                AccessKeyPair.newId(),
                                Objects.requireNonNullElse(call.form().first("Description"), ""),
                                document(call),
                                call.nowMs())
                        .withLabels(IamLabels.requested(call));
        IamLabels.requireCreate(call, row);
        var _ =
                call.execute(
                        new CreateEntity(
                                call.commandId(),
                                policy,
                                row.id(),
                                row.description(),
                                row.document(),
                                call.nowMs()));
        IamLabels.initialize(call, row);
        write(call, out, "Policy", row, 0);
    }

    private static void get(IamCall call, XmlWriter out) {
        EntityRow policy = call.entity(call.policy());
        write(call, out, "Policy", policy, attachedIdentities(call, policy.entity()).size());
    }

    private static void list(IamCall call, XmlWriter out) {
        call.require(call.arn(Entity.policy(""), "/"));
        // The built-in policies take the place of AWS managed policies.
        String scope = call.form().first("Scope");
        boolean onlyAttached = "true".equals(call.form().first("OnlyAttached"));
        List<EntityRow> attachedIdentities = attachedIdentities(call);
        List<EntityRow> policies =
                BuiltInPolicies.addTo(
                                call.directory().entities(EntityKind.POLICY), attachedIdentities)
                        .stream()
                        .filter(policy ->
                                !(BuiltInPolicies.isBuiltIn(policy) ? "Local" : "AWS")
                                        .equals(scope))
                        .filter(policy -> !onlyAttached || count(attachedIdentities, policy) > 0)
                        .toList();
        IamXml.page(
                out,
                "Policies",
                call.form()
                        .page(
                                call.form().underPath(policies, EntityRow::labels),
                                policy -> policy.entity().name()),
                (xml, policy) ->
                        write(call, xml, "member", policy, count(attachedIdentities, policy)));
    }

    private static void delete(IamCall call, XmlWriter out) {
        Entity policy = call.policy();
        call.require(call.arn(policy));
        var _ = call.execute(new DeleteEntity(call.commandId(), policy, call.nowMs()));
    }

    private static void replace(IamCall call, XmlWriter out) {
        if (!"true".equals(call.form().first("SetAsDefault"))) {
            throw IamError.INVALID_INPUT.failure(
                    "SetAsDefault must be true, because only one version of a policy is kept.");
        }
        EntityRow policy = call.entity(call.policy());
        String document = document(call);
        var _ =
                call.execute(
                        new ReplaceDocument(
                                call.commandId(), policy.entity(), document, call.nowMs(), ""));
        writeVersion(out, "PolicyVersion", policy.withDocument(document, "", call.nowMs()), false);
    }

    private static void getVersion(IamCall call, XmlWriter out) {
        EntityRow policy = call.entity(call.policy());
        String version = call.form().required("VersionId");
        if (!version.equals(version(policy))) {
            throw IamError.NO_SUCH_ENTITY.failure(
                    "Policy %s version %s does not exist or is not attachable."
                            .formatted(call.arn(policy), version));
        }
        writeVersion(out, "PolicyVersion", policy, true);
    }

    private static void listVersions(IamCall call, XmlWriter out) {
        EntityRow policy = call.entity(call.policy());
        IamXml.page(
                out,
                "Versions",
                call.form().page(List.of(policy), IamPolicies::version),
                (xml, row) -> writeVersion(xml, "member", row, false));
    }

    private static void listEntities(IamCall call, XmlWriter out) {
        EntityRow policy = call.entity(call.policy());
        String filter = call.form().first("EntityFilter");
        List<EntityRow> attachedIdentities = attachedIdentities(call, policy.entity());
        for (EntityKind kind : IamAttachments.IDENTITY_KINDS) {
            String name = IamAttachments.text(kind);
            out.open("Policy" + name + "s");
            attachedIdentities.stream()
                    .filter(identity -> identity.entity().kind() == kind)
                    .filter(identity -> filter == null || filter.equals(name))
                    .forEach(identity ->
                            out.open("member")
                                    .text(name + "Name", identity.entity().name())
                                    .text(name + "Id", identity.id())
                                    .close());
            out.close();
        }
        out.text("IsTruncated", false);
    }

    private static List<EntityRow> attachedIdentities(IamCall call) {
        return IamAttachments.IDENTITY_KINDS.stream()
                .flatMap(kind -> call.directory().entities(kind).stream())
                .toList();
    }

    private static List<EntityRow> attachedIdentities(IamCall call, Entity policy) {
        return attachedIdentities(call).stream()
                .filter(identity -> identity.attached().contains(policy.name()))
                .toList();
    }

    private static int count(List<EntityRow> attachedIdentities, EntityRow policy) {
        return (int)
                attachedIdentities.stream()
                        .filter(identity -> identity.attached().contains(policy.entity().name()))
                        .count();
    }

    private static String version(EntityRow policy) {
        return "v" + policy.version();
    }

    private static void write(
            IamCall call, XmlWriter out, String element, EntityRow policy, int attachments) {
        out.open(element)
                .text("PolicyName", policy.entity().name())
                .text("PolicyId", policy.id())
                .text("Arn", call.arn(policy))
                .text("Path", policy.labels().path())
                .text("DefaultVersionId", version(policy))
                .text("AttachmentCount", attachments)
                .text("PermissionsBoundaryUsageCount", 0)
                .text("IsAttachable", true)
                .text("Description", policy.description())
                .text("CreateDate", IsoTime.format(policy.createdMs()))
                .text("UpdateDate", IsoTime.format(policy.changedMs()));
        IamXml.closeWithTags(out, element, policy.labels());
    }

    private static void writeVersion(
            XmlWriter out, String element, EntityRow policy, boolean withDocument) {
        out.open(element);
        if (withDocument) {
            out.text("Document", UriCodec.encode(policy.document()));
        }
        out.text("VersionId", version(policy))
                .text("IsDefaultVersion", true)
                .text("CreateDate", IsoTime.format(policy.changedMs()))
                .close();
    }
}
