package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand.SetAttachment;
import io.cyxcloud.events.identity.IdentityCommand.SetInlinePolicy;
import io.cyxcloud.events.identity.InlinePolicy;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements the IAM actions on inline and attached policies of users, groups and roles. */
final class IamAttachments {
    /** The entity kinds that can have policies. */
    static final List<EntityKind> IDENTITY_KINDS =
            List.of(EntityKind.GROUP, EntityKind.USER, EntityKind.ROLE);

    private final EntityKind kind;
    private final String name;

    private IamAttachments(EntityKind kind) {
        this.kind = kind;
        this.name = text(kind) + "Name";
    }

    static void addTo(IamOperations operations) {
        for (EntityKind kind : IDENTITY_KINDS) {
            new IamAttachments(kind).add(operations, text(kind));
        }
    }

    private void add(IamOperations operations, String of) {
        operations.add(
                "Put" + of + "Policy",
                (call, _) -> setInline(call, IamPolicies.document(call)),
                name,
                "PolicyName",
                "PolicyDocument");
        operations.add(
                "Delete" + of + "Policy", (call, _) -> setInline(call, null), name, "PolicyName");
        operations.add("Get" + of + "Policy", this::getInline, name, "PolicyName");
        operations.add("List" + of + "Policies", this::listInline, name, "Marker", "MaxItems");
        operations.add(
                "Attach" + of + "Policy", (call, _) -> setAttached(call, true), name, "PolicyArn");
        operations.add(
                "Detach" + of + "Policy", (call, _) -> setAttached(call, false), name, "PolicyArn");
        operations.add(
                "ListAttached" + of + "Policies",
                this::listAttached,
                name,
                "PathPrefix",
                "Marker",
                "MaxItems");
    }

    /** Returns the kind as it is spelled in action and parameter names. */
    static String text(EntityKind kind) {
        return switch (kind) {
            case USER -> "User";
            case GROUP -> "Group";
            case ROLE -> "Role";
            case POLICY -> "Policy";
        };
    }

    /** Returns the request's user, group or role, after checking permission and existence. */
    private Entity identity(IamCall call) {
        Entity entity = new Entity(kind, call.form().required(name));
        if (kind == EntityKind.USER) {
            var _ = call.user(entity.name());
        } else {
            var _ = call.entity(entity);
        }
        return entity;
    }

    private <T> List<T> of(IamCall call, Function<EntityRow, List<T>> policies) {
        return call.directory().entity(identity(call)).map(policies).orElse(List.of());
    }

    private void setInline(IamCall call, @Nullable String document) {
        var _ =
                call.execute(
                        new SetInlinePolicy(
                                call.commandId(),
                                identity(call),
                                call.form().required("PolicyName"),
                                document,
                                call.nowMs()));
    }

    private void getInline(IamCall call, XmlWriter out) {
        String policy = call.form().required("PolicyName");
        InlinePolicy found =
                of(call, EntityRow::inline).stream()
                        .filter(inline -> inline.name().equals(policy))
                        .findFirst()
                        .orElseThrow(() ->
                                IamError.NO_SUCH_ENTITY.failure(
                                        "The policy with name %s cannot be found."
                                                .formatted(policy)));
        out.text(name, call.form().required(name))
                .text("PolicyName", policy)
                .text("PolicyDocument", UriCodec.encode(found.document()));
    }

    private void listInline(IamCall call, XmlWriter out) {
        IamXml.page(
                out,
                "PolicyNames",
                call.form().page(of(call, EntityRow::inline), InlinePolicy::name),
                (xml, policy) -> xml.text("member", policy.name()));
    }

    private void setAttached(IamCall call, boolean attached) {
        Entity policy = call.policy();
        var _ =
                call.execute(
                        new SetAttachment(
                                call.commandId(),
                                identity(call),
                                policy.name(),
                                attached,
                                call.nowMs()));
    }

    private void listAttached(IamCall call, XmlWriter out) {
        IamXml.page(
                out,
                "AttachedPolicies",
                call.form()
                        .page(
                                call.form()
                                        .underPath(
                                                of(call, EntityRow::attached),
                                                policy -> call.labels(Entity.policy(policy))),
                                Function.identity()),
                (xml, policy) ->
                        xml.open("member")
                                .text("PolicyName", policy)
                                .text("PolicyArn", call.arn(Entity.policy(policy)))
                                .close());
    }
}
