package io.cyxcloud.s3.core.policy;

import io.cyxcloud.s3.core.policy.BucketPolicy.Verdict;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The combined policies of a user or role: inline, attached, and inherited from groups.
 * @param limit the session policy, or null. Anything that it does not allow is denied
 */
public record IdentityPolicies(List<Statement> statements, @Nullable List<Statement> limit) {
    public static final IdentityPolicies NONE = new IdentityPolicies(List.of(), null);

    public IdentityPolicies {
        statements = List.copyOf(statements);
        limit = limit == null ? null : List.copyOf(limit);
    }

    /**
 * Returns these policies restricted by a role session policy.
 * @param document the session policy, as returned by {@link #check}
 * @param id the role id
 */
    public IdentityPolicies within(String document, String id) {
        return new IdentityPolicies(
                statements,
                IdentityPolicyGrammar.parse(IdentityPolicyGrammar.ofRole(document, id)));
    }

    /**
 * Validates an identity policy document.
 * @return the document without whitespace, which would count against size limits
 * @throws io.cyxcloud.s3.core.S3Exception MalformedPolicy
 */
    public static String check(String document) {
        var _ = IdentityPolicyGrammar.parse(IdentityPolicyGrammar.of(document, "user", "id"));
        return PolicyJson.compact(document);
    }

    public Verdict judge(PolicyRequest request) {
        return judge(request.action().text(), request.resource(), request.values());
    }

    /**
 * Evaluates an action of any service.
 * @param action the action in lower case, such as {@code iam:createuser}
 */
    public Verdict judge(String action, String resource, ConditionValues values) {
        if (limit != null && judge(limit, action, resource, values) != Verdict.ALLOWED) {
            return Verdict.DENIED;
        }
        return judge(statements, action, resource, values);
    }

    private static Verdict judge(
            List<Statement> said, String action, String resource, ConditionValues values) {
        return said.isEmpty()
                ? Verdict.UNMENTIONED
                : Statement.judge(said, statement -> statement.covers(action, resource, values));
    }

    /**
 * Returns whether there is at least one Allow statement.
 */
    public boolean mayAllow() {
        return statements.stream().anyMatch(Statement::allow);
    }
}
