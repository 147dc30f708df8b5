package io.cyxcloud.admin.identity;

import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand.CreateEntity;
import io.cyxcloud.events.identity.IdentityCommand.DeleteEntity;
import io.cyxcloud.events.identity.IdentityCommand.ReplaceDocument;
import io.cyxcloud.events.identity.IdentityCommand.SetAttachment;
import io.cyxcloud.events.identity.IdentityCommand.SetInlinePolicy;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.s3.policy.core.BucketPolicy;
import io.cyxcloud.s3.policy.core.BuiltInPolicies;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** Implements the endpoints for policies. */
record PolicyRoutes(Identities identities) {
    private static final List<EntityKind> HOLDERS =
            List.of(EntityKind.USER, EntityKind.GROUP, EntityKind.ROLE);

    List<Route<?, ?>> routes() {
        List<Route<?, ?>> routes =
                new ArrayList<>(
                        List.of(
                                new Route<>(
                                        PolicyApi.LIST,
                                        _ -> Identities.arnOfNew(Entity.policy("")),
                                        (caller, _) -> list(caller)),
                                new Route<>(
                                        PolicyApi.CREATE,
                                        policy -> Identities.arnOfNew(Entity.policy(policy.name())),
                                        (caller, policy) ->
                                                identities.change(id ->
                                                        new CreateEntity(
                                                                id,
                                                                Entity.policy(policy.name()),
                                                                AccessKeyPair.newId(),
                                                                Objects.requireNonNullElse(
                                                                        policy.description(), ""),
                                                                IdentityPolicies.check(
                                                                        policy.document()),
                                                                caller.nowMs(),
                                                                Objects.toString(
                                                                        policy.source(), "")))),
                                new Route<>(
                                        PolicyApi.UPDATE,
                                        policy -> identities.arn(Entity.policy(policy.name())),
                                        (caller, policy) ->
                                                identities.change(id ->
                                                        new ReplaceDocument(
                                                                id,
                                                                Entity.policy(policy.name()),
                                                                IdentityPolicies.check(
                                                                        policy.document()),
                                                                caller.nowMs(),
                                                                Objects.toString(
                                                                        policy.source(), "")))),
                                new Route<>(
                                        PolicyApi.DELETE,
                                        policy -> identities.arn(Entity.policy(policy.name())),
                                        (caller, policy) ->
                                                identities.change(id ->
                                                        new DeleteEntity(
                                                                id,
                                                                Entity.policy(policy.name()),
                                                                caller.nowMs()))),
                                Route.of(PolicyApi.VALIDATE, (_, draft) -> validate(draft)),
                                Route.of(
                                        PolicyApi.TEMPLATES,
                                        (_, query) -> PolicyTemplates.of(query)),
                                new Route<>(
                                        PolicyApi.CHECK,
                                        query ->
                                                query.name() == null
                                                        ? "*"
                                                        : identities.arn(Entity.user(query.name())),
                                        new AccessCheck(identities)::check)));
        HOLDERS.forEach(kind -> routes.addAll(routes(kind)));
        return routes;
    }

    private List<Route<?, ?>> routes(EntityKind kind) {
        PolicyApi.Holder api = PolicyApi.of(kind);
        Function<String, String> arn = name -> identities.arn(new Entity(kind, name));
        return List.of(
                new Route<>(
                        api.list(),
                        holder -> arn.apply(holder.name()),
                        (caller, holder) -> held(caller, new Entity(kind, holder.name()))),
                new Route<>(
                        api.put(),
                        set -> arn.apply(set.name()),
                        (caller, set) ->
                                identities.change(id ->
                                        new SetInlinePolicy(
                                                id,
                                                new Entity(kind, set.name()),
                                                set.policy(),
                                                IdentityPolicies.check(set.document()),
                                                caller.nowMs()))),
                new Route<>(
                        api.delete(),
                        set -> arn.apply(set.name()),
                        (caller, set) ->
                                identities.change(id ->
                                        new SetInlinePolicy(
                                                id,
                                                new Entity(kind, set.name()),
                                                set.policy(),
                                                null,
                                                caller.nowMs()))),
                attachment(kind, api.attach(), true),
                attachment(kind, api.detach(), false));
    }

    private Route<?, ?> attachment(
            EntityKind kind, Endpoint<PolicyApi.Binding, None> endpoint, boolean attached) {
        return new Route<>(
                endpoint,
                set -> identities.arn(new Entity(kind, set.name())),
                (caller, set) ->
                        identities.change(id ->
                                new SetAttachment(
                                        id,
                                        new Entity(kind, set.name()),
                                        set.policy(),
                                        attached,
                                        caller.nowMs())));
    }

    private PolicyApi.PolicyList list(Caller caller) {
        List<EntityRow> holders =
                HOLDERS.stream()
                        .flatMap(kind -> identities.registry().entities(kind).stream())
                        .toList();
        Map<String, Integer> counts = new HashMap<>();
        holders.forEach(row -> row.attached().forEach(name -> counts.merge(name, 1, Integer::sum)));
        return new PolicyApi.PolicyList(
                BuiltInPolicies.addTo(identities.registry().entities(EntityKind.POLICY), holders)
                        .stream()
                        .map(row -> {
                            boolean reads =
                                    caller.isAllowed("iam:GetPolicyVersion", Identities.arnOf(row));
                            return new PolicyApi.Policy(
                                    row.entity().name(),
                                    row.description(),
                                    BuiltInPolicies.isBuiltIn(row),
                                    counts.getOrDefault(row.entity().name(), 0),
                                    reads ? row.document() : null,
                                    reads ? row.source() : null);
                        })
                        .toList());
    }

    /** Combines three IAM operations, and so requires all their actions. */
    private PolicyApi.HeldPolicies held(Caller caller, Entity entity) {
        EntityRow row = identities.row(entity);
        String title = PolicyApi.title(entity.kind());
        String arn = identities.arn(entity);
        caller.require("iam:Get" + title + "Policy", arn);
        caller.require("iam:ListAttached" + title + "Policies", arn);
        return new PolicyApi.HeldPolicies(
                Stream.concat(
                                row.inline().stream()
                                        .map(own ->
                                                new PolicyApi.HeldPolicy(
                                                        own.name(), false, own.document())),
                                row.attached().stream()
                                        .map(name -> new PolicyApi.HeldPolicy(name, true, null)))
                        .toList());
    }

    static PolicyApi.Validation validate(PolicyApi.Draft draft) {
        try {
            if (draft.bucket() == null) {
                var _ = IdentityPolicies.check(draft.document());
            } else {
                var _ =
                        BucketPolicy.parse(
                                draft.document().getBytes(StandardCharsets.UTF_8), draft.bucket());
            }
            return new PolicyApi.Validation(null);
        } catch (S3Exception e) {
            return new PolicyApi.Validation(e.text());
        }
    }
}
