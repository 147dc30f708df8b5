package io.cyxcloud.jobs.migration.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.BucketPolicy;
import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import io.cyxcloud.s3.policy.core.ConditionKey;
import io.cyxcloud.s3.policy.core.ConditionValues;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.policy.core.Requester;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The right decisions after an import. .ci/clientchecks/system/policies.py compares with a real
 * MinIO.
 *
 * <p>A statement is written as {@code EFFECT ACTIONS RESOURCES [OPERATOR KEY=VALUE]}, where {@code
 * !} stands for NotAction or NotResource. A request is {@code ACTION RESOURCE [KEY=VALUE]...}.
 */
class MinioPolicyTest {
    enum Outcome {
        ALLOWED,
        DENIED,
        /** MinIO allows it, and the report says that we do not. */
        LOST
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # Resources
                    Allow * *; Deny * b/*            | ListBucket b                  | DENIED
                    Allow * *; Deny * b/*            | PutBucketPolicy b             | DENIED
                    Allow * *; Deny * b/*            | ListBucket bb                 | ALLOWED
                    Allow * *; Deny * b/dir/*        | ListBucket b                  | ALLOWED
                    Allow * *; Deny * b/dir          | PutObject b/dir/              | DENIED
                    Allow * *; Deny * b*/*           | DeleteBucket bb               | DENIED
                    Allow * *; Deny * !b/*           | ListBucket b                  | ALLOWED
                    Allow * *; Deny * !b/dir/*       | ListBucket b                  | DENIED
                    Allow * *; Deny * !b             | GetObject b/k                 | DENIED
                    Allow * b/*                      | ListBucket b                  | ALLOWED
                    Allow * b/                       | ListBucket b                  | ALLOWED
                    Allow * b?                       | ListBucket b                  | ALLOWED
                    Allow * b?                       | ListBucket bb                 | DENIED
                    Allow * *-logs                   | ListBucket b-logs             | DENIED
                    Allow * *-logs/*                 | ListBucket b-logs             | ALLOWED
                    Allow * *-logs/*                 | GetObject b/k-logs            | DENIED
                    Allow * !b/*                     | ListBucket b                  | DENIED
                    Allow * !b/dir/*                 | ListBucket b                  | ALLOWED
                    Allow * ${aws:userid}/*          | ListBucket bob                | ALLOWED
                    Allow * b/${ldap:username}/*     | GetObject b/bob/k             | ALLOWED
                    Allow * b/${jwt:sub}/*           | GetObject b/x/k               | LOST
                    Allow * *; Deny * b/${jwt:sub}/* | GetObject b/x/k               | LOST
                    # Versions
                    Allow ListBucket b               | ListBucketVersions b          | ALLOWED
                    Allow ListBucketVersions b       | ListBucket b                  | DENIED
                    Allow *Object b/*                | GetObjectVersion b/k          | ALLOWED
                    Allow GetObjectVersion b/*       | GetObject b/k                 | ALLOWED
                    Allow GetObjectVersion* b/*      | GetObjectVersion b/k          | DENIED
                    Allow DeleteObject b/*           | DeleteObjectVersion b/k       | ALLOWED
                    Allow DeleteObjectVersion b/*    | DeleteObjectVersion b/k       | DENIED
                    Allow PutObjectTagging b/*       | PutObjectVersionTagging b/k   | ALLOWED
                    Allow *VersionTagging b/*        | GetObjectVersionTagging b/k   | DENIED
                    Allow *Attributes,GetObject b/*  | GetObjectVersionAttributes b/k | LOST
                    Allow * *; Deny GetObjectVersion b/*    | GetObject b/k           | DENIED
                    Allow * *; Deny DeleteObject b/*        | DeleteObjectVersion b/k | DENIED
                    Allow * *; Deny DeleteObjectVersion b/* | DeleteObjectVersion b/k | DENIED
                    Allow * *; Deny DeleteObjectVersion b/* | DeleteObject b/k        | ALLOWED
                    Allow * *; Deny ListBucket b            | ListBucketVersions b    | LOST
                    Allow * *; Deny ListAllMyBuckets *      | ListAllMyBuckets *      | ALLOWED
                    # NotAction
                    Allow !DeleteObject *            | DeleteObjectVersion b/k       | DENIED
                    Allow !DeleteObject *            | ListBucket b                  | ALLOWED
                    Allow !PutBucketPolicy *         | PutBucketAcl b                | DENIED
                    Allow * *; Deny !GetObject b/*   | GetObjectVersion b/k          | ALLOWED
                    Allow * *; Deny !GetObject b/*   | ListBucket b                  | DENIED
                    # Uploads
                    Allow PutObject b/*  | PutObjectTagging b/k UPLOAD=true             | ALLOWED
                    Allow PutObject b/*  | PutObjectTagging b/k                         | DENIED
                    Allow PutObject b/*  | GetObjectTagging b/k                         | DENIED
                    Allow PutObject b/*  | PutObjectAcl b/k UPLOAD=true ACL=private     | ALLOWED
                    Allow PutObject b/*  | PutObjectAcl b/k UPLOAD=true ACL=public-read | DENIED
                    Allow PutObject b/*  | AbortMultipartUpload b/k                     | DENIED
                    Allow * *; Deny *Tagging b/* | PutObjectTagging b/k UPLOAD=true     | ALLOWED
                    Allow * *; Deny *Tagging b/* | PutObjectTagging b/k                 | DENIED
                    Allow * *; Deny *Policy b | PutObjectAcl b/k UPLOAD=true ACL=private     | ALLOWED
                    Allow * *; Deny *Policy b | PutObjectAcl b/k UPLOAD=true ACL=public-read | DENIED
                    Allow * *; Deny *Policy b | PutObjectAcl b/k ACL=private                 | DENIED
                    # Operations that MinIO lacks, or checks in another way
                    Allow * b/*                          | PutBucketWebsite b          | ALLOWED
                    Allow * b/dir/*                      | PutObjectAcl b/dir/k        | DENIED
                    Allow Put*Configuration b            | PutInventoryConfiguration b | DENIED
                    Allow GetObject,GetObjectTagging b/* | GetObjectAnnotation b/k     | DENIED
                    Allow * *; Deny PutBucketPolicy b    | PutBucketWebsite b          | DENIED
                    Allow * *; Deny PutBucketTagging b   | TagResource b               | DENIED
                    Allow * *; Deny GetObject b/*        | GetObjectAnnotation b/k     | DENIED
                    Allow * *; Deny GetObject b/*        | GetIncompleteUpload b/k     | DENIED
                    Allow * *; Deny PutObject b/*        | UpdateObjectEncryption b/k  | DENIED
                    Allow * a*,b/dir/*                   | PutObjectAcl b/dir/k        | DENIED
                    Allow * !b/dir/*                     | GetObjectAcl b/dir/k        | ALLOWED
                    Allow * *; Deny * !b/dir/*           | PutObjectAcl b/dir/k        | DENIED
                    # Conditions
                    Allow * * StringLike aws:Referer=*            | GetObject b/k          | ALLOWED
                    Allow * * StringNotEquals aws:Referer=        | GetObject b/k          | DENIED
                    Allow * * Null aws:Referer=true               | GetObject b/k          | DENIED
                    Allow * * StringEquals aws:userid=bob         | GetObject b/k          | ALLOWED
                    Allow * * StringEquals aws:groups=staff       | GetObject b/k          | LOST
                    Allow * * NumericNotEquals s3:max-keys=7      | ListBucket b           | DENIED
                    Allow * * NumericNotEquals s3:max-keys=7      | ListBucket b MAX_KEYS=5 | ALLOWED
                    Allow * * StringEquals s3:ExistingObjectTag/t=1 | GetObject b/k EXISTING_OBJECT_TAG=1 | ALLOWED
                    Allow * * StringEquals s3:ExistingObjectTag/t=1 | PutObjectTagging b/k EXISTING_OBJECT_TAG=1 | DENIED
                    Allow * * ForAllValues:StringNotEquals s3:RequestObjectTagKeys=t | PutObject b/k | DENIED
                    Allow * *; Deny * * StringEquals s3:versionid=            | GetObject b/k | DENIED
                    Allow * *; Deny * * StringEquals s3:versionid=1234        | GetObjectVersion b/k VERSION_ID=9 | LOST
                    Allow * *; Deny * * StringNotEquals aws:groups=staff      | GetObject b/k | LOST
                    Allow * *; Deny * * NumericGreaterThan s3:signatureAge=0  | GetObject b/k SIGNATURE_AGE=5 | ALLOWED
                    Allow * *; Deny * * StringLike s3:x-amz-copy-source=/b/*  | PutObject c/k COPY_SOURCE=b/k | DENIED
                    # A question mark matches one byte
                    Allow * b/?                                | GetObject b/k         | ALLOWED
                    Allow * b/?                                | GetObject b/é         | DENIED
                    Allow * b/é??                              | GetObject b/éé        | ALLOWED
                    Allow * b/${aws:username}/?                | GetObject b/bob/é     | DENIED
                    Allow * *; Deny * b/??                     | GetObject b/é         | DENIED
                    Allow * !b/??                              | GetObject b/é         | DENIED
                    Allow * * StringLike s3:prefix=?           | ListBucket b PREFIX=é | DENIED
                    Allow * * StringEquals s3:prefix=?         | ListBucket b PREFIX=? | ALLOWED
                    """)
    void aUserKeepsMinioDecisions(String statements, String request, Outcome outcome) {
        MinioPolicy policy = MinioPolicy.translate(policy(statements), MinioCaller.USER);
        assertThat(allows(policy.document(), request)).isEqualTo(outcome == Outcome.ALLOWED);
        if (outcome == Outcome.LOST) {
            String action = request.substring(0, request.indexOf(' '));
            assertThat(policy.losses())
                    .anyMatch(loss -> loss.matches(".* s3:" + action + "[,:].*"));
        }
    }

    @ParameterizedTest(name = "{0} for {1}: {2}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Allow GetObject b/*       | *   | GetObjectVersion b/k | Anonymous | ALLOWED
                    Allow GetObject b/*       | *   | GetObject b/k        | User      | NO_MATCH
                    Deny GetObject b/*        | *   | GetObjectVersion b/k | Anonymous | DENIED
                    Deny GetObject b/*        | *   | GetObject b/k        | User      | NO_MATCH
                    Allow * b/*               | *   | ListBucket b         | Anonymous | NO_MATCH
                    Allow * b*                | *   | ListBucket b         | Anonymous | ALLOWED
                    Allow ListBucket b        | *   | ListBucketVersions b | Anonymous | ALLOWED
                    Allow * b,b/*             | *   | PutObjectRetention b/k | Anonymous | NO_MATCH
                    Allow * b,b/*             | bob | GetObject b/k        | Anonymous | NO_MATCH
                    """)
    void aBucketPolicyAppliesOnlyToAnonymousRequests(
            String statements, String principal, String request, String type, Verdict verdict) {
        JsonNode original = policy(statements);
        ((ObjectNode) original.at("/Statement/0")).putObject("Principal").put("AWS", principal);
        MinioPolicy policy = MinioPolicy.translate(original, MinioCaller.anonymous("b"));
        assertThat(
                        policy.statements().isEmpty()
                                ? Verdict.NO_MATCH
                                : BucketPolicy.parse(policy.document().getBytes(UTF_8), "b")
                                        .evaluate(request(request + " PRINCIPAL_TYPE=" + type)))
                .isEqualTo(verdict);
    }

    @ParameterizedTest(name = "{0}: {1} in {2}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Allow GetObject * StringEquals s3:ExistingObjectTag/t=1 | GetObject b/k EXISTING_OBJECT_TAG=1 | CopyObject UploadPartCopy GetObjectAttributes
                    Allow * *; Deny GetObject * StringNotEquals s3:ExistingObjectTag/t=1 | GetObjectVersion b/k EXISTING_OBJECT_TAG=1 | CopyObject UploadPartCopy GetObjectAttributes
                    Allow * *; Deny * * StringEquals s3:x-amz-storage-class=X | GetObject b/k | CopyObject UploadPartCopy
                    Allow PutObject * StringEquals s3:x-amz-storage-class=X | PutObject b/k STORAGE_CLASS=X | UploadPart UploadPartCopy CompleteMultipartUpload PostObject
                    Allow * *; Deny PutObject * Null s3:x-amz-server-side-encryption=true | PutObject b/k SERVER_SIDE_ENCRYPTION=AES256 | UploadPart UploadPartCopy CompleteMultipartUpload PostObject
                    Allow PutObject * StringEquals s3:RequestObjectTag/t=1 | PutObject b/k REQUEST_OBJECT_TAG=1 | PostObject
                    Allow DeleteObject * StringNotEquals s3:versionid= | DeleteObjectVersion b/k VERSION_ID=9 | DeleteObjects
                    Allow * *; Deny DeleteObject * StringEquals s3:versionid= | DeleteObjectVersion b/k VERSION_ID=9 | DeleteObjects
                    Allow * * StringEquals s3:versionid= | PutObject b/k | CopyObject UploadPartCopy
                    """)
    void anOperationThatSeesOtherValuesInMinioGainsNothing(
            String statements, String request, String operations) {
        MinioPolicy policy = MinioPolicy.translate(policy(statements), MinioCaller.USER);
        assertThat(allows(policy.document(), request)).isTrue();
        for (String operation : operations.split(" ", -1)) {
            assertThat(allows(policy.document(), request + " OPERATION=" + operation)).isFalse();
            assertThat(policy.losses())
                    .anyMatch(loss -> loss.matches(".* " + operation + "[,:].*"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Allow PutObject * StringNotEquals s3:x-amz-storage-class=X",
        "Allow * *; Deny PutObject * StringEquals s3:x-amz-storage-class=X"
    })
    void aPartStaysAllowedIfItPassesInMinio(String statements) {
        MinioPolicy policy = MinioPolicy.translate(policy(statements), MinioCaller.USER);
        assertThat(allows(policy.document(), "PutObject b/k OPERATION=UploadPart")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "Allow * *; Deny PutObject * StringEquals s3:RequestObjectTag/t=1",
        "Allow PutObject * StringNotEquals s3:ExistingObjectTag/t=1",
        "Allow PutObject * ForAllValues:StringEquals s3:RequestObjectTagKeys=t"
    })
    void reportsThatACopyCannotKeepItsTagsUnderAConditionOnThem(String statements) {
        assertThat(MinioPolicy.translate(policy(statements), MinioCaller.USER).losses())
                .anyMatch(loss -> loss.startsWith("loses CopyObject: "));
    }

    @Test
    void aServiceAccountHasItsParentsName() {
        JsonNode original =
                policy("Allow * b/${aws:username}/*; Allow * c/* StringEquals aws:userid=alice");
        String document =
                MinioPolicy.translate(original, MinioCaller.serviceAccount("alice", false))
                        .document();
        assertThat(allows(document, "GetObject b/alice/k")).isTrue();
        assertThat(allows(document, "GetObject b/bob/k")).isFalse();
        assertThat(allows(document, "GetObject c/k")).isTrue();
    }

    @Test
    void aSimplePolicyStaysShortAndLosesNothing() {
        MinioPolicy policy = MinioPolicy.translate(policy("Allow * b/*"), MinioCaller.USER);
        assertThat(policy.losses()).isEmpty();
        assertThat(policy.statements().getFirst().toString().replace('"', '\''))
                .isEqualTo(
                        "{'Effect':'Allow','Action':['s3:*'],"
                                + "'Resource':['arn:aws:s3:::b','arn:aws:s3:::b/*']}");
    }

    @Test
    void adminActionsAreNeverGrantedAndStayDenied() throws Exception {
        String text =
                """
                {"Statement": [{"Effect": "Allow", "Action": ["admin:*"]},
                  {"Effect": "Deny", "Action": ["admin:CreateServiceAccount"]}]}
                """;
        MinioPolicy policy = MinioPolicy.translate(Json.MAPPER.readTree(text), MinioCaller.USER);
        assertThat(policy.losses()).singleElement().asString().startsWith("loses admin:*: ");
        assertThat(policy.statements())
                .singleElement()
                .hasToString(
                        "{\"Effect\":\"Deny\",\"Action\":[\"admin:ManageOwnKeys\",\"iam:CreateAccessKey\"],\"Resource\":[\"*\"]}");
    }

    /** Actions share statements and wildcards to keep a policy short, which must decide nothing. */
    @ParameterizedTest
    @CsvSource({"Allow %s %s", "Allow %s !%s", "Allow * *; Deny %s %s", "Allow * *; Deny %s !%s"})
    void anActionDoesNotDependOnTheOthersInItsStatement(String format) {
        List<String> patterns = List.of("*", "a*", "a?", "*k", "*/*", "b", "b/", "b/*", "b/d/*");
        for (int i = 0; i < patterns.size(); i++) {
            for (String second : patterns.subList(i, patterns.size())) {
                requireIndependentActions(format.formatted("%s", patterns.get(i) + "," + second));
            }
        }
    }

