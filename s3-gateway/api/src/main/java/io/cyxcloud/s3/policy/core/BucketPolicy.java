package io.cyxcloud.s3.policy.core;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A parsed bucket policy. An explicit deny overrides any allow.
 *
 * @param indexKeys the stored {@link Sharing#indexKeys}, which identify the members that the policy
 *     named when it was set. A grant by name applies to no other member
 */
public record BucketPolicy(List<Statement> statements, Set<String> indexKeys) {
    /** The result of evaluating a policy for a request. */
    public enum Verdict {
        ALLOWED,
        DENIED,
        /** No statement applies to the request. */
        NO_MATCH
    }

    /** The maximum document size in UTF-8 bytes. */
    public static final int DOCUMENT_BYTES_MAX = 20 << 10;

    public BucketPolicy {
        statements = List.copyOf(statements);
        indexKeys = Set.copyOf(indexKeys);
    }

    /**
     * Parses a bucket policy.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedPolicy if any part is invalid or
     *     unsupported
     */
    public static BucketPolicy parse(byte[] document, String bucket) {
        return BucketPolicyParser.parse(document, bucket);
    }

    /** Returns this policy with the index keys that were stored with it. */
    public BucketPolicy withIndexKeys(List<String> stored) {
        return new BucketPolicy(statements, Set.copyOf(stored));
    }

    /** Evaluates a request. An Allow for an account applies only to its owner. */
    public Verdict evaluate(PolicyRequest request) {
        return evaluate(request, false);
    }

    /** Evaluates a request, for which a member may have the rights of its account. */
    Verdict evaluate(PolicyRequest request, boolean actsForAccount) {
        return Statement.evaluate(statements, appliesTo(request, actsForAccount));
    }

    /** Names the statement that denies a request. */
    Optional<String> explainDeny(PolicyRequest request) {
        return Statement.explainDeny(statements, appliesTo(request, false));
    }

    private Predicate<Statement> appliesTo(PolicyRequest request, boolean actsForAccount) {
        Requester requester = request.requester();
        boolean heldName =
                requester.isMember()
                        && indexKeys.contains(
                                Sharing.memberKey(Objects.requireNonNull(requester.ownerId())));
        return statement ->
                statement.concerns(requester, actsForAccount, heldName)
                        && statement.covers(
                                request.action().text(), request.resource(), request.values());
    }

    /** Returns whether any statement grants public access. */
    public boolean isPublic() {
        return statements.stream().anyMatch(Statement::isPublic);
    }
}
