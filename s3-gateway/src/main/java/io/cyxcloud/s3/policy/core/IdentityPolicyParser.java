package io.cyxcloud.s3.policy.core;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Parses the policies of users, groups and roles. They have no Principal and apply to the identity
 * that they are attached to. They may name actions of unimplemented services, as AWS managed
 * policies do.
 */
final class IdentityPolicyParser {
    private static final Set<String> STATEMENT =
            Set.of("Sid", "Effect", "Action", "NotAction", "Resource", "NotResource", "Condition");

    private static final Pattern ACTION = Pattern.compile("\\*|[a-z0-9-]+:[a-z0-9*?]+");

    /** Large enough for an ARN with the longest object key. */
    private static final int RESOURCE_CHARS_MAX = 1_200;

    private static final Principals ANY_PRINCIPAL = new Principals(true, List.of());

    private IdentityPolicyParser() {}

    /** Substitutes the policy variables for a user. */
    static String expandForUser(String document, String userName, String ownerId) {
        return document.contains("${")
                ? document.replace("${aws:username}", userName).replace("${aws:userid}", ownerId)
                : document;
    }

    /**
     * Substitutes the policy variables for a role. A role has no user name, so that variable
     * becomes a JSON-escaped NUL, which no name contains.
     */
    static String expandForRole(String document, String id) {
        return expandForUser(document, "\\u0000", id);
    }

    /**
     * Parses a document whose variables have been substituted.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedPolicy
     */
    static List<Statement> parse(String document) {
        return PolicyJson.statements(document, IdentityPolicyParser::statement);
    }

    private static Statement statement(JsonNode node) {
        PolicyJson.requireObject(node, STATEMENT, "a statement");
        PolicyJson.optionalText(node, "Sid");
        return new Statement(
                PolicyJson.effect(node),
                ANY_PRINCIPAL,
                patterns(node, "Action"),
                patterns(node, "Resource"),
                PolicyJson.conditions(node),
                new Statement.Inverted(
                        false,
                        PolicyJson.isInverted(node, "Action"),
                        PolicyJson.isInverted(node, "Resource")));
    }

    private static List<Glob> patterns(JsonNode statement, String name) {
        var _ = PolicyJson.isInverted(statement, name);
        List<Glob> patterns = new ArrayList<>();
        for (String text : PolicyJson.texts(PolicyJson.plainOrInverted(statement, name), name)) {
            boolean isAction = name.equals("Action");
            String pattern = isAction ? text.toLowerCase(Locale.ROOT) : text;
            if (isAction ? !ACTION.matcher(pattern).matches() : !isResource(pattern)) {
                throw PolicyJson.malformed(name + " is invalid: " + text);
            }
            patterns.add(new Glob(pattern));
        }
        return patterns;
    }

    private static boolean isResource(String text) {
        return text.equals("*") || (text.startsWith("arn:") && text.length() <= RESOURCE_CHARS_MAX);
    }
}
