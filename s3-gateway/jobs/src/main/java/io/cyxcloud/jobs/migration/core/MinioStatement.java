package io.cyxcloud.jobs.migration.core;

import static java.util.function.Predicate.not;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.AdminActions;
import io.cyxcloud.s3.policy.core.Glob;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates one of MinIO's statements. Each action here gets the resources and conditions under
 * which MinIO applies the statement to it. Actions that get the same ones share a statement.
 */
final class MinioStatement {
    private static final String UPLOAD = "cyx:Upload";
    private static final String OPERATION = "cyx:Operation";

    /** These give nobody access. MinIO ignores an upload's ACL. */
    private static final List<String> PRIVATE_ACLS =
            List.of("bucket-owner-full-control", "private");

    private record Scope(Set<String> patterns, List<MinioCondition> conditions) {}

    private final JsonNode original;
    private final MinioCaller caller;
    private final BiConsumer<String, String> onLoss;
    private final boolean allow;
    private final MinioActions actions;
    private final MinioResources resources;
    private final List<MinioCondition> conditions;

    /** The losses so far by which the statement refuses what both its text and MinIO allow. */
    final List<String> refusals = new ArrayList<>();

    /**
     * Reads a statement.
     *
     * @param onLoss receives an action that may be refused here where MinIO allows it, and why
     * @throws IllegalArgumentException if MinIO would not accept the statement
     */
    MinioStatement(JsonNode original, MinioCaller caller, BiConsumer<String, String> onLoss) {
        this.original = original;
        this.caller = caller;
        this.onLoss = onLoss;
        this.allow = original.path("Effect").asText().equals("Allow");
        this.actions = MinioActions.of(original);
        this.resources = MinioResources.of(original, allow, caller);
        this.conditions = MinioCondition.of(original);
        if ((actions.patterns().isEmpty() && actions.excluded().isEmpty())
                || (original.hasNonNull("Resource") && original.hasNonNull("NotResource"))) {
            throw new IllegalArgumentException(
                    "a statement has no action, or both Resource and NotResource");
        }
    }

    List<ObjectNode> translate() {
        if (caller.bucket() != null && !namesEveryone()) {
            onLoss.accept(
                    "a statement for named principals", "MinIO ignores it, so it is left out");
            return List.of();
        }
        Map<Scope, Set<Action>> groups = new LinkedHashMap<>();
        for (Action action : MinioActions.S3) {
            reportDifferences(action);
            for (List<MinioCondition> variant : variants(action)) {
                groups.computeIfAbsent(
                                new Scope(resources.patterns(action), variant),
                                _ -> EnumSet.noneOf(Action.class))
                        .add(action);
            }
        }
        List<ObjectNode> statements = new ArrayList<>();
        joined(groups)
                .forEach((scope, group) ->
                        statements.add(
                                statement(
                                        names(group, scope),
                                        resources.inverted(),
                                        arns(scope.patterns()),
                                        scope.conditions())));
        if (allow) {
            reportOtherActions();
        } else {
            statements.addAll(otherDenials());
        }
        return List.copyOf(statements);
    }

    /**
     * Returns the Allows for what MinIO includes in PutObject: the tags and the private ACL of the
     * new object, and reading the tags of a copy's source. They are the same for every statement,
     * because the upload and the read of the source are authorized too.
     */
    List<ObjectNode> uploadGrants() {
        if (!allow
                || (caller.bucket() != null && !namesEveryone())
                || variants(Action.PUT_OBJECT).isEmpty()) {
            return List.of();
        }
        List<String> all = arns(Set.of(caller.bucket() == null ? "*" : caller.bucket() + "/*"));
        MinioCondition inUpload = MinioCondition.present(UPLOAD, true);
        return List.of(
                statement(
                        List.of(
                                "s3:GetObjectTagging",
                                "s3:GetObjectVersionTagging",
                                "s3:PutObjectTagging"),
                        false,
                        all,
                        List.of(inUpload)),
                statement(
                        List.of("s3:PutObjectAcl"),
                        false,
                        all,
                        List.of(
                                inUpload,
                                new MinioCondition("StringEquals", "s3:x-amz-acl", PRIVATE_ACLS))));
    }

    private boolean namesEveryone() {
        JsonNode principal = original.path("Principal");
        return MinioPolicy.texts(principal.isObject() ? principal.path("AWS") : principal)
                .contains("*");
    }

