package io.cyxcloud.s3.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.PayloadMode;
import io.cyxcloud.s3.auth.core.SigningMethod;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.ConditionKey;
import io.cyxcloud.s3.policy.core.GlobalConditionValues;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.policy.core.Requester;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that request values which an action ignores cannot satisfy a condition. */
class RequestConditionValuesTest {
    private static final Map<String, String> TAGGED = Map.of("x-amz-tagging", "team=x");

    private static RequestConditionValues values(
            Action action, String method, String target, Map<String, String> headers) {
        RequiredPermission permission =
                new RequiredPermission(action, action.onObject() ? "k" : null, null, true);
        return values(permission, method, target, headers);
    }

    private static RequestConditionValues values(
            RequiredPermission permission,
            String method,
            String target,
            Map<String, String> headers) {
        return new RequestConditionValues(
                new GlobalConditionValues(
                        RequestHead.of(method, target, Headers.of(headers)),
                        Requester.ANONYMOUS,
                        new Peer("10.0.0.1", true, "1.3"),
                        0),
                new Authentication.Anonymous(new PayloadMode.Unsigned()),
                "owner",
                "us-east-1",
                permission);
    }

    private static @Nullable String team(RequestConditionValues values) {
        return values.find(ConditionKey.REQUEST_OBJECT_TAG, "team");
    }

    @Test
    void headersApplyOnlyToActionsThatUseThem() {
        assertThat(team(values(Action.PUT_OBJECT, "PUT", "/b/k", TAGGED))).isEqualTo("x");
        assertThat(team(values(Action.GET_OBJECT, "GET", "/b/k", TAGGED))).isNull();
        assertThat(team(values(Action.DELETE_OBJECT, "DELETE", "/b/k", TAGGED))).isNull();
        RequestConditionValues read =
                values(Action.GET_OBJECT, "GET", "/b/k", Map.of("x-amz-acl", "public-read"));
        assertThat(read.find(ConditionKey.ACL, "")).isNull();
    }

    @Test
    void onlyARequestThatStartsAnObjectIsAnUpload() {
        Map.of(
                        "PUT /b/k", true,
                        "POST /b/k?uploads", true,
                        "PUT /b/k?tagging", false,
                        "PUT /b/k?uploads&tagging", false,
                        "PUT /b/k?acl", false,
                        "POST /b/k?uploadId=1", false,
                        "GET /b/k", false)
                .forEach((line, isUpload) -> {
                    String[] parts = line.split(" ", -1);
                    assertThat(
                                    values(Action.PUT_OBJECT_TAGGING, parts[0], parts[1], TAGGED)
                                            .find(ConditionKey.UPLOAD, ""))
                            .as(line)
                            .isEqualTo(isUpload ? "true" : null);
                });
    }

    @Test
    void listingParametersApplyOnlyToListings() {
        Map<String, String> none = Map.of();
        String target = "/b?prefix=public/&max-keys=5";
        assertThat(values(Action.LIST_BUCKET, "GET", target, none).find(ConditionKey.PREFIX, ""))
                .isEqualTo("public/");
        assertThat(
                        values(Action.DELETE_BUCKET, "DELETE", target, none)
                                .find(ConditionKey.PREFIX, ""))
                .isNull();
        assertThat(
                        values(Action.LIST_BUCKET_MULTIPART_UPLOADS, "GET", target, none)
                                .find(ConditionKey.MAX_KEYS, ""))
                .isNull();
    }

    @Test
    void missingObjectCheckUsesKeyAsPrefix() {
        assertThat(
                        values(
                                        RequiredPermission.forListing("public/a"),
                                        "HEAD",
                                        "/b/public/a",
                                        Map.of())
                                .find(ConditionKey.PREFIX, ""))
                .isEqualTo("public/a");
    }

