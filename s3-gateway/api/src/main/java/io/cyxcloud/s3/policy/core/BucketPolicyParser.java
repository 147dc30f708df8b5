package io.cyxcloud.s3.policy.core;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Parses bucket policies. Each statement must name principals and refer to the policy's own bucket.
 */
final class BucketPolicyParser {
    private static final Set<String> STATEMENT =
            Set.of(
                    "Sid",
                    "Effect",
                    "Principal",
                    "NotPrincipal",
                    "Action",
                    "NotAction",
                    "Resource",
                    "NotResource",
                    "Condition");

    /** Large enough for a bucket name of 63 characters and a key of 1024. */
    private static final int RESOURCE_CHARS_MAX = 1_200;

    private final String bucket;

    private BucketPolicyParser(String bucket) {
        this.bucket = bucket;
    }

    static BucketPolicy parse(byte[] document, String bucket) {
        if (document.length > BucketPolicy.DOCUMENT_BYTES_MAX) {
            throw PolicyJson.malformed("Policies must be 20 KB or less");
        }
        BucketPolicyParser parser = new BucketPolicyParser(bucket);
        return new BucketPolicy(
                Statement.named(
                        "the bucket policy",
                        PolicyJson.statements(
                                new String(document, StandardCharsets.UTF_8), parser::statement)),
                Set.of());
    }

    private Statement statement(JsonNode node, Function<String, Template> templates) {
        PolicyJson.requireObject(node, STATEMENT, "a statement");
        PolicyJson.optionalText(node, "Sid");
        Statement.Inverted inverted =
                new Statement.Inverted(
                        PolicyJson.isInverted(node, "Principal"),
                        PolicyJson.isInverted(node, "Action"),
                        PolicyJson.isInverted(node, "Resource"));
        boolean allow = PolicyJson.effect(node);
        if (allow && inverted.principal()) {
            throw PolicyJson.malformed("Allow with NotPrincipal is not allowed");
        }
        Statement statement =
                new Statement(
                        allow,
                        principals(PolicyJson.plainOrInverted(node, "Principal")),
                        actions(PolicyJson.plainOrInverted(node, "Action")),
                        resources(
                                PolicyJson.plainOrInverted(node, "Resource"),
                                inverted.resource(),
                                templates),
                        ConditionParser.parse(node, templates),
                        inverted);
        requireActionsMatchResources(statement);
        return statement;
    }

    private static Principals principals(JsonNode node) {
        return principals(node, Set.of("AWS", "CanonicalUser", "Service"));
    }

    /** Parses a Principal element, accepting only the given principal kinds. */
    static Principals principals(JsonNode node, Set<String> kinds) {
        boolean wildcard = node.isTextual() && node.asText().equals("*");
        if (wildcard) {
            return new Principals(true, List.of());
        }
        PolicyJson.requireObject(node, kinds, "a principal");
        List<Principals.Named> named = new ArrayList<>();
        for (Map.Entry<String, JsonNode> kind : node.properties()) {
            for (String text : PolicyJson.texts(kind.getValue(), "Principal")) {
                if (text.equals("*") && kind.getKey().equals("AWS")) {
                    wildcard = true;
                    continue;
                }
                Principals.Named principal =
                        switch (kind.getKey()) {
                            case "Service" -> Principals.service(text);
                            case "Federated" -> Principals.provider(text);
                            default -> Principals.parse(text);
                        };
                if (principal == null
                        || text.contains("${")
                        || (kind.getKey().equals("CanonicalUser")
                                && (!text.equals(principal.ownerId())
                                        || AccountId.isAccountId(text)))) {
                    throw PolicyJson.malformed("Invalid principal in policy: " + text);
                }
                named.add(principal);
            }
        }
        if (named.isEmpty() && !wildcard) {
            throw PolicyJson.malformed("Invalid principal in policy");
        }
        return new Principals(wildcard, named);
    }

    private static List<Glob> actions(JsonNode node) {
        List<Glob> actions = new ArrayList<>();
        for (String text : PolicyJson.texts(node, "Action")) {
            Glob pattern = new Glob(text.toLowerCase(Locale.ROOT));
            if (Stream.of(Action.values()).noneMatch(action -> pattern.matches(action.text()))
                    && !OtherActions.anyMatches(pattern)) {
                throw PolicyJson.malformed("Policy has invalid action: " + text);
            }
            actions.add(pattern);
        }
        return actions;
    }

    private List<Template> resources(
            JsonNode node, boolean inverted, Function<String, Template> templates) {
        List<Template> resources = new ArrayList<>();
        for (String text : PolicyJson.texts(node, "Resource")) {
            boolean isArn =
                    text.startsWith(PolicyRequest.arn("")) && text.length() <= RESOURCE_CHARS_MAX;
            Template resource = isArn ? templates.apply(text) : null;
            if (resource == null
                    || (!inverted && !mayMatchBucket(resource) && !mayMatchObject(resource))) {
                throw PolicyJson.malformed("Policy has invalid resource: " + text);
            }
            resources.add(resource);
        }
        return resources;
    }

    private boolean mayMatchBucket(Template resource) {
        return resource.widest().matches(PolicyRequest.arn(bucket));
    }

    /** Returns whether the pattern can match any object in the bucket. */
    private boolean mayMatchObject(Template resource) {
        String prefix = PolicyRequest.arn(bucket) + "/";
        String pattern = resource.widest().pattern();
        for (int end = 0; end <= pattern.length(); end++) {
            boolean more = end < pattern.length() || pattern.endsWith("*");
            if (more && resource.widest().region(0, end).matches(prefix)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Rejects a statement whose actions apply to none of its resources, such as an object action on
     * a bucket ARN.
     */
    private void requireActionsMatchResources(Statement statement) {
        if (statement.inverted().resource()) {
            return;
        }
        boolean onBucket = statement.resources().stream().anyMatch(this::mayMatchBucket);
        boolean onObject = statement.resources().stream().anyMatch(this::mayMatchObject);
        List<Action> named = Stream.of(Action.values()).filter(statement::matchesAction).toList();
        boolean fits =
                named.isEmpty()
                        ? statement.actions().stream().anyMatch(OtherActions::anyMatches)
                        : named.stream()
                                .anyMatch(action -> action.onObject() ? onObject : onBucket);
        if (!fits) {
            throw PolicyJson.malformed("Action does not apply to any resource(s) in statement");
        }
    }
}
