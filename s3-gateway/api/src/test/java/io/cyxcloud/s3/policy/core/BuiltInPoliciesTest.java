package io.cyxcloud.s3.policy.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BuiltInPoliciesTest {
    private static final String BUCKET = "arn:aws:s3:::photos";
    private final IdentityPolicyStore store = new IdentityPolicyStore();

    private Verdict verdict(String policies, String action, String resource) {
        return store.ofPolicies(List.of(policies.split(" ")))
                .evaluate(action, resource, (_, _) -> null);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    read-only                   | s3:getobject          | photos/k  | ALLOWED
                    read-only                   | s3:putobject          | photos/k  | NO_MATCH
                    read-only                   | s3:createbucket       | photos    | NO_MATCH
                    diagnostics                 | s3:createbucket       | photos    | NO_MATCH
                    diagnostics                 | s3:listbucket         | photos    | NO_MATCH
                    read-only administrator     | s3:createbucket       | photos    | ALLOWED
                    read-only read-write:photos | s3:createbucket       | photos    | ALLOWED
                    read-only read-write:photos | s3:createbucket       | other     | NO_MATCH
                    read-only:photos            | s3:createbucket       | other     | NO_MATCH
                    read-write                  | s3:deleteobject       | photos/k  | ALLOWED
                    read-write:photos           | s3:putobject          | photos/k  | ALLOWED
                    read-write:photos           | s3:putobject          | photos2/k | NO_MATCH
                    read-write:*                | s3:putobject          | photos/k  | NO_MATCH
                    read-write:                 | s3:putobject          | photos/k  | NO_MATCH
                    administrator               | cyx:getobjectasof     | photos/k  | ALLOWED
                    administrator:photos        | cyx:listbucketasof    | photos    | ALLOWED
                    administrator:photos        | s3:putbucketpolicy    | photos    | ALLOWED
                    diagnostics:photos          | s3:getbucketversioning| photos    | ALLOWED
                    diagnostics:photos          | s3:listbucket         | photos    | NO_MATCH
                    """)
    void grantsWhatItsNameSays(String policies, String action, String path, Verdict expected) {
        assertThat(verdict(policies, action, PolicyRequest.arn(path))).isEqualTo(expected);
    }

    @Test
    void dataPoliciesChangeNoAccessRulesAndReadNoHistory() {
        for (String action :
                List.of(
                        "s3:putbucketpolicy",
                        "s3:deletebucketpolicy",
                        "s3:putbucketacl",
                        "s3:putobjectacl",
                        "s3:putlifecycleconfiguration",
                        "s3:bypassgovernanceretention",
                        "s3:deletebucket",
                        "cyx:getobjectasof",
                        "cyx:listbucketasof",
                        "iam:createuser",
                        "admin:getstatus")) {
            for (String resource : List.of("*", BUCKET, BUCKET + "/k")) {
                assertThat(verdict("read-only read-write read-write:photos", action, resource))
                        .as(action)
                        .isEqualTo(Verdict.NO_MATCH);
            }
        }
    }

    @Test
    void onlyTheAdministratorOfAllBucketsManagesTheCluster() {
        for (String action : List.of("admin:draindisk", "iam:createuser")) {
            assertThat(verdict("administrator", action, "*")).isEqualTo(Verdict.ALLOWED);
            assertThat(verdict("administrator:photos diagnostics", action, "*"))
                    .isEqualTo(Verdict.NO_MATCH);
        }
        assertThat(verdict("diagnostics", "admin:getstatus", "*")).isEqualTo(Verdict.ALLOWED);
    }

    @Test
    void storedPolicyWithTheSameNameKeepsItsMeaning() {
        String document =
                "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"s3:*\",\"Resource\":\"*\"}}";
        store.apply(
                new IdentityEvent.EntityChanged(
                        new CommandId(new UUID(0, 1)),
                        EntityRow.of(
                                Entity.policy("administrator"), "ab".repeat(32), "", document, 1),
                        1));
        assertThat(verdict("administrator", "iam:createuser", "*")).isEqualTo(Verdict.NO_MATCH);
    }

    @Test
    void aConditionalAllowCreatesNoBucketsOtherwise() {
        String document =
                """
                {"Statement": {"Effect": "Allow", "Action": "s3:*", "Resource": "*",
                  "Condition": {"IpAddress": {"aws:SourceIp": "10.0.0.0/8"}}}}
                """;
        store.apply(
                new IdentityEvent.EntityChanged(
                        new CommandId(new UUID(0, 1)),
                        EntityRow.of(Entity.policy("office"), "ab".repeat(32), "", document, 1),
                        1));
        assertThat(verdict("read-only office", "s3:createbucket", BUCKET))
                .isEqualTo(Verdict.NO_MATCH);
    }

    @Test
    void amazonsPoliciesCoverOnlyS3() {
        assertThat(verdict("AmazonS3ReadOnlyAccess", "s3:getbucketpolicy", "*"))
                .isEqualTo(Verdict.ALLOWED);
        assertThat(verdict("AmazonS3ReadOnlyAccess", "s3:putobject", "*"))
                .isEqualTo(Verdict.NO_MATCH);
        assertThat(verdict("AmazonS3FullAccess", "s3:deletebucket", "*"))
                .isEqualTo(Verdict.ALLOWED);
        assertThat(verdict("AmazonS3FullAccess", "iam:createuser", "*"))
                .isEqualTo(Verdict.NO_MATCH);
    }
}
