package io.cyxcloud.tools.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.s3.policy.core.AdminActions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Translates MinIO's policies, so that they grant no more here than they did there. Pure. */
final class MinioPolicies {
    static final String ALL_OF_S3 =
            document("{\"Effect\":\"Allow\",\"Action\":\"s3:*\",\"Resource\":\"*\"}");

    private static final List<String> VERSION_ACTIONS =
            List.of(
                    "s3:GetObjectVersion",
                    "s3:DeleteObjectVersion",
                    "s3:GetObjectVersionTagging",
                    "s3:PutObjectVersionTagging",
                    "s3:DeleteObjectVersionTagging",
                    "s3:GetObjectVersionAttributes",
                    "s3:ListBucketVersions");

    /** The policy's S3 part, which is null if it has none, and whether it has other actions. */
    record Translation(@Nullable String document, boolean dropsActions) {}

    private MinioPolicies() {}

    /** Keeps only S3 actions, because MinIO's {@code admin:} actions have another meaning here. */
    static Translation translate(JsonNode policy) {
        List<String> kept = new ArrayList<>();
        boolean drops = false;
        for (JsonNode statement : elements(policy.path("Statement"))) {
            List<String> actions =
                    elements(statement.path("Action")).stream().map(JsonNode::asText).toList();
            if (!(statement instanceof ObjectNode original)
                    || (actions.isEmpty() && isAllow(statement))) {
                throw new IllegalArgumentException(
                        "an Allow without Action would grant admin actions here");
            }
            ObjectNode copy = original.deepCopy();
            boolean allows = isAllow(statement);
            if (!actions.isEmpty()) {
                drops |= allows && actions.stream().anyMatch(action -> !action.startsWith("s3:"));
                ArrayNode translated = copy.putArray("Action");
                actions.stream()
                        .flatMap(action -> allows ? allowed(action) : denied(action))
                        .filter(action -> !AdminActions.isUnknown(action))
                        .distinct()
                        .forEach(translated::add);
                if (translated.isEmpty()) {
                    continue;
                }
            }
            if (!allows && !copy.has("Resource") && !copy.has("NotResource")) {
                copy.put("Resource", "*");
            }
            kept.add(copy.toString());
        }
        return new Translation(kept.isEmpty() ? null : document(String.join(",", kept)), drops);
    }

    /**
     * Returns whether policies allow all of S3 and deny nothing, so that they limit no session
     * policy.
     */
    static boolean areUnrestricted(List<JsonNode> policies) {
        List<JsonNode> statements =
                policies.stream()
                        .flatMap(policy -> elements(policy.path("Statement")).stream())
                        .toList();
        return statements.stream().allMatch(MinioPolicies::isAllow)
                && statements.stream()
                        .anyMatch(one ->
                                one.path("Condition").isEmpty()
                                        && contains(one.path("Action"), "s3:*")
                                        && contains(one.path("Resource"), "arn:aws:s3:::*"));
    }

    /** Returns the policy that stops a service account from outliving its key or its expiry. */
    static String serviceLimits(@Nullable Instant expiry) {
        String noKeys =
                "{\"Effect\":\"Deny\",\"Action\":\"admin:ManageOwnKeys\",\"Resource\":\"*\"}";
        return document(
                expiry == null
                        ? noKeys
                        : noKeys
                                + ",{\"Effect\":\"Deny\",\"Action\":\"*\",\"Resource\":\"*\",\"Condition\":{\"DateGreaterThan\":{\"aws:CurrentTime\":\"%s\"}}}"
                                        .formatted(expiry));
    }

    private static Stream<String> allowed(String action) {
        return switch (action) {
            case "*" -> Stream.of("s3:*");
            case "s3:GetObject" -> Stream.of(action, "s3:GetObjectVersion");
            default -> action.startsWith("s3:") ? Stream.of(action) : Stream.empty();
        };
    }

    /**
     * In MinIO, an action also covers requests that name a version. S3 has separate actions for
     * those.
     */
    private static Stream<String> denied(String action) {
        Pattern glob =
                Pattern.compile(
                        action.replaceAll("[^\\w:*]", ".").replaceAll("\\*+", ".*"),
                        Pattern.CASE_INSENSITIVE);
        return Stream.concat(
                Stream.of(action),
                VERSION_ACTIONS.stream()
                        .filter(versioned ->
                                !glob.matcher(versioned).matches()
                                        && glob.matcher(versioned.replaceFirst("Versions?", ""))
                                                .matches()));
    }

    private static String document(String statements) {
        return "{\"Version\":\"2012-10-17\",\"Statement\":[" + statements + "]}";
    }

    private static boolean isAllow(JsonNode statement) {
        return statement.path("Effect").asText().equals("Allow");
    }

    private static boolean contains(JsonNode values, String wanted) {
        return elements(values).stream()
                .map(JsonNode::asText)
                .anyMatch(Set.of("*", wanted)::contains);
    }

    private static List<JsonNode> elements(JsonNode node) {
        return node.isArray() || node.isMissingNode() || node.isNull()
                ? node.valueStream().toList()
                : List.of(node);
    }
}
