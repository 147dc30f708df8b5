package io.cyxcloud.s3.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.s3.protocol.core.RequestHead;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RequiredPermissionsTest {
    /** These are authorized per key, or after the form is read. */
    private static final Set<Operation> AUTHORIZED_LATER =
            Set.of(Operation.DELETE_OBJECTS, Operation.POST_OBJECT, Operation.GET_PART);

    private static List<Action> requiredActions(
            Operation operation, String method, String target, Map<String, String> headers) {
        String key = target.matches("/[^/?]+/[^?]+.*") ? "k" : null;
        return RequiredPermissions.of(
                        operation, RequestHead.of(method, target, Headers.of(headers)), key)
                .stream()
                .map(RequiredPermission::action)
                .toList();
    }

    private static List<Action> requiredActions(Operation operation, String method, String target) {
        return requiredActions(operation, method, target, Map.of());
    }

    @Test
    void everyOperationRequiresAPermission() {
        for (Operation operation : Operation.values()) {
            boolean onObject =
                    operation.name().matches(".*(OBJECT|PART|PART_COPY|UPLOAD|PARTS|OBJECT_.*)")
                            && !operation.name().matches("LIST_OBJECT_VERSIONS|OBJECT_LOCK_CONF.*");
            String target = onObject ? "/b/k" : "/b?accelerate";
            assertThat(requiredActions(operation, "GET", target).isEmpty())
                    .as("%s requires no permission", operation)
                    .isEqualTo(AUTHORIZED_LATER.contains(operation));
        }
    }

    @Test
    void versionedAndAsOfRequestsRequireTheirOwnActions() {
        assertThat(requiredActions(Operation.GET_OBJECT, "GET", "/b/k"))
                .containsExactly(Action.GET_OBJECT);
        assertThat(requiredActions(Operation.GET_OBJECT, "GET", "/b/k?versionId=null"))
                .containsExactly(Action.GET_OBJECT_VERSION);
        assertThat(requiredActions(Operation.GET_OBJECT, "GET", "/b/k?asOf=1"))
                .containsExactly(
                        Action.GET_OBJECT, Action.GET_OBJECT_VERSION, Action.GET_OBJECT_AS_OF);
        assertThat(
                        requiredActions(
                                Operation.HEAD_OBJECT, "HEAD", "/b/k", Map.of("x-cyx-as-of", "1")))
                .containsExactly(
                        Action.GET_OBJECT, Action.GET_OBJECT_VERSION, Action.GET_OBJECT_AS_OF);
        assertThat(requiredActions(Operation.LIST_OBJECTS_V2, "GET", "/b?list-type=2&asOf=1"))
                .containsExactly(
                        Action.LIST_BUCKET, Action.LIST_BUCKET_VERSIONS, Action.LIST_BUCKET_AS_OF);
        assertThat(requiredActions(Operation.DELETE_OBJECT, "DELETE", "/b/k?versionId=x"))
                .containsExactly(Action.DELETE_OBJECT_VERSION);
        assertThat(requiredActions(Operation.OBJECT_TAGGING, "DELETE", "/b/k?tagging&versionId=x"))
                .containsExactly(Action.DELETE_OBJECT_VERSION_TAGGING);
    }

    @Test
    void writesIgnoreAsOf() {
        assertThat(requiredActions(Operation.DELETE_OBJECT, "DELETE", "/b/k?asOf=1"))
                .containsExactly(Action.DELETE_OBJECT);
        assertThat(requiredActions(Operation.OBJECT_TAGGING, "PUT", "/b/k?tagging&asOf=1"))
                .containsExactly(Action.PUT_OBJECT_TAGGING);
        Map<String, String> past = Map.of("x-cyx-as-of", "1");
        assertThat(requiredActions(Operation.OBJECT_TAGGING, "DELETE", "/b/k?tagging", past))
                .containsExactly(Action.DELETE_OBJECT_TAGGING);
    }

    @Test
    void headersAddRequiredActions() {
        Map<String, String> headers =
                Map.of(
                        "x-amz-tagging", "a=b",
                        "x-amz-object-lock-mode", "GOVERNANCE",
                        "x-amz-object-lock-legal-hold", "ON",
                        "if-match", "\"e\"");
        for (Operation operation :
                Arrays.asList(
                        Operation.PUT_OBJECT,
                        Operation.COPY_OBJECT,
                        Operation.CREATE_MULTIPART_UPLOAD,
                        Operation.COMPLETE_MULTIPART_UPLOAD)) {
            assertThat(requiredActions(operation, "PUT", "/b/k", headers))
                    .containsExactly(
                            Action.PUT_OBJECT,
                            Action.PUT_OBJECT_TAGGING,
                            Action.PUT_OBJECT_RETENTION,
                            Action.PUT_OBJECT_LEGAL_HOLD,
                            Action.GET_OBJECT);
        }
        assertThat(
                        requiredActions(
                                Operation.PUT_OBJECT, "PUT", "/b/k", Map.of("if-none-match", "*")))
                .containsExactly(Action.PUT_OBJECT);
        assertThat(
                        requiredActions(
                                Operation.PUT_OBJECT, "PUT", "/b/k", Map.of("if-none-match", "e")))
                .containsExactly(Action.PUT_OBJECT, Action.GET_OBJECT);
        Map<String, String> bypass = Map.of("x-amz-bypass-governance-retention", "true");
        assertThat(requiredActions(Operation.DELETE_OBJECT, "DELETE", "/b/k", bypass))
                .containsExactly(Action.DELETE_OBJECT, Action.BYPASS_GOVERNANCE_RETENTION);
        assertThat(RequiredPermissions.ofDelete(Headers.of(bypass), "k", "v", "etag"))
                .extracting(RequiredPermission::action)
                .containsExactly(
                        Action.DELETE_OBJECT_VERSION,
                        Action.BYPASS_GOVERNANCE_RETENTION,
                        Action.GET_OBJECT);
    }

    @Test
    void httpMethodSelectsAction() {
        assertThat(requiredActions(Operation.BUCKET_POLICY, "GET", "/b?policy"))
                .containsExactly(Action.GET_BUCKET_POLICY);
        assertThat(requiredActions(Operation.BUCKET_POLICY, "PUT", "/b?policy"))
                .containsExactly(Action.PUT_BUCKET_POLICY);
        assertThat(requiredActions(Operation.BUCKET_POLICY, "DELETE", "/b?policy"))
                .containsExactly(Action.DELETE_BUCKET_POLICY);
        assertThat(requiredActions(Operation.BUCKET_CORS, "DELETE", "/b?cors"))
                .containsExactly(Action.PUT_BUCKET_CORS);
    }
}