    private static void requireIndependentActions(String format) {
        String together = translated(format.formatted("*"));
        for (Action action :
                List.of(
                        Action.LIST_BUCKET,
                        Action.PUT_BUCKET_ACL,
                        Action.GET_OBJECT,
                        Action.GET_OBJECT_ACL,
                        Action.PUT_OBJECT_ACL)) {
            String alone =
                    translated(
                            format.formatted(
                                    MinioActions.checked(action).getFirst().replace("s3:", "")));
            for (String resource :
                    action.onObject()
                            ? List.of("a/k", "b/k", "b/d/k", "c/x")
                            : List.of("a", "ak", "b", "c")) {
                String request = action.policyName().replace("s3:", "") + " " + resource;
                assertThat(allows(together, request))
                        .as("%s: %s", format, request)
                        .isEqualTo(allows(alone, request));
            }
        }
    }

    private static String translated(String statements) {
        return MinioPolicy.translate(policy(statements), MinioCaller.USER).document();
    }

    @Test
    void theOrderOfListsDoesNotMatter() {
        assertThat(MinioPolicy.translate(policy("Allow Get*,*Object a/*,b"), MinioCaller.USER))
                .isEqualTo(
                        MinioPolicy.translate(
                                policy("Allow *Object,Get* b,a/*"), MinioCaller.USER));
    }