    private boolean covers(Action action) {
        if (allow) {
            return actions.allows(action);
        }
        // With NotResource, MinIO still lists the buckets that the Deny leaves out.
        return actions.denies(action)
                && !(action == Action.LIST_ALL_MY_BUCKETS && resources.inverted());
    }

    /** Returns the alternative sets of conditions under which the statement covers an action. */
    private List<List<MinioCondition>> variants(Action action) {
        if (!covers(action) || !resources.reaches(action)) {
            return List.of();
        }
        List<MinioCondition> base = conditions(conditions, action);
        if (base == null) {
            return List.of();
        }
        if (MinioOperation.ALL.stream().anyMatch(one -> !affected(one, action).isEmpty())) {
            return variantsByOperation(action, base);
        }
        if (allow) {
            // MinIO lets an anonymous caller set a retention only with an upload.
            return caller.bucket() != null && action == Action.PUT_OBJECT_RETENTION
                    ? List.of(and(base, MinioCondition.present(UPLOAD, true)))
                    : List.of(base);
        }
        Action upload =
                switch (action) {
                    case PUT_OBJECT_TAGGING, PUT_OBJECT_ACL -> Action.PUT_OBJECT;
                    case GET_OBJECT_TAGGING, GET_OBJECT_VERSION_TAGGING -> Action.GET_OBJECT;
                    default -> null;
                };
        if (upload == null
                || (conditions.isEmpty()
                        && covers(upload)
                        && resources.patterns(upload).equals(resources.patterns(action)))) {
            return List.of(base);
        }
        // This Deny does not stop an upload in MinIO, so it must spare the upload's grants.
        List<MinioCondition> alone = and(base, MinioCondition.present(UPLOAD, false));
        var publishes = new MinioCondition("StringNotEquals", "s3:x-amz-acl", PRIVATE_ACLS);
        return action == Action.PUT_OBJECT_ACL
                ? List.of(alone, and(base, publishes))
                : List.of(alone);
    }

    /**
     * Keeps an Allow from the operations in which MinIO may not apply it, and extends a Deny to
     * those in which MinIO may apply it.
     */
    private List<List<MinioCondition>> variantsByOperation(
            Action action, List<MinioCondition> base) {
        Map<List<MinioCondition>, Set<String>> namesByRest = new LinkedHashMap<>();
        for (MinioOperation operation : MinioOperation.ALL) {
            List<MinioCondition> affected = affected(operation, action);
            for (MinioCondition condition : affected) {
                lose(
                        !operation.seesNothing(),
                        operation.name(),
                        "its condition on %s sees another value in MinIO, so the stricter result applies"
                                .formatted(condition.key()));
            }
            List<MinioCondition> rest =
                    allow
                            ? base
                            : conditions(
                                    conditions.stream().filter(not(affected::contains)).toList(),
                                    action);
            if (rest != null && !affected.isEmpty() && mayRefuse(operation, affected)) {
                namesByRest.computeIfAbsent(rest, _ -> new TreeSet<>()).add(operation.name());
            }
        }
        List<List<MinioCondition>> variants = new ArrayList<>();
        if (!allow || namesByRest.isEmpty()) {
            variants.add(base);
        }
        String operator = allow ? "StringNotEquals" : "StringEquals";
        namesByRest.forEach((rest, names) ->
                variants.add(
                        and(rest, new MinioCondition(operator, OPERATION, List.copyOf(names)))));
        return variants;
    }

    private List<MinioCondition> affected(MinioOperation operation, Action action) {
        return conditions.stream().filter(one -> operation.affects(action, one)).toList();
    }

    /** Returns whether, in MinIO, these conditions can cancel an Allow or satisfy a Deny. */
    private boolean mayRefuse(MinioOperation operation, List<MinioCondition> affected) {
        if (!operation.seesNothing()) {
            return true;
        }
        return allow
                ? !affected.stream().allMatch(one -> one.holdsIfAbsent(false))
                : affected.stream().allMatch(one -> one.holdsIfAbsent(true));
    }

    private @Nullable List<MinioCondition> conditions(List<MinioCondition> given, Action action) {
        return conditions(given, MinioActions.checked(action).getFirst(), action.policyName());
    }

