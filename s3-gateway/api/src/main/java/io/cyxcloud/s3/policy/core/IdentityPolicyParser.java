package io.cyxcloud.s3.policy.core;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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

    /**
     * Parses a document.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedPolicy
     */
    static List<Statement> parse(String document) {
        return PolicyJson.statements(document, IdentityPolicyParser::statement);
    }

    private static Statement statement(JsonNode node, Function<String, Template> templates) {
        PolicyJson.requireObject(node, STATEMENT, "a statement");
        PolicyJson.optionalText(node, "Sid");
        Statement.Inverted inverted =
                new Statement.Inverted(
                        false,
                        PolicyJson.isInverted(node, "Action"),
                        PolicyJson.isInverted(node, "Resource"));
        return new Statement(
                PolicyJson.effect(node),
                ANY_PRINCIPAL,
                texts(node, "Action").map(IdentityPolicyParser::action).toList(),
                texts(node, "Resource").map(text -> resource(text, templates)).toList(),
                ConditionParser.parse(node, templates),
                inverted);
    }

    private static Stream<String> texts(JsonNode statement, String name) {
        return PolicyJson.texts(PolicyJson.plainOrInverted(statement, name), name).stream();
    }

    private static Glob action(String text) {
        String pattern = text.toLowerCase(Locale.ROOT);
        if (!ACTION.matcher(pattern).matches()) {
            throw PolicyJson.malformed("Action is invalid: " + text);
        }
        return new Glob(pattern);
    }

    private static Template resource(String text, Function<String, Template> templates) {
        if (!text.equals("*")
                && !(text.startsWith("arn:") && text.length() <= RESOURCE_CHARS_MAX)) {
            throw PolicyJson.malformed("Resource is invalid: " + text);
        }
        return templates.apply(text);
    }
}