    @Test
    void tagsInBodyOrCopySourceAreUnknown() {
        ConditionKey tag = ConditionKey.REQUEST_OBJECT_TAG;
        RequestConditionValues body =
                values(Action.PUT_OBJECT_TAGGING, "PUT", "/b/k?tagging", TAGGED);
        assertThat(body.isUnknown(tag)).isTrue();
        assertThat(team(body)).isNull();
        assertThat(
                        values(Action.PUT_OBJECT_TAGGING, "PUT", "/b/k?tagging&uploadId=u", TAGGED)
                                .isUnknown(tag))
                .isTrue();
        Map<String, String> copy = Map.of("x-amz-copy-source", "/a/k", "x-amz-tagging", "team=x");
        assertThat(values(Action.PUT_OBJECT, "PUT", "/b/k", copy).isUnknown(tag)).isTrue();
        RequiredPermission copied =
                RequiredPermission.onObject(Action.PUT_OBJECT_TAGGING, "k", null);
        assertThat(values(copied, "PUT", "/b/k", copy).isUnknown(tag)).isTrue();
        assertThat(values(Action.GET_OBJECT, "PUT", "/b/k", copy).isUnknown(tag)).isFalse();
    }

    @Test
    void existingTagsAreEvaluatedAfterLookup() {
        ConditionKey tag = ConditionKey.EXISTING_OBJECT_TAG;
        RequiredPermission read = RequiredPermission.onObject(Action.GET_OBJECT, "k", null);
        assertThat(values(read, "GET", "/b/k", TAGGED).isEvaluatedElsewhere(tag)).isFalse();
        assertThat(values(read, "GET", "/b/k", TAGGED).find(tag, "team")).isNull();
        RequiredPermission later = read.deferredUntilLookup();
        assertThat(values(later, "GET", "/b/k", TAGGED).isEvaluatedElsewhere(tag)).isTrue();
        RequestConditionValues found =
                values(later.withTags(Map.of("team", "y")), "GET", "/b/k", TAGGED);
        assertThat(found.isEvaluatedElsewhere(tag)).isFalse();
        assertThat(found.find(tag, "team")).isEqualTo("y");
    }

    @Test
    void anotherParameterDoesNotHideTags() {
        String creates = "/b/k?uploads&uploadId=u";
        assertThat(team(values(Action.PUT_OBJECT, "POST", creates, TAGGED))).isEqualTo("x");
    }

    @Test
    void partInheritsUploadProperties() {
        RequestConditionValues part =
                values(Action.PUT_OBJECT, "PUT", "/b/k?partNumber=1&uploadId=u", Map.of());
        assertThat(part.isEvaluatedElsewhere(ConditionKey.SERVER_SIDE_ENCRYPTION)).isTrue();
        assertThat(part.isEvaluatedElsewhere(ConditionKey.ACL)).isFalse();
        assertThat(part.find(ConditionKey.ACL, "")).isEqualTo("bucket-owner-full-control");
        assertThat(part.isUnknown(ConditionKey.REQUEST_OBJECT_TAG)).isFalse();
    }

