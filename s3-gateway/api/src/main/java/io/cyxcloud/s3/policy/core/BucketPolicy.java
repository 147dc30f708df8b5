package io.cyxcloud.s3.policy.core;

import java.util.List;

/** A parsed bucket policy. An explicit deny overrides any allow. */
public record BucketPolicy(List<Statement> statements) {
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

    public Verdict evaluate(PolicyRequest request) {
        return Statement.evaluate(statements, statement -> statement.appliesTo(request));
    }

    /** Returns whether any statement grants public access. */
    public boolean isPublic() {
        return statements.stream().anyMatch(Statement::isPublic);
    }
}
