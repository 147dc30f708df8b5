package io.cyxcloud.s3.policy.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BucketPolicyParserTest {
    private static final String ID = "0123456789abcdef".repeat(4);

    private static BucketPolicy parse(String text) {
        return BucketPolicy.parse(
                text.replace('\'', '"').replace("<id>", ID).getBytes(StandardCharsets.UTF_8),
                "bucket");
    }

    private static void assertRejected(String text) {
        assertThatThrownBy(() -> parse(text))
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> assertThat(e.error()).isEqualTo(S3Error.MALFORMED_POLICY));
    }

    /** Returns a one-statement policy in which the given element replaces its default. */
    private static String with(String part) {
        String name = part.substring(1, part.indexOf('\'', 1)).replaceFirst("^Not", "");
        StringBuilder statement =
                new StringBuilder("{'Version':'2012-10-17','Statement':[{" + part);
        if (!name.equals("Effect")) {
            statement.append(",'Effect':'Deny'");
        }
        if (!name.equals("Principal")) {
            statement.append(",'Principal':'*'");
        }
        if (!name.equals("Action")) {
            statement.append(",'Action':'s3:*'");
        }
        if (!name.equals("Resource")) {
            statement.append(",'Resource':'arn:aws:s3:::bucket/*'");
        }
        return statement.append("}]}").toString();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'Sid':'x'",
                "'Effect':'Allow'",
                "'Principal':{'AWS':'<id>'}",
                "'Principal':{'AWS':['arn:aws:iam::<id>:root','*']}",
                "'NotPrincipal':{'AWS':'arn:aws:iam::<id>:user/al.ice@x'}",
                "'Principal':{'CanonicalUser':'<id>'}",
                "'Action':['s3:getobject','s3:Put*']",
                "'Action':'s3:RestoreObject'",
                "'Action':['s3:ReplicateObject','s3:GetObjectVersionForReplication']",
                "'Action':['s3:GetIncompleteUpload','s3:PutObjectAnnotation','s3:CreateJob']",
                "'Action':'s3:UpdateStorageLensGroup'",
                "'NotAction':'s3:GetObject'",
                "'Resource':['arn:aws:s3:::bucket','arn:aws:s3:::bucket/a?b/*']",
                "'Resource':'arn:aws:s3:::*'",
                "'Resource':'arn:aws:s3:::buck*'",
                "'Resource':'arn:aws:s3:::*/*'",
                "'Resource':'arn:aws:s3:::*x'",
                "'NotResource':'arn:aws:s3:::bucket/a'",
                "'Condition':{'StringEquals':{'aws:username':['a','b']}}",
                "'Condition':{'numericlessthan':{'S3:MAX-KEYS':7}}",
                "'Condition':{'IpAddress':{'aws:SourceIp':['::1','fe80::/10','1.2.3.4']}}",
                "'Condition':{'DateGreaterThan':{'aws:CurrentTime':['2026-01-01','1700000000']}}",
                "'Condition':{'BoolIfExists':{'aws:SecureTransport':'true'}}",
            })
    void acceptsValidElement(String part) {
        assertThat(parse(with(part)).statements()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'Sid':7",
                "'sid':'x'",
                "'Effect':'allow'",
                "'Effect':'Allow','NotPrincipal':'*'",
                "'Principal':'<id>'",
                "'Principal':{'AWS':'alice'}",
                "'Principal':{'AWS':'arn:aws:iam:::user/alice'}",
                "'Principal':{'AWS':'arn:aws:iam::<id>'}",
                "'Principal':{'AWS':'<id>:root'}",
                "'Principal':{'AWS':'arn:aws:iam::*:root'}",
                "'Principal':{'AWS':[]}",
                "'Principal':{}",
                "'Principal':{'AWS':{'a':'b'}}",
                "'Principal':{'Service':'*'}",
                "'Principal':{'Federated':'x'}",
                "'Principal':{'CanonicalUser':'*'}",
                "'Principal':{'CanonicalUser':'arn:aws:iam::<id>:root'}",
                "'Principal':'*','NotPrincipal':'*'",
                "'Action':'s3:GetObjekt'",
                "'Action':'GetObject'",
                "'Action':'ec2:*'",
                "'Action':[]",
                "'Action':['s3:GetObject',['s3:PutObject']]",
                "'Action':'s3:GetObject','NotAction':'s3:GetObject'",
                "'Action':'s3:ListBucket'",
                "'Resource':'*'",
                "'Resource':'bucket/*'",
                "'Resource':'arn:aws:s3:::other/*'",
                "'Resource':'arn:aws:s3:::bucket2'",
                "'Resource':'arn:aws:s3:::buck'",
                "'Resource':'arn:aws:s3:::bucket/'",
                "'Resource':'arn:aws:s3:::bucket/${aws:usernam}/*'",
                "'Resource':'arn:aws:s3:::bucket/${aws:username'",
                "'Resource':'arn:aws:s3:::bucket/${}'",
                "'Resource':'arn:aws:s3:::bucket/${aws:username, x}'",
                "'Resource':'arn:aws:s3:::bucket/${aws:TagKeys}'",
                "'Resource':'arn:aws:s3:::other/${aws:username}'",
                "'Action':'s3:${aws:username}'",
                "'Condition':{'NumericEquals':{'s3:max-keys':'${s3:max-keys}'}}",
                "'Condition':{'BinaryEquals':{'aws:username':'!'}}",
                "'Condition':{'StringEquals':{'s3:prefixes':'a'}}",
                "'Condition':{'StringEquals':{'s3:prefix/a':'a'}}",
                "'Condition':{'StringEquals':{'aws:PrincipalTag/':'a'}}",
                "'Condition':{'StringEquals':{':sub':'a'}}",
                "'Condition':{'StringEquals':{'':'a'}}",
                "'Resource':null",
                "'Condition':{}",
                "'Condition':{'StringEquals':{}}",
                "'Condition':{'StringEquals':'x'}",
                "'Condition':{'StringIs':{'aws:username':'a'}}",
                "'Condition':{'ForSomeValues:StringEquals':{'aws:username':'a'}}",
                "'Condition':{'StringEquals':{'s3:ExistingObjectTag/':'b'}}",
                "'Condition':{'StringEquals':{'s3:RequestObjectTag/':'b'}}",
                "'Condition':{'StringEquals':{'aws:username':[]}}",
                "'Condition':{'StringEquals':{'aws:username':null}}",
                "'Condition':{'IpAddress':{'aws:SourceIp':'1.2.3.4/33'}}",
                "'Condition':{'IpAddress':{'aws:SourceIp':'1.2.3'}}",
                "'Condition':{'IpAddress':{'aws:SourceIp':'1:2::3::4'}}",
                "'Condition':{'NumericEquals':{'s3:max-keys':'1e999999999'}}",
                "'Condition':{'DateEquals':{'aws:CurrentTime':'today'}}",
                "'Condition':{'Bool':{'aws:SecureTransport':'yes'}}",
                "'Condition':{'NullIfExists':{'aws:username':'true'}}",
                "'Condition':{'ArnLike':{'aws:PrincipalArn':'bob'}}",
            })
    void rejectsInvalidElement(String part) {
        assertRejected(with(part));
    }

    /** The keys in AWS's service authorization reference for S3, as of September 2026. */
    @Test
    void acceptsEveryDocumentedKey() {
        String keys =
                """
                aws:RequestTag/a aws:ResourceTag/a aws:TagKeys s3:AccessGrantScope
                s3:AccessGrantsInstanceArn s3:AccessGrantsLocationScope s3:AccessPointNetworkOrigin
                s3:AccessPointTag/a s3:BucketTag/a s3:DataAccessPointAccount s3:DataAccessPointArn
                s3:ExistingJobOperation s3:ExistingJobPriority s3:ExistingObjectTag/a
                s3:InventoryAccessibleOptionalFields s3:JobSuspendedCause s3:ObjectCreationOperation
                s3:RequestJobOperation s3:RequestJobPriority s3:RequestObjectTag/a
                s3:RequestObjectTagKeys s3:ResourceAccount s3:TlsVersion s3:annotation-prefix
                s3:authType s3:delimiter s3:deliverySourceArn s3:destinationRegion s3:if-match
                s3:if-none-match s3:isReplicationPauseRequest s3:locationconstraint s3:logType
                s3:max-annotation-results s3:max-keys s3:object-lock-event-hold
                s3:object-lock-event-hold-duration-days s3:object-lock-legal-hold
                s3:object-lock-mode s3:object-lock-remaining-retention-days
                s3:object-lock-retain-until-date s3:prefix s3:resourceArnBeingAuthorized
                s3:signatureAge s3:signatureversion s3:versionid s3:x-amz-acl
                s3:x-amz-bucket-namespace s3:x-amz-content-sha256 s3:x-amz-copy-source
                s3:x-amz-grant-full-control s3:x-amz-grant-read s3:x-amz-grant-read-acp
                s3:x-amz-grant-write s3:x-amz-grant-write-acp s3:x-amz-metadata-directive
                s3:x-amz-object-annotation-directive s3:x-amz-object-if-match
                s3:x-amz-object-ownership s3:x-amz-server-side-encryption
                s3:x-amz-server-side-encryption-aws-kms-key-id
                s3:x-amz-server-side-encryption-customer-algorithm s3:x-amz-storage-class
                s3:x-amz-website-redirect-location
                """;
        for (String key : keys.strip().split("\\s+", -1)) {
            String condition = "'Condition':{'Null':{'" + key + "':'true'}}";
            assertThat(parse(with(condition)).statements()).as(key).hasSize(1);
        }
    }

    @Test
    void rejectsOversizedCondition() {
        assertRejected(
                with("'Condition':{'StringLike':{'aws:Referer':'" + "*a".repeat(600) + "'}}"));
    }

    @Test
    void rejectsMalformedDocuments() {
        assertRejected("");
        assertRejected("null");
        assertRejected("[]");
        assertRejected("{}");
        assertRejected("{'Version':'2012-10-17'}");
        assertRejected("{'Version':'2012-10-17','Statement':[]}");
        assertRejected("{'Statement':['x']}");
        assertRejected("{'Statement':{'Effect':'Allow'}}");
        assertRejected(with("'Sid':'x'").replace("2012-10-17", "2020-01-01"));
        assertRejected(with("'Sid':'x'").replace("'Statement'", "'Other':'x','Statement'"));
        assertRejected(with("'Sid':'x','Sid':'y'"));
        assertRejected(with("'Sid':'x'") + "{}");
        assertRejected(with("'Sid':'x'").replace("}]}", "}]"));
        assertRejected(with("'Sid':'" + "x".repeat(20 << 10) + "'"));
        assertRejected(with("'Resource':'arn:aws:s3:::bucket/" + "*".repeat(2000) + "'"));
        assertRejected("[".repeat(5_000));
    }
}