    @Test
    void aHeaderThatAPartRepeatsIsEvaluated() {
        Map<String, String> headers =
                Map.of("x-amz-server-side-encryption-customer-algorithm", "AES256");
        assertThat(
                        values(Action.PUT_OBJECT, "PUT", "/b/k?partNumber=1&uploadId=u", headers)
                                .isEvaluatedElsewhere(ConditionKey.SERVER_SIDE_ENCRYPTION_CUSTOMER))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, /b/k, false,",
        "PUT, /b/k, true, CopyObject",
        "PUT, /b/k?tagging, true,",
        "PUT, /b/k?partNumber=1&uploadId=u, false, UploadPart",
        "PUT, /b/k?partNumber=1&uploadId=u, true, UploadPartCopy",
        "POST, /b/k?uploadId=u, false, CompleteMultipartUpload",
        "POST, /b?delete, false, DeleteObjects",
        "GET, /b/k?versionId=1&attributes, false, GetObjectAttributes"
    })
    void anOperationWithTheActionsOfOthersIsNamed(
            String method, String target, boolean copies, @Nullable String name) {
        RequiredPermission read = RequiredPermission.onObject(Action.GET_OBJECT, "other", null);
        Map<String, String> headers = copies ? Map.of("x-amz-copy-source", "b/other") : Map.of();
        assertThat(values(read, method, target, headers).find(ConditionKey.OPERATION, ""))
                .isEqualTo(name);
    }

    @Test
    void encryptionKeysComeFromHeaders() {
        RequestConditionValues put =
                values(
                        Action.PUT_OBJECT,
                        "PUT",
                        "/b/k",
                        Map.of("x-amz-server-side-encryption-customer-algorithm", "AES256"));
        assertThat(put.isEvaluatedElsewhere(ConditionKey.SERVER_SIDE_ENCRYPTION)).isFalse();
        assertThat(put.find(ConditionKey.SERVER_SIDE_ENCRYPTION, "")).isNull();
        assertThat(put.find(ConditionKey.SERVER_SIDE_ENCRYPTION_CUSTOMER, "")).isEqualTo("AES256");
    }

    @Test
    void normalizesCopySource() {
        for (String source :
                new String[] {"b/secret/x", "b--at--s/secret/x", "/b/secret/x", "b/%73ecret/x"}) {
            assertThat(
                            values(
                                            Action.PUT_OBJECT,
                                            "PUT",
                                            "/c/k",
                                            Map.of("x-amz-copy-source", source))
                                    .find(ConditionKey.COPY_SOURCE, ""))
                    .isEqualTo("b/secret/x");
        }
    }

    @Test
    void annotationKeysApplyOnlyToAnnotations() {
        String list = "/b/k?annotation&annotation-prefix=a&max-annotation-results=5";
        RequestConditionValues listing =
                values(Action.LIST_OBJECT_ANNOTATIONS, "GET", list, Map.of());
        assertThat(listing.find(ConditionKey.ANNOTATION_PREFIX, "")).isEqualTo("a");
        assertThat(listing.find(ConditionKey.MAX_ANNOTATION_RESULTS, "")).isEqualTo("5");
        assertThat(
                        values(Action.GET_OBJECT, "GET", list, Map.of())
                                .find(ConditionKey.ANNOTATION_PREFIX, ""))
                .isNull();
        Map<String, String> etag = Map.of("x-amz-object-if-match", "e");
        assertThat(
                        values(Action.PUT_OBJECT_ANNOTATION, "PUT", "/b/k?annotation", etag)
                                .find(ConditionKey.OBJECT_IF_MATCH, ""))
                .isEqualTo("e");
    }

    @Test
    void anEncryptionUpdateTakesItsKeyFromTheDocument() {
        byte[] document =
                "<ObjectEncryption><SSE-KMS><KMSKeyArn>arn</KMSKeyArn></SSE-KMS></ObjectEncryption>"
                        .getBytes(StandardCharsets.UTF_8);
        Action action = Action.UPDATE_OBJECT_ENCRYPTION;
        RequiredPermission update =
                new RequiredPermission(action, "k", null, true)
                        .withDocument(
                                DocumentValues.parse(action, "ObjectEncryption", document, 0));
        assertThat(
                        values(update, "PUT", "/b/k?encryption", Map.of())
                                .find(ConditionKey.SERVER_SIDE_ENCRYPTION_KEY, ""))
                .isEqualTo("arn");
    }

    @Test
    void principalTagsComeFromTheRequester() {
        EntityLabels labels = new EntityLabels("/", Map.of("Team", "x"), false);
        GlobalConditionValues values =
                new GlobalConditionValues(
                        RequestHead.of("GET", "/", Headers.of(Map.of())),
                        new Requester(
                                "id", "id", "bob", "", IdentityPolicies.NONE, labels, 0, false),
                        new Peer("10.0.0.1", false),
                        0);
        assertThat(values.find(ConditionKey.PRINCIPAL_TAG, "team")).isEqualTo("x");
        assertThat(values.find(ConditionKey.PRINCIPAL_TAG, "other")).isNull();
    }

    @Test
    void aSignatureWithoutADateHasAnUnknownAge() {
        assertThat(signedAt(1_000L).find(ConditionKey.SIGNATURE_AGE, "")).isEqualTo("4000");
        assertThat(signedAt(1_000L).isUnknown(ConditionKey.SIGNATURE_AGE)).isFalse();
        assertThat(signedAt(null).isUnknown(ConditionKey.SIGNATURE_AGE)).isTrue();
        assertThat(signedAt(null).find(ConditionKey.CONTENT_SHA256, ""))
                .isEqualTo("UNSIGNED-PAYLOAD");
    }

    private static SignatureConditionValues signedAt(@Nullable Long atMs) {
        return new SignatureConditionValues(
                new Authentication.Unchained(
                        Credential.user("key", "secret", "id", "bob", "bob"),
                        new SigningMethod(
                                SigningMethod.Version.V2, SigningMethod.Location.QUERY, atMs),
                        new PayloadMode.Unsigned()),
                5_000);
    }
}
