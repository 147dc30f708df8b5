package io.cyxcloud.s3.policy.core;

import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import io.cyxcloud.s3.protocol.core.SnapshotAlias;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The combined policies of a user or role: inline, attached, and inherited from groups.
 *
 * @param restrictions the policies of the access key and of the session. Anything that one of them
 *     does not allow is denied
 */
public record IdentityPolicies(List<Statement> statements, List<List<Statement>> restrictions) {
    public static final IdentityPolicies NONE = new IdentityPolicies(List.of(), List.of());

    /** Allows every action in every account. */
    public static final IdentityPolicies ALL =
            new IdentityPolicies(allow("*", "cyx:*", "admin:*"), List.of());

    private static final List<Statement> S3_ONLY =
            Statement.named(
                    "the built-in policy for sessions without a role", allow("s3:*", "cyx:*"));
    private static final String ALL_ACCOUNTS =
            AdminActions.ACCESS_ALL_ACCOUNTS.toLowerCase(Locale.ROOT);

    public IdentityPolicies {
        statements = List.copyOf(statements);
        restrictions = List.copyOf(restrictions);
    }

    /**
     * Returns these policies restricted by a session policy.
     *
     * @param document the session policy, as returned by {@link #check}; empty for none
     */
    public IdentityPolicies withSessionPolicy(String document) {
        return document.isEmpty()
                ? this
                : restrictedBy(
                        List.of(
                                Statement.named(
                                        "the session policy",
                                        IdentityPolicyParser.parse(document))));
    }

    /** Returns these policies without any IAM, STS or admin action. */
    public IdentityPolicies limitedToS3() {
        return restrictedBy(List.of(S3_ONLY));
    }

