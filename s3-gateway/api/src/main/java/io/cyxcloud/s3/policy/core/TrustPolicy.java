package io.cyxcloud.s3.policy.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;

/** The policy that defines who may assume a role. */
public record TrustPolicy(List<Statement> statements) {
    public static final String ASSUME_ROLE = "sts:assumerole";

    public static final String ASSUME_ROLE_WITH_WEB_IDENTITY = "sts:assumerolewithwebidentity";

    private static final Set<String> ACTIONS = Set.of(ASSUME_ROLE, ASSUME_ROLE_WITH_WEB_IDENTITY);
    private static final Set<String> PRINCIPALS =
            Set.of("AWS", "CanonicalUser", "Service", "Federated");
    private static final Set<String> STATEMENT =
            Set.of("Sid", "Effect", "Principal", "Action", "Condition");

    private static final List<Template> ANY_RESOURCE = List.of(Template.plain("*"));

    public TrustPolicy {
        statements = List.copyOf(statements);
    }

    /**
     * Parses a trust policy.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedPolicy if any part is invalid or
     *     unsupported
     */
    public static TrustPolicy parse(String document) {
        return new TrustPolicy(PolicyJson.statements(document, TrustPolicy::statement));
    }

    /** Validates a trust policy and returns it without whitespace. */
    public static String check(String document) {
        var _ = parse(document);
        return PolicyJson.compact(document);
    }

    /** Throws MalformedPolicy if the policy trusts a member that does not exist. */
    public void requireMembers(AccountMembers members) {
        for (Statement statement : statements) {
            for (Principals.Named principal : statement.grantees()) {
                var _ = members.resolve(principal);
            }
        }
    }

    /**
     * Returns whether the requester may assume the role. Trust in an account extends to the members
     * whose identity policies allow the action on the role.
     *
     * @param action the STS action in lower case
     * @param heldName whether the requester had its name when the policy was set
     */
    public boolean trusts(
            String action,
            String roleArn,
            Requester requester,
            boolean heldName,
            ConditionValues values) {
        boolean actsForAccount =
                requester.actsForAccount(requester.policies().evaluate(action, roleArn, values));
        return Statement.evaluate(
                        statements,
                        statement ->
                                statement.concerns(requester, actsForAccount, heldName)
                                        && statement.covers(action, "", values))
                == Verdict.ALLOWED;
    }

    private static Statement statement(JsonNode node, Function<String, Template> templates) {
        PolicyJson.requireObject(node, STATEMENT, "a statement");
        PolicyJson.optionalText(node, "Sid");
        for (String part : List.of("Principal", "Action")) {
            if (!node.has(part)) {
                throw PolicyJson.malformed("Missing required field " + part);
            }
        }
        List<String> actions =
                PolicyJson.texts(PolicyJson.plainOrInverted(node, "Action"), "Action").stream()
                        .map(action -> action.toLowerCase(Locale.ROOT))
                        .toList();
        if (!ACTIONS.containsAll(actions)) {
            throw PolicyJson.malformed(
                    "A trust policy supports only the actions sts:AssumeRole and"
                            + " sts:AssumeRoleWithWebIdentity");
        }
        return new Statement(
                PolicyJson.effect(node),
                BucketPolicyParser.principals(
                        PolicyJson.plainOrInverted(node, "Principal"), PRINCIPALS),
                actions.stream().map(Glob::new).toList(),
                ANY_RESOURCE,
                ConditionParser.parse(node, templates),
                new Statement.Inverted(false, false, false));
    }
}
