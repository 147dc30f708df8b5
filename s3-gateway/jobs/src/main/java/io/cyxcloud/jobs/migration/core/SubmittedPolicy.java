package io.cyxcloud.jobs.migration.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** Translates a policy from one of MinIO's clients, which no MinIO server has validated. Pure. */
public final class SubmittedPolicy {
    private SubmittedPolicy() {}

    /**
     * Returns the translation, including the admin actions.
     *
     * @throws IllegalArgumentException if the policy is invalid, or a condition or variable cannot
     *     be kept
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
        List<String> losses = new ArrayList<>(s3.losses());
        losses.removeIf(loss -> loss.matches("loses (admin|kms|sts):.*only S3 actions.*"));
        BiConsumer<String, String> onLoss =
                (action, why) -> losses.add("loses " + action + ": " + why);
        given.forEach(
                one -> statements.addAll(new MinioStatement(one, caller, onLoss).adminGrants()));
        for (String loss : losses) {
            require(
                    !loss.matches("(?s).* has no (equivalent|value) here"),
                    "change the policy, because it " + loss);
        }
        return new MinioPolicy(List.copyOf(statements), List.copyOf(losses));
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