    private static List<Statement> allow(String... actions) {
        return IdentityPolicyParser.parse(
                "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":[\"%s\"],\"Resource\":\"*\"}}"
                        .formatted(String.join("\",\"", actions)));
    }

    /** Returns whether a Deny covers an action, in lower case. A missing Allow does not count. */
    public boolean hasDeny(String action, String resource, ConditionValues values) {
        return Stream.concat(Stream.of(statements), restrictions.stream())
                .anyMatch(one -> evaluate(one, action, resource, values) == Verdict.DENIED);
    }

    /** Returns these policies with further restrictions. */
    public IdentityPolicies restrictedBy(List<List<Statement>> more) {
        if (more.isEmpty()) {
            return this;
        }
        return new IdentityPolicies(
                statements, Stream.concat(restrictions.stream(), more.stream()).toList());
    }

    /**
     * Validates an identity policy document. A Deny of a misspelled admin action or of a snapshot
     * would protect nothing, and is rejected.
     *
     * @return the document without whitespace, which would count against size limits
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedPolicy
     */
    public static String check(String document) {
        for (Statement statement : IdentityPolicyParser.parse(document)) {
            statement.resources().forEach(IdentityPolicies::rejectSnapshot);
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

    private static void rejectSnapshot(Template resource) {
        SnapshotAlias name = SnapshotAlias.parse(resource.widest().pattern().split("/", 2)[0]);
        if (name.snapshot() != null) {
            throw PolicyJson.malformed(
                    "Resource cannot name a snapshot. Name its bucket, with the actions cyx:GetObjectAsOf and cyx:ListBucketAsOf: "
                            + name);
        }
    }

    public Verdict evaluate(PolicyRequest request) {
        return evaluate(request.action().text(), request.resource(), request.values());
    }

    /**
     * Evaluates a request in a bucket that may be a fork. What a Deny, or the NotResource of an
     * Allow, withholds in one of its sources is withheld in the fork too. The exception lets an
     * administrator hand out a fork of a closed bucket: a statement on a whole source yields to an
     * Allow whose resource matches the fork but not that source.
     *
     * @param forkSources the names of the buckets that the request's bucket descends from
     */
    public Verdict evaluate(PolicyRequest request, List<String> forkSources) {
        if (forkSources.isEmpty()) {
            return evaluate(request);
        }
        return evaluate(appliesTo(request, forkSources));
    }

    private static BiPredicate<List<Statement>, Statement> appliesTo(
            PolicyRequest request, List<String> forkSources) {
        String action = request.action().text();
        return (policy, one) ->
                forkSources.stream().anyMatch(source -> withholdsIn(source, policy, one, request))
                        ? !one.allow()
                        : one.covers(action, request.resource(), request.values());
    }

    /**
     * Evaluates an action of any service.
     *
     * @param action the action in lower case, such as {@code iam:createuser}
     */
    public Verdict evaluate(String action, String resource, ConditionValues values) {
        return evaluate((_, one) -> one.covers(action, resource, values));
    }

    /** {@code applies} gets each statement with the list that it belongs to. */
    private Verdict evaluate(BiPredicate<List<Statement>, Statement> applies) {
        for (List<Statement> restriction : restrictions) {
            if (Statement.evaluate(restriction, one -> applies.test(restriction, one))
                    != Verdict.ALLOWED) {
                return Verdict.DENIED;
            }
        }
        return Statement.evaluate(statements, one -> applies.test(statements, one));
    }

    /** Names the statement or restriction that denies an action, which is in lower case. */
    public Optional<String> explainDeny(String action, String resource, ConditionValues values) {
        return explainDeny((_, one) -> one.covers(action, resource, values));
    }

    Optional<String> explainDeny(PolicyRequest request, List<String> forkSources) {
        return explainDeny(appliesTo(request, forkSources));
    }

    private Optional<String> explainDeny(BiPredicate<List<Statement>, Statement> applies) {
        for (List<Statement> restriction : restrictions) {
            Predicate<Statement> test = one -> applies.test(restriction, one);
            if (Statement.evaluate(restriction, test) != Verdict.ALLOWED) {
                var source =
                        restriction.isEmpty()
                                ? Statement.Source.UNKNOWN
                                : restriction.getFirst().source();
                return Statement.explainDeny(restriction, test)
                        .or(() -> Optional.of("Nothing in " + source.policy() + " allows it."));
            }
        }
        return Statement.explainDeny(statements, one -> applies.test(statements, one));
    }

    private static boolean withholdsIn(
            String source, List<Statement> policy, Statement statement, PolicyRequest request) {
        String action = request.action().text();
        String inFork = request.resource();
        int slash = inFork.indexOf('/');
        String inSource = PolicyRequest.arn(source + (slash < 0 ? "" : inFork.substring(slash)));
        ConditionValues values = request.values();
        Predicate<Template> isForTheFork =
                one -> one.test(values, glob -> Match.of(glob.matches(inSource))) == Match.NO;
        return statement.withholds(action, inSource, values)
                && (statement
                                .withoutWholeBucket(source, request.action())
                                .withholds(action, inSource, values)
                        || policy.stream()
                                .noneMatch(
                                        one -> one.allowsBy(isForTheFork, action, inFork, values)));
    }

    /**
     * Returns whether the Allow of a request also holds in another account's bucket. It must name
     * the bucket literally, unless {@link AdminActions#ACCESS_ALL_ACCOUNTS} is allowed too. A
     * restriction need not repeat that action, but can deny it.
     *
     * @param action the action in lower case
     */
    public boolean reachesOtherAccount(String action, String resource, ConditionValues values) {
        String bucketArn = resource.split("/", 2)[0];
        Predicate<Template> isLiteral =
                one -> one.widest().pattern().split("/", 2)[0].equals(bucketArn);
        return statements.stream()
                        .anyMatch(one -> one.allowsBy(isLiteral, action, resource, values))
                || reachesAllAccounts(resource, values);
    }

    /** Returns whether every Allow on a resource holds in all accounts. */
    public boolean reachesAllAccounts(String resource, ConditionValues values) {
        return evaluate(statements, ALL_ACCOUNTS, resource, values) == Verdict.ALLOWED
                && restrictions.stream()
                        .noneMatch(one ->
                                evaluate(one, ALL_ACCOUNTS, resource, values) == Verdict.DENIED);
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
