package io.cyxcloud.s3.policy.core;

import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import java.util.List;
import java.util.stream.Stream;

/**
 * The combined policies of a user or role: inline, attached, and inherited from groups.
 *
 * @param restrictions the policies of the access key and of the session. Anything that one of them
 *     does not allow is denied
 * @param restrictsBucketCreation whether creating a bucket is denied unless a statement allows it.
 *     A Deny in a read-only document would also restrict an administrator in a read-only group
 */
public record IdentityPolicies(
        List<Statement> statements,
        List<List<Statement>> restrictions,
        boolean restrictsBucketCreation) {
    public static final IdentityPolicies NONE = new IdentityPolicies(List.of(), List.of(), false);

    public IdentityPolicies {
        statements = List.copyOf(statements);
        restrictions = List.copyOf(restrictions);
    }

    /**
     * Returns these policies restricted by a role session policy.
     *
     * @param document the session policy, as returned by {@link #check}
     */
    public IdentityPolicies withSessionPolicy(String document) {
        return restrictedBy(List.of(IdentityPolicyParser.parse(document)));
    }

    /** Returns these policies with further restrictions. */
    public IdentityPolicies restrictedBy(List<List<Statement>> more) {
        if (more.isEmpty()) {
            return this;
        }
        return new IdentityPolicies(
                statements,
                Stream.concat(restrictions.stream(), more.stream()).toList(),
                restrictsBucketCreation);
    }

    /**
     * Validates an identity policy document. A Deny of a misspelled admin action would protect
     * nothing, and is rejected.
     *
     * @return the document without whitespace, which would count against size limits
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedPolicy
     */
    public static String check(String document) {
        for (Statement statement : IdentityPolicyParser.parse(document)) {
            if (statement.allow() || statement.inverted().action()) {
                continue;
            }
            for (Glob action : statement.actions()) {
                if (AdminActions.isUnknown(action.pattern())) {
                    throw PolicyJson.malformed("Deny names an unknown action: " + action.pattern());
                }
            }
        }
        return PolicyJson.compact(document);
    }

    public Verdict evaluate(PolicyRequest request) {
        return evaluate(request.action().text(), request.resource(), request.values());
    }

    /**
     * Evaluates an action of any service.
     *
     * @param action the action in lower case, such as {@code iam:createuser}
     */
    public Verdict evaluate(String action, String resource, ConditionValues values) {
        for (List<Statement> restriction : restrictions) {
            if (evaluate(restriction, action, resource, values) != Verdict.ALLOWED) {
                return Verdict.DENIED;
            }
        }
        Verdict verdict = evaluate(statements, action, resource, values);
        return verdict == Verdict.NO_MATCH
                        && restrictsBucketCreation
                        && action.equals(Action.CREATE_BUCKET.text())
                ? Verdict.DENIED
                : verdict;
    }

    private static Verdict evaluate(
            List<Statement> candidates, String action, String resource, ConditionValues values) {
        return candidates.isEmpty()
                ? Verdict.NO_MATCH
                : Statement.evaluate(
                        candidates, statement -> statement.covers(action, resource, values));
    }

    /** Returns whether there is at least one Allow statement. */
    public boolean mayAllow() {
        return statements.stream().anyMatch(Statement::allow);
    }

    /** Returns whether an Allow names an action, in lower case, on any resource and condition. */
    public boolean mayAllow(String action) {
        return statements.stream().anyMatch(one -> one.allow() && one.matchesAction(action));
    }
}
