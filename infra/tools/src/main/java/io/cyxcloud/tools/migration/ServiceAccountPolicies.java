package io.cyxcloud.tools.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.jobs.migration.core.MinioPolicy;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The policies that make a user act as one of MinIO's service accounts. Pure. */
final class ServiceAccountPolicies {
    static final String ALL_OF_S3 =
            document("{\"Effect\":\"Allow\",\"Action\":\"s3:*\",\"Resource\":\"*\"}");

    private ServiceAccountPolicies() {}

    /**
     * Returns whether policies allow all of S3 and deny nothing, so that they limit no session
     * policy.
     */
    static boolean areUnrestricted(List<JsonNode> policies) {
        List<JsonNode> statements =
                policies.stream()
                        .flatMap(policy -> MinioPolicy.elements(policy.path("Statement")).stream())
                        .toList();
        return statements.stream().allMatch(ServiceAccountPolicies::isAllow)
                && statements.stream()
                        .anyMatch(one ->
                                one.path("Condition").isEmpty()
                                        && contains(one.path("Action"), "s3:*")
                                        && contains(one.path("Resource"), "arn:aws:s3:::*"));
    }

    /** Returns the policy that stops a service account from outliving its key or its expiry. */
    static String limits(@Nullable Instant expiry) {
        String noKeys =
                "{\"Effect\":\"Deny\",\"Action\":\"admin:ManageOwnKeys\",\"Resource\":\"*\"}";
        return document(
                expiry == null
                        ? noKeys
                        : noKeys
                                + ",{\"Effect\":\"Deny\",\"Action\":\"*\",\"Resource\":\"*\",\"Condition\":{\"DateGreaterThan\":{\"aws:CurrentTime\":\"%s\"}}}"
                                        .formatted(expiry));
    }

    private static String document(String statements) {
        return "{\"Version\":\"2012-10-17\",\"Statement\":[" + statements + "]}";
    }

    private static boolean isAllow(JsonNode statement) {
        return statement.path("Effect").asText().equals("Allow");
    }

    private static boolean contains(JsonNode values, String wanted) {
        return MinioPolicy.elements(values).stream()
                .map(JsonNode::asText)
                .anyMatch(Set.of("*", wanted)::contains);
    }
}
