package io.cyxcloud.s3.policy.core;

import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One statement of a policy.
 *
 * @param inverted which elements are in their negated form
 * @param actions patterns in lower case
 * @param source where the statement is written
 */
public record Statement(
        boolean allow,
        Principals principals,
        List<Glob> actions,
        List<Template> resources,
        List<Condition> conditions,
        Inverted inverted,
        Source source) {
    /**
     * Identifies a statement for administrators.
     *
     * @param policy such as "the bucket policy"
     * @param number the position in the document, from 1
     */
    record Source(String policy, int number, String sid) {
        static final Source UNKNOWN = new Source("a policy", 0, "");

        String denies() {
            return "Statement "
                    + number
                    + (sid.isEmpty() ? "" : " (" + sid + ")")
                    + " of "
                    + policy
                    + " denies it.";
        }
    }

    /** NotPrincipal, NotAction and NotResource. */
    record Inverted(boolean principal, boolean action, boolean resource) {}

    public Statement {
        actions = List.copyOf(actions);
        resources = List.copyOf(resources);
        conditions = List.copyOf(conditions);
    }

    Statement(
            boolean allow,
            Principals principals,
            List<Glob> actions,
            List<Template> resources,
            List<Condition> conditions,
            Inverted inverted) {
        this(allow, principals, actions, resources, conditions, inverted, Source.UNKNOWN);
    }

    Statement at(Source place) {
        return new Statement(allow, principals, actions, resources, conditions, inverted, place);
    }

    /** Returns the statements of a document with the name of its policy. */
    static List<Statement> named(String policy, List<Statement> statements) {
        return statements.stream()
                .map(one -> one.at(new Source(policy, one.source.number, one.source.sid)))
                .toList();
    }

    /** Names the first applicable Deny. */
    static Optional<String> explainDeny(List<Statement> statements, Predicate<Statement> applies) {
        return statements.stream()
                .filter(one -> !one.allow && applies.test(one))
                .findFirst()
                .map(one -> one.source.denies());
    }

    /** Evaluates the applicable statements. An explicit deny overrides any allow. */
    static Verdict evaluate(List<Statement> statements, Predicate<Statement> applies) {
        boolean allowed = false;
        for (Statement statement : statements) {
            if (applies.test(statement)) {
                if (!statement.allow()) {
                    return Verdict.DENIED;
                }
                allowed = true;
            }
        }
        return allowed ? Verdict.ALLOWED : Verdict.NO_MATCH;
    }

    /**
     * Returns whether the statement's principals include the requester. The exemption from a Deny
     * is a grant, which an account does not pass on. {@link Principals#grantsTo} has the
     * parameters.
     */
    boolean concerns(Requester requester, boolean actsForAccount, boolean heldName) {
        if (inverted.principal) {
            return !principals.grantsTo(requester, false, heldName);
        }
        return allow
                ? principals.grantsTo(requester, actsForAccount, heldName)
                : principals.contains(requester);
    }

    /** Returns the principals that the statement allows something, or exempts from a Deny. */
    List<Principals.Named> grantees() {
        return allow || inverted.principal ? principals.named() : List.of();
    }

    /**
     * Returns whether the action, resource and conditions match, ignoring the principal.
     *
     * @param action the action in lower case
     */
    boolean covers(String action, String resource, ConditionValues values) {
        return matchesAction(action)
                && matchesResource(resource, values).applies(allow)
                && conditions.stream().allMatch(c -> c.matches(values).applies(allow));
    }

    private Match matchesResource(String resource, ConditionValues values) {
        Function<Glob, Match> test =
                values.isOnEveryKey()
                        ? glob -> glob.matchesAllWith(resource)
                        : glob -> Match.of(glob.matches(resource));
        return Match.any(resources, r -> r.test(values, test)).negatedIf(inverted.resource);
    }

    boolean matchesAction(Action action) {
        return matchesAction(action.text());
    }

    /**
     * An Allow grants a {@code cyx:} or {@code admin:} action only through an Action with that
     * prefix. Policies written for AWS use {@code *} and NotAction without meaning to expose
     * deleted data, or a join token and with it the root key.
     */
    boolean matchesAction(String action) {
        if (allow && (action.startsWith(Action.EXTENSION) || action.startsWith("admin:"))) {
            String service = action.substring(0, action.indexOf(':') + 1);
            return !inverted.action
                    && actions.stream()
                            .anyMatch(named ->
                                    named.pattern().startsWith(service) && named.matches(action));
        }
        return actions.stream().anyMatch(pattern -> pattern.matches(action)) != inverted.action;
    }

    /** Returns whether this is an Allow that covers a request with only some of its resources. */
    boolean allowsBy(
            Predicate<Template> selected, String action, String resource, ConditionValues values) {
        return allow
                && !inverted.resource
                && withResources(selected).covers(action, resource, values);
    }

    /** Returns whether a Deny's Resource covers a request, or an Allow's NotResource omits it. */
    boolean withholds(String action, String resource, ConditionValues values) {
        return allow == inverted.resource && allow != covers(action, resource, values);
    }

    /** Drops the resources that cover an action in all of a bucket, unless there are conditions. */
    Statement withoutWholeBucket(String bucket, Action action) {
        String keys = PolicyRequest.arn(bucket + "/");
        Predicate<Template> isWhole =
                one ->
                        !action.onObject()
                                || (one.isFixed()
                                        && one.widest().matchesAllWith(keys) == Match.YES);
        return conditions.isEmpty() ? withResources(isWhole.negate()) : this;
    }

    private Statement withResources(Predicate<Template> selected) {
        List<Template> some = resources.stream().filter(selected).toList();
        return new Statement(allow, principals, actions, some, conditions, inverted, source);
    }

    /** Returns whether the statement grants access to everyone at some addresses. */
    boolean isPublicInNetwork() {
        return allow
                && principals.wildcard()
                && conditions.stream()
                        .filter(Condition::restrictsPrincipals)
                        .allMatch(one -> one.key() == ConditionKey.SOURCE_IP);
    }

    /** Returns whether the statement grants public access. */
    boolean isPublic() {
        return allow
                && principals.wildcard()
                && conditions.stream().noneMatch(Condition::restrictsPrincipals);
    }
}
