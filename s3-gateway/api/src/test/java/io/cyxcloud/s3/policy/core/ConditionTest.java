package io.cyxcloud.s3.policy.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests operators, absent keys, policy variables, and their effect on public access. */
class ConditionTest {
    /** A request by bob. Its existing tags are deferred, and its signature age is unknown. */
    private static final ConditionValues VALUES =
            new ConditionValues() {
                @Override
                public @Nullable String find(ConditionKey key, String tag) {
                    return switch (key) {
                        case USER_NAME -> "bob";
                        case PRINCIPAL_ARN -> "arn:aws:iam::1:user/bob";
                        case PREFIX -> "home/bob/";
                        case DELIMITER -> "$*?";
                        case REFERER -> "*";
                        case USER_AGENT -> "x".repeat(2_000);
                        case ACL -> "QQ==";
                        default -> null;
                    };
                }

                @Override
                public List<String> findAll(ConditionKey key, String tag) {
                    return key == ConditionKey.TAG_KEYS
                            ? List.of("a", "b")
                            : ConditionValues.super.findAll(key, tag);
                }

                @Override
                public boolean isEvaluatedElsewhere(ConditionKey key) {
                    return key == ConditionKey.EXISTING_OBJECT_TAG;
                }

                @Override
                public boolean isUnknown(ConditionKey key) {
                    return key == ConditionKey.SIGNATURE_AGE;
                }
            };