    /**
     * Returns the conditions for an action, or null if the statement must not apply to it. A
     * condition without an equivalent cancels an Allow, and is left out of a Deny.
     */
    private @Nullable List<MinioCondition> conditions(
            List<MinioCondition> given, String checked, String actionHere) {
        List<MinioCondition> result = new ArrayList<>();
        List<String> unknownKeys = new ArrayList<>();
        for (MinioCondition condition : given) {
            MinioCondition.Translation translation = condition.translate(checked, caller);
            if (translation == MinioCondition.Other.NEVER_HOLDS) {
                return null;
            }
            if (translation instanceof MinioCondition.Equivalent(List<MinioCondition> parts)
                    && parts.stream().noneMatch(part -> collides(part, result))) {
                result.addAll(parts);
            } else {
                unknownKeys.add(condition.key());
            }
        }
        for (String key : unknownKeys) {
            lose(true, actionHere, "its condition on " + key + " has no equivalent here");
        }
        return allow && !unknownKeys.isEmpty() ? null : result;
    }

    /** A statement can have one list of values for each operator and key. */
    private static boolean collides(MinioCondition added, List<MinioCondition> others) {
        return others.stream()
                .anyMatch(other ->
                        other.operator().equals(added.operator())
                                && other.key().equals(added.key())
                                && !other.equals(added));
    }

    private void reportDifferences(Action action) {
        String name = action.policyName();
        if (covers(action)) {
            for (String resource : resources.unresolved()) {
                lose(true, name, "a variable in " + resource + " has no value here");
            }
            if (MinioActions.isCheckedOnBucket(action) && !resources.hasExactContents()) {
                onLoss.accept(name, "MinIO checks it on the bucket, whose pattern has a wildcard");
            }
            if (action == Action.PUT_OBJECT
                    && conditions.stream().anyMatch(MinioOperation::testsTags)) {
                onLoss.accept(
                        "CopyObject", "under a condition on tags, a copy must replace the tags");
            }
        }
        String reason = resources.reaches(action) ? difference(action) : null;
        if (reason != null) {
            lose(allow, name, reason);
        }
    }

    private void lose(boolean refuses, String action, String reason) {
        onLoss.accept(action, reason);
        if (refuses) {
            refusals.add(action + ": " + reason);
        }
    }

    /** Returns why no statement here can treat an action as MinIO does, or null if one can. */
    private @Nullable String difference(Action action) {
        boolean named = actions.covers(action.policyName());
        boolean isAnonymous = caller.bucket() != null;
        if (action == Action.LIST_BUCKET_VERSIONS
                && !allow
                && named != actions.covers("s3:ListBucket")) {
            return "a Deny of either listing action stops it here, and MinIO needs both";
        }
        if (action == Action.GET_OBJECT_VERSION_ATTRIBUTES) {
            if (allow && named && !(covers(action) && covers(Action.GET_OBJECT))) {
                return "one statement must allow it together with s3:GetObjectVersion";
            }
            if (!allow && !covers(action) && covers(Action.GET_OBJECT)) {
                return "a Deny of s3:GetObject stops it here";
            }
        }
        if (isAnonymous && allow && named && action.isOwnerOnly()) {
            return "a bucket policy cannot grant that here";
        }
        if (isAnonymous
                && !allow
                && named
                && action == Action.DELETE_OBJECT_VERSION
                && !covers(Action.DELETE_OBJECT)) {
            return "MinIO ignores that Deny in a bucket policy";
        }
        return null;
    }

    private void reportOtherActions() {
        MinioActions.WITHOUT_OPERATION.stream()
                .filter(actions.patterns()::contains)
                .forEach(name -> onLoss.accept(name, "there is no such operation here"));
        if (caller.bucket() == null) {
            (actions.patterns().isEmpty() ? Stream.of("admin:*") : actions.patterns().stream())
                    .filter(pattern -> !pattern.startsWith("s3:"))
                    .map(pattern -> pattern.equals("*") ? "admin:*" : pattern)
                    .forEach(pattern ->
                            onLoss.accept(
                                    pattern,
                                    "only S3 actions are imported; attach 'administrator' or 'diagnostics' for the others"));
        } else if (covers(Action.PUT_OBJECT)) {
            Stream.of("CopyObject", "CreateMultipartUpload", "UploadPartCopy")
                    .forEach(name -> onLoss.accept(name, "anonymous callers cannot do that here"));
        }
    }

    /** Keeps the Deny of actions outside S3, which MinIO checks without a resource. */
    private List<ObjectNode> otherDenials() {
        boolean everywhere = resources.buckets().contains("*") != resources.inverted();
        Set<String> names = new TreeSet<>();
        actions.patterns().stream()
                .filter(one -> one.matches("(admin|sts):.*") || (one.equals("*") && everywhere))
                .filter(one -> !AdminActions.isUnknown(one))
                .forEach(names::add);
        if (everywhere || actions.namesAdministration()) {
            names.addAll(MinioAdminActions.denied(actions));
        }
        return withoutResource(names);
    }

