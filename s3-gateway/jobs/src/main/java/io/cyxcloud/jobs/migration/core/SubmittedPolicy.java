package io.cyxcloud.jobs.migration.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import java.util.ArrayList;
import java.util.List;

/** Translates a policy from one of MinIO's clients, which no MinIO server has validated. Pure. */
public final class SubmittedPolicy {
    private SubmittedPolicy() {}

    /**
     * Returns the translation, including the admin actions.
     *
     * @throws IllegalArgumentException if the policy is invalid, or would refuse what both its text
     *     and MinIO allow
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedPolicy
     */
    public static MinioPolicy translate(JsonNode policy, MinioCaller caller) {
        require(
                policy.has("Statement")
                        && policy.propertyStream()
                                .allMatch(
                                        field -> field.getKey().matches("Version|I[dD]|Statement")),
                "a policy must have a Statement, and may have a Version and an Id");
        require(
                policy.path("Version").asText().matches("|2012-10-17"),
                "the Version of a policy must be 2012-10-17");
        List<JsonNode> given = MinioPolicy.elements(policy.path("Statement"));
        given.forEach(SubmittedPolicy::validate);
        MinioPolicy s3 = MinioPolicy.translate(policy, caller);
        List<ObjectNode> statements = new ArrayList<>(s3.statements());
        for (JsonNode one : given) {
            var statement = new MinioStatement(one, caller, (_, _) -> {});
            var _ = statement.translate();
            statements.addAll(statement.adminGrants());
            if (!statement.refusals.isEmpty()) {
                throw new IllegalArgumentException(
                        "the policy would lose %s. Change it, or write one with AWS's meaning for 'cyxcloud user policy'"
                                .formatted(statement.refusals.getFirst()));
            }
        }
        return new MinioPolicy(List.copyOf(statements), s3.losses());
    }

    /** The translation skips what it does not know, so a misspelling could drop a restriction. */
    private static void validate(JsonNode statement) {
        require(statement.isObject(), "a statement must be an object");
        ObjectNode checked = statement.deepCopy();
        checked.removeIf(value -> value.isNull() || (value.isContainerNode() && value.isEmpty()));
        checked.remove("Principal"); // It has no effect in MinIO's identity policies.
        List<String> actions = texts(checked, "Action");
        for (String action : actions) {
            require(
                    action.matches("(admin|kms|sts):[A-Z*][\\w*]*") || MinioActions.isKnown(action),
                    "the policy has the unknown action " + action);
        }
        if (checked.has("Action")
                && actions.stream().allMatch(one -> one.matches("(admin|kms|sts):.*"))) {
            checked.put("Action", "*").put("Resource", "*");
        }
        for (String resource : texts(checked, "Resource")) {
            require(
                    resource.matches("\\*|arn:aws:s3:::[^/].*"),
                    "a resource must start with arn:aws:s3::: and a bucket, unlike " + resource);
        }
        var _ = IdentityPolicies.check("{\"Statement\":" + checked + "}");
    }

    private static List<String> texts(JsonNode statement, String name) {
        return MinioPolicy.texts(statement.path(statement.has(name) ? name : "Not" + name));
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(problem);
        }
    }
}