    /** Columns: operator | key | values, separated by semicolons | result. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    StringEquals                      | aws:SourceVpce     | v        | NO
                    StringNotEquals                   | aws:SourceVpce     | v        | YES
                    StringEqualsIfExists              | aws:SourceVpce     | v        | YES
                    Null                              | aws:PrincipalTag/a | true     | YES
                    Null                              | aws:TagKeys        | true     | NO
                    NotIpAddress                      | aws:VpcSourceIp    | 1.2.3.4  | YES
                    ForAllValues:StringEquals         | aws:CalledVia      | v        | YES
                    ForAllValues:StringNotEquals      | aws:CalledVia      | v        | YES
                    ForAnyValue:StringEquals          | aws:CalledVia      | v        | NO
                    ForAnyValue:StringNotEquals       | aws:CalledVia      | v        | NO
                    ForAnyValue:StringEqualsIfExists  | aws:CalledVia      | v        | YES
                    ForAllValues:StringEquals         | aws:TagKeys        | a;b;c    | YES
                    ForAllValues:StringEquals         | aws:TagKeys        | a;c      | NO
                    ForAllValues:StringNotEquals      | aws:TagKeys        | a;c      | NO
                    ForAllValues:StringNotEquals      | aws:TagKeys        | c;d      | YES
                    ForAnyValue:StringEquals          | aws:TagKeys        | b;c      | YES
                    ForAnyValue:StringEquals          | aws:TagKeys        | c        | NO
                    ForAnyValue:StringNotEquals       | aws:TagKeys        | a        | YES
                    ForAnyValue:StringNotEquals       | aws:TagKeys        | a;b      | NO
                    ForAllValues:StringLike           | aws:username       | b*       | YES
                    StringEquals                      | aws:TagKeys        | b        | YES
                    StringNotEquals                   | aws:TagKeys        | b        | NO
                    BinaryEquals                      | s3:x-amz-acl       | QQ==     | YES
                    BinaryEquals                      | s3:x-amz-acl       | Qg==     | NO
                    ArnLike                           | aws:PrincipalArn   | *        | YES
                    NumericLessThan                   | s3:signatureAge    | 5        | UNKNOWN
                    StringLike      | s3:prefix        | home/${aws:username}/*            | YES
                    StringEquals    | s3:prefix        | home/${ AWS:UserName }/           | YES
                    StringLike      | s3:prefix        | home/${aws:Referer}               | NO
                    StringLike      | s3:prefix        | home/${aws:SourceVpc}*            | NO
                    StringNotLike   | s3:prefix        | home/${aws:SourceVpc}*            | YES
                    StringLike      | s3:prefix        | home/${aws:SourceVpc};home/*      | YES
                    StringLike      | s3:prefix        | home/${aws:SourceVpc, 'bob'}/     | YES
                    StringLike      | s3:prefix        | home/${aws:username,'eve'}/       | YES
                    StringLike      | s3:prefix        | home/${aws:SourceVpc, '*'}        | NO
                    StringLike      | s3:prefix        | home/${*}                         | NO
                    StringLike      | s3:prefix        | home/bob${?}                      | NO
                    StringLike      | s3:delimiter     | ${$}${*}${?}                      | YES
                    StringEquals    | s3:delimiter     | ${$}${*}${?}                      | YES
                    ArnEquals       | aws:PrincipalArn | ${aws:PrincipalArn}               | YES
                    ArnLike         | aws:PrincipalArn | arn:*:iam::*:user/${aws:username} | YES
                    ArnLike         | aws:PrincipalArn | arn:*:iam::*:user/${aws:Referer}  | NO
                    ArnLike         | aws:PrincipalArn | ${aws:Referer}                    | UNKNOWN
                    StringEquals    | aws:username     | ${s3:ExistingObjectTag/owner}     | DEFERRED
                    StringNotEquals | aws:username     | ${s3:signatureAge, 'x'}           | UNKNOWN
                    StringEquals    | aws:username     | ${aws:UserAgent}${aws:UserAgent}${aws:UserAgent} | UNKNOWN
                    """)
    void evaluatesConditions(String operator, String key, String values, Match expected) {
        assertMatch(resource("Resource", "*") + condition(operator, key, values), "k", expected);
    }

    /** Columns: element | key pattern | object key | result. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    Resource    | ${aws:username}/*           | bob/k   | YES
                    Resource    | ${aws:username}/*           | eve/k   | NO
                    Resource    | ${aws:Referer}              | k       | NO
                    Resource    | ${aws:Referer}              | *       | YES
                    Resource    | ${aws:PrincipalTag/a}*      | k       | NO
                    NotResource | ${aws:PrincipalTag/a}*      | k       | YES
                    NotResource | ${aws:username}/*           | bob/k   | NO
                    Resource    | ${aws:PrincipalTag/a, 'k'}  | k       | YES
                    Resource    | a${*}                       | ab      | NO
                    Resource    | ${$}{a}$                    | ${a}$   | YES
                    NotResource | ${s3:signatureAge}          | k       | UNKNOWN
                    """)
    void substitutesVariablesInResources(String element, String pattern, String key, Match match) {
        assertMatch(resource(element, pattern), key, match);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2008-10-17", ""})
    void anOldOrMissingVersionHasNoVariables(String version) {
        BucketPolicy old = policy(version, "Allow", resource("Resource", "${aws:username}"));
        assertThat(evaluate(old, "bob")).isEqualTo(Verdict.NO_MATCH);
        assertThat(evaluate(old, "${aws:username}")).isEqualTo(Verdict.ALLOWED);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    StringEquals              | aws:PrincipalOrgID   | o-1                | false
                    StringEquals              | aws:SourceVpce       | vpce-1             | false
                    ForAnyValue:StringEquals  | aws:userid           | a                  | false
                    ForAllValues:StringEquals | aws:SourceVpce       | vpce-1             | true
                    ForAllValues:IpAddress    | aws:SourceIp         | 10.0.0.0/8         | true
                    StringLike                | aws:SourceVpc        | vpc-*              | true
                    StringNotEquals           | aws:SourceVpc        | vpc-1              | true
                    StringEquals              | aws:userid           | a;${aws:userid}    | true
                    StringEquals              | aws:userid           | anonymous          | true
                    StringEqualsIgnoreCase    | aws:PrincipalAccount | a;Anonymous        | true
                    StringEquals              | s3:ResourceAccount   | a                  | true
                    """)
    void onlyFixedIdentitiesMakeAPolicyPrivate(
            String operator, String key, String values, boolean isPublic) {
        String elements = resource("Resource", "*") + condition(operator, key, values);
        assertThat(policy("2012-10-17", "Allow", elements).isPublic()).isEqualTo(isPublic);
    }

    private static void assertMatch(String elements, String key, Match expected) {
        assertThat(evaluate(policy("2012-10-17", "Allow", elements), key) == Verdict.ALLOWED)
                .as("the Allow applies")
                .isEqualTo(expected == Match.YES || expected == Match.DEFERRED);
        assertThat(evaluate(policy("2012-10-17", "Deny", elements), key) == Verdict.DENIED)
                .as("the Deny applies")
                .isEqualTo(expected == Match.YES || expected == Match.UNKNOWN);
    }

    private static String resource(String element, String key) {
        return "\"" + element + "\":\"arn:aws:s3:::b/" + key + "\"";
    }

    private static String condition(String operator, String key, String values) {
        return ",\"Condition\":{\"%s\":{\"%s\":[\"%s\"]}}"
                .formatted(operator, key, values.replace(";", "\",\""));
    }

    private static BucketPolicy policy(String version, String effect, String elements) {
        String document =
                """
                {"Version": "%s",
                 "Statement": {"Effect": "%s", "Principal": "*", "Action": "s3:GetObject", %s}}
                """
                        .formatted(version, effect, elements)
                        .replace("\"Version\": \"\",", "");
        return BucketPolicy.parse(document.getBytes(StandardCharsets.UTF_8), "b");
    }

    private static Verdict evaluate(BucketPolicy policy, String key) {
        return policy.evaluate(
                new PolicyRequest(
                        Requester.ANONYMOUS,
                        Action.GET_OBJECT,
                        PolicyRequest.arn("b/" + key),
                        VALUES));
    }
}
