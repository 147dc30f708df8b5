package io.cyxcloud.s3.policy.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.testkit.FuzzTarget;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The fuzz target for bucket, identity and trust policies. */
class PolicyFuzzTest {
    private static final String POLICY =
            """
            {"Version":"2012-10-17","Statement":[{"Sid":"a","Effect":"Deny",%s,"Condition":{%s}}]}\
            """;
    private static final String BUCKET =
            """
            "Principal":"*","Action":"s3:Get*","Resource":["arn:aws:s3:::b/*"]\
            """;
    private static final String OTHERS =
            """
            b"NotPrincipal":{"AWS":"arn:aws:iam::123456789012:user/u"},"NotAction":"s3:Put*","NotResource":"arn:aws:s3:::b"
            i"Action":["s3:*","iam:Get?ser"],"Resource":["*","arn:aws:s3:::b/${aws:username}"]
            t"Principal":{"AWS":"123456789012"},"Action":"sts:AssumeRole"
            """;
    private static final String CONDITIONS =
            """
            "StringLike":{"aws:UserAgent":"${aws:username, 'a'}${*}${byte}?*"}
            "IpAddress":{"aws:SourceIp":["10.0.0.0/8","1::2/64"]},"Null":{"aws:Referer":false}
            "DateLessThan":{"aws:CurrentTime":"2030-01-01T00:00:00Z"},"NumericEquals":{"aws:EpochTime":1.5}
            "ForAnyValue:ArnLikeIfExists":{"aws:PrincipalArn":"arn:aws:iam::*:user/a"}
            """;

    /** An input is a letter for the kind of policy, and its document. */
    static FuzzTarget policies() {
        List<byte[]> seeds =
                ("b" + BUCKET + "\n" + OTHERS)
                        .lines()
                        .flatMap(line ->
                                CONDITIONS
                                        .lines()
                                        .map(condition ->
                                                line.charAt(0)
                                                        + POLICY.formatted(
                                                                line.substring(1), condition)))
                        .map(text -> text.getBytes(UTF_8))
                        .toList();
        return new FuzzTarget(
                64,
                seeds,
                List.of(S3Exception.class),
                input -> {
                    if (input.length > 0) {
                        evaluate(input[0], new String(input, 1, input.length - 1, UTF_8));
                    }
                });
    }

    private static void evaluate(byte kind, String document) {
        List<Statement> statements =
                switch (kind) {
                    case 'i' -> IdentityPolicyParser.parse(IdentityPolicies.check(document));
                    case 't' -> TrustPolicy.parse(document).statements();
                    default -> {
                        BucketPolicy policy = BucketPolicy.parse(document.getBytes(UTF_8), "b");
                        var _ = policy.isPublic();
                        var _ = InheritedDenials.of(document, "b", "fork");
                        yield policy.statements();
                    }
                };
        for (String value : List.of("1", "10.0.0.1", "arn:aws:iam::1:user/a")) {
            statements.forEach(
                    one -> one.covers("s3:getobject", "arn:aws:s3:::b/k", (_, _) -> value));
        }
    }

    @Test
    void acceptsItsSeeds() throws Exception {
        policies().checkSeeds();
    }

    @Test
    void aVariableIsParsedInLinearTime() {
        var templates =
                new FuzzTarget(
                        1,
                        List.of(),
                        List.of(S3Exception.class),
                        input -> Template.parse(new String(input, UTF_8)));
        assertThat(templates.accepts("${" + " ".repeat(19_000))).isFalse();
    }

    @Test
    void starsDoNotMultiplyTheResourcesOfAFork() {
        String policy = POLICY.formatted(BUCKET.replace("b/*", "b****"), "");
        assertThat(InheritedDenials.of(policy, "b", "fork").orElseThrow())
                .contains("fork*")
                .doesNotContain("**");
    }
}
