package io.cyxcloud.s3.handlers;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.s3.core.Headers;
import io.cyxcloud.s3.core.Peer;
import io.cyxcloud.s3.core.RequestHead;
import io.cyxcloud.s3.core.policy.Action;
import io.cyxcloud.s3.core.policy.ConditionKey;
import io.cyxcloud.s3.core.policy.Requester;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests that request values which an action ignores cannot satisfy a condition.
 */
class RequestValuesTest {
    private static final Map<String, String> TAGGED = Map.of("x-amz-tagging", "team=x");

    private static RequestValues values(
            Action action, String method, String target, Map<String, String> headers) {
        Need need = new Need(action, action.onObject() ? "k" : null, null, true);
        return values(need, method, target, headers);
    }

    private static RequestValues values(
            Need need, String method, String target, Map<String, String> headers) {
        return new RequestValues(
                RequestHead.of(method, target, Headers.of(headers)),
                Requester.ANONYMOUS,
                new Peer("10.0.0.1", false),
                0,
                need);
    }

    private static @Nullable String team(RequestValues values) {
        return values.find(ConditionKey.REQUEST_OBJECT_TAG, "team");
    }

    @Test
    void headersAreThoseOfTheirAction() {
        assertThat(team(values(Action.PUT_OBJECT, "PUT", "/b/k", TAGGED))).isEqualTo("x");
        assertThat(team(values(Action.GET_OBJECT, "GET", "/b/k", TAGGED))).isNull();
        assertThat(team(values(Action.DELETE_OBJECT, "DELETE", "/b/k", TAGGED))).isNull();
        RequestValues read =
                values(Action.GET_OBJECT, "GET", "/b/k", Map.of("x-amz-acl", "public-read"));
        assertThat(read.find(ConditionKey.ACL, "")).isNull();
    }

    @Test
    void parametersAreThoseOfListings() {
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
    void whoMayKnowThatAnObjectIsMissingMayListItsKey() {
        assertThat(
                        values(Need.toList("public/a"), "HEAD", "/b/public/a", Map.of())
                                .find(ConditionKey.PREFIX, ""))
                .isEqualTo("public/a");
    }

    @Test
    void tagsOfABodyOrOfASourceAreNotKnown() {
        ConditionKey tag = ConditionKey.REQUEST_OBJECT_TAG;
        RequestValues body = values(Action.PUT_OBJECT_TAGGING, "PUT", "/b/k?tagging", TAGGED);
        assertThat(body.isUnknown(tag)).isTrue();
        assertThat(team(body)).isNull();
        assertThat(
                        values(Action.PUT_OBJECT_TAGGING, "PUT", "/b/k?tagging&uploadId=u", TAGGED)
                                .isUnknown(tag))
                .isTrue();
        Map<String, String> copy = Map.of("x-amz-copy-source", "/a/k", "x-amz-tagging", "team=x");
        assertThat(values(Action.PUT_OBJECT, "PUT", "/b/k", copy).isUnknown(tag)).isTrue();
        Need copied = Need.onObject(Action.PUT_OBJECT_TAGGING, "k", null);
        assertThat(values(copied, "PUT", "/b/k", copy).isUnknown(tag)).isTrue();
        assertThat(values(Action.GET_OBJECT, "PUT", "/b/k", copy).isUnknown(tag)).isFalse();
    }

    @Test
    void anObjectsTagsAreJudgedWhenItIsFound() {
        ConditionKey tag = ConditionKey.EXISTING_OBJECT_TAG;
        Need read = Need.onObject(Action.GET_OBJECT, "k", null);
        assertThat(values(read, "GET", "/b/k", TAGGED).isSettled(tag)).isFalse();
        assertThat(values(read, "GET", "/b/k", TAGGED).find(tag, "team")).isNull();
        Need later = read.judgedOnceFound();
        assertThat(values(later, "GET", "/b/k", TAGGED).isSettled(tag)).isTrue();
        RequestValues found = values(later.found(Map.of("team", "y")), "GET", "/b/k", TAGGED);
        assertThat(found.isSettled(tag)).isFalse();
        assertThat(found.find(tag, "team")).isEqualTo("y");
    }

    @Test
    void anotherParameterDoesNotHideTags() {
        String creates = "/b/k?uploads&uploadId=u";
        assertThat(team(values(Action.PUT_OBJECT, "POST", creates, TAGGED))).isEqualTo("x");
    }

    @Test
    void aPartIsAsItsUploadIs() {
        RequestValues part =
                values(Action.PUT_OBJECT, "PUT", "/b/k?partNumber=1&uploadId=u", Map.of());
        assertThat(part.isSettled(ConditionKey.SERVER_SIDE_ENCRYPTION)).isTrue();
        assertThat(part.isSettled(ConditionKey.ACL)).isFalse();
        assertThat(part.find(ConditionKey.ACL, "")).isEqualTo("bucket-owner-full-control");
        assertThat(part.isUnknown(ConditionKey.REQUEST_OBJECT_TAG)).isFalse();
    }

    @Test
    void encryptionIsThatOfTheHeaders() {
        RequestValues put =
                values(
                        Action.PUT_OBJECT,
                        "PUT",
                        "/b/k",
                        Map.of("x-amz-server-side-encryption-customer-algorithm", "AES256"));
        assertThat(put.isSettled(ConditionKey.SERVER_SIDE_ENCRYPTION)).isFalse();
        assertThat(put.find(ConditionKey.SERVER_SIDE_ENCRYPTION, "")).isNull();
        assertThat(put.find(ConditionKey.SERVER_SIDE_ENCRYPTION_CUSTOMER, "")).isEqualTo("AES256");
    }

    @Test
    void aSourceHasOneName() {
        for (String said : new String[] {"b/secret/x", "/b/secret/x", "b/%73ecret/x"}) {
            assertThat(
                            values(
                                            Action.PUT_OBJECT,
                                            "PUT",
                                            "/c/k",
                                            Map.of("x-amz-copy-source", said))
                                    .find(ConditionKey.COPY_SOURCE, ""))
                    .isEqualTo("b/secret/x");
        }
    }
}