    /** Returns the Allow for the admin actions that the statement names. */
    List<ObjectNode> adminGrants() {
        if (!allow || !actions.namesAdministration()) {
            return List.of();
        }
        refusals.addAll(MinioAdminActions.withoutEffect(actions));
        return withoutResource(MinioAdminActions.allowed(actions));
    }

    private List<ObjectNode> withoutResource(Set<String> names) {
        List<MinioCondition> base =
                names.isEmpty() || caller.bucket() != null
                        ? null
                        : conditions(conditions, "", String.join(", ", names));
        return base == null ? List.of() : List.of(statement(names, false, List.of("*"), base));
    }

    /** Joins the group on buckets with the one on objects that has the same conditions. */
    private Map<Scope, Set<Action>> joined(Map<Scope, Set<Action>> groups) {
        if (!resources.canBeJoined() || resources.buckets().equals(resources.objects())) {
            return groups;
        }
        Set<String> both = new TreeSet<>(resources.buckets());
        both.addAll(resources.objects());
        Map<Scope, Set<Action>> result = new LinkedHashMap<>();
        groups.forEach((scope, group) -> {
            List<Scope> pair =
                    List.of(
                            new Scope(resources.buckets(), scope.conditions()),
                            new Scope(resources.objects(), scope.conditions()));
            for (Action action : group) {
                // An object's ACL follows the buckets' patterns, so it must not get the objects'.
                boolean joins =
                        scope.equals(action.onObject() ? pair.getLast() : pair.getFirst())
                                && groups.keySet().containsAll(pair);
                result.computeIfAbsent(
                                joins ? new Scope(both, scope.conditions()) : scope,
                                _ -> EnumSet.noneOf(Action.class))
                        .add(action);
            }
        });
        return result;
    }

    /** Names a group of actions. It keeps the original wildcards that reach no other action. */
    private Set<String> names(Set<Action> group, Scope scope) {
        Set<String> names = new TreeSet<>();
        Set<Action> unnamed = EnumSet.copyOf(group);
        for (String given : actions.patterns()) {
            String pattern = given.equals("*") ? "s3:*" : given;
            Glob glob = new Glob(pattern.toLowerCase(Locale.ROOT));
            List<Action> matched =
                    MinioActions.S3.stream()
                            .filter(one -> glob.matches(one.policyName().toLowerCase(Locale.ROOT)))
                            .filter(one -> canMatch(scope, one))
                            .toList();
            if (pattern.startsWith("s3:")
                    && group.containsAll(matched)
                    && unnamed.removeAll(matched)) {
                names.add(pattern);
            }
        }
        unnamed.forEach(action -> names.add(action.policyName()));
        return names;
    }

    private boolean canMatch(Scope scope, Action action) {
        return resources.inverted()
                || scope.patterns().stream()
                        .anyMatch(pattern -> MinioResources.canMatch(pattern, action.onObject()));
    }

    private ObjectNode statement(
            Collection<String> names,
            boolean inverted,
            List<String> arns,
            List<MinioCondition> required) {
        ObjectNode statement = JsonNodeFactory.instance.objectNode();
        statement.put("Effect", allow ? "Allow" : "Deny");
        List<MinioCondition> all = required;
        if (caller.bucket() != null) {
            statement.put("Principal", "*");
            all =
                    and(
                            required,
                            new MinioCondition(
                                    "StringEquals", "aws:PrincipalType", List.of(caller.type())));
        }
        names.forEach(statement.putArray("Action")::add);
        if (arns.isEmpty()) {
            statement.putArray("Resource").add(PolicyRequest.arn("*")); // Nothing is excluded.
        } else {
            arns.forEach(statement.putArray(inverted ? "NotResource" : "Resource")::add);
        }
        for (MinioCondition condition : all) {
            ObjectNode block =
                    statement
                            .withObjectProperty("Condition")
                            .withObjectProperty(condition.operator());
            condition.valuesHere().forEach(block.putArray(condition.key())::add);
        }
        return statement;
    }

    private static List<String> arns(Set<String> patterns) {
        return patterns.stream().map(MinioResources::bytewise).map(PolicyRequest::arn).toList();
    }

    private static List<MinioCondition> and(List<MinioCondition> first, MinioCondition last) {
        return Stream.concat(first.stream(), Stream.of(last)).toList();
    }
}