    @Test
    void aLongPolicyIsDividedUnlessThatWouldChangeIt() {
        String resources =
                IntStream.range(0, 400)
                        .mapToObj(i -> "bucket-" + i + "/*")
                        .collect(Collectors.joining(","));
        List<String> documents =
                MinioPolicy.translate(policy("Allow * " + resources), MinioCaller.USER)
                        .documents(6_144);
        assertThat(documents).hasSizeBetween(2, 10).allMatch(one -> one.length() <= 6_144);
        for (int i = 0; i < 400; i += 57) {
            String request = "ListBucket bucket-" + i;
            assertThat(documents).anyMatch(one -> allows(one, request));
        }
        MinioPolicy inverted =
                MinioPolicy.translate(policy("Allow * !" + resources), MinioCaller.USER);
        assertThatThrownBy(() -> inverted.documents(6_144))
                .hasMessageContaining("cannot be divided");
    }

    private static JsonNode policy(String statements) {
        ObjectNode policy = Json.MAPPER.createObjectNode();
        for (String text : statements.split("; ", -1)) {
            String[] words = text.split(" ", -1);
            ObjectNode statement = policy.withArrayProperty("Statement").addObject();
            statement.put("Effect", words[0]);
            put(statement, "Action", "s3:", words[1]);
            put(statement, "Resource", PolicyRequest.arn(""), words[2]);
            if (words.length > 3) {
                String[] pair = words[4].split("=", -1);
                statement.putObject("Condition").putObject(words[3]).put(pair[0], pair[1]);
            }
        }
        return policy;
    }

    private static void put(ObjectNode statement, String element, String prefix, String list) {
        Arrays.stream(list.replace("!", "").split(",", -1))
                .map(prefix::concat)
                .forEach(statement.putArray((list.startsWith("!") ? "Not" : "") + element)::add);
    }

    private static PolicyRequest request(String text) {
        String[] words = text.split(" ", -1);
        Map<ConditionKey, String> given = new EnumMap<>(Map.of(ConditionKey.USER_NAME, "bob"));
        for (int i = 2; i < words.length; i++) {
            String[] pair = words[i].split("=", -1);
            given.put(ConditionKey.valueOf(pair[0]), pair[1]);
        }
        ConditionValues values = (key, _) -> given.get(key);
        return new PolicyRequest(
                Requester.ANONYMOUS,
                Action.named("s3:" + words[0]).orElseThrow(),
                PolicyRequest.arn(words[1]),
                values);
    }

    /** A session policy denies whatever it does not allow. */
    private static boolean allows(String document, String request) {
        return !document.endsWith("[]}")
                && IdentityPolicies.NONE
                                .withSessionPolicy(IdentityPolicies.check(document))
                                .evaluate(request(request))
                        != Verdict.DENIED;
    }
}
