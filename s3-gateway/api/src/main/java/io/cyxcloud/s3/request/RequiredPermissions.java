package io.cyxcloud.s3.request;

import io.cyxcloud.s3.acl.core.AclHeaders;
import io.cyxcloud.s3.auth.DocumentValues;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.operations.core.ApiRequest;
import io.cyxcloud.s3.operations.core.S3Api;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.ConditionKey;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps each operation to the permissions that it requires on its target bucket. Permissions on a
 * copy source are checked when the source is looked up.
 */
public final class RequiredPermissions {
    private final RequestHead head;
    private final @Nullable String key;

    private RequiredPermissions(RequestHead head, @Nullable String key) {
        this.head = head;
        this.key = key;
    }

    /**
     * Returns the permissions that a request requires.
     *
     * @param key the target object's key; null for a bucket operation
     */
    public static List<RequiredPermission> of(
            Operation operation, RequestHead head, @Nullable String key) {
        return new RequiredPermissions(head, key)
                .of(operation).stream()
                        .map(permission -> permission.deferredUntilDocument(head))
                        .toList();
    }

    /** Returns a request's permissions on this gateway. An ACL that it ignores needs no Allow. */
    public static List<RequiredPermission> of(
            ApiRequest request, @Nullable String key, Backend backend) {
        List<RequiredPermission> required = of(request.operation(), request.head(), key);
        return backend.ignorePublicAcls()
                        && request.operation() != Operation.PUT_OBJECT_ACL
                        && AclHeaders.isPublic(request.head().headers())
                ? required.stream().filter(one -> one.action() != Action.PUT_OBJECT_ACL).toList()
                : required;
    }

    /**
     * Returns the permissions required to delete one key of a batch.
     *
     * @param etag the ETag that the object must have, or null
     */
    public static List<RequiredPermission> ofDelete(
            Headers headers, String key, @Nullable String version, @Nullable String etag) {
        List<RequiredPermission> required = new ArrayList<>();
        required.add(
                RequiredPermission.onObject(
                                version == null
                                        ? Action.DELETE_OBJECT
                                        : Action.DELETE_OBJECT_VERSION,
                                key,
                                version)
                        .withDocument(
                                DocumentValues.of(
                                        etag == null
                                                ? Map.of()
                                                : Map.of(ConditionKey.IF_MATCH, etag.strip()))));
        if (LockParser.bypassesGovernance(headers)) {
            required.add(
                    RequiredPermission.onObject(Action.BYPASS_GOVERNANCE_RETENTION, key, version));
        }
        if (etag != null) {
            required.add(RequiredPermission.onObject(Action.GET_OBJECT, key, version));
        }
        return required;
    }

    private List<RequiredPermission> of(Operation operation) {
        return switch (operation) {
            // no existing bucket is involved, so only identity policies apply
            case LIST_BUCKETS -> all(Action.LIST_ALL_MY_BUCKETS);
            case CREATE_BUCKET -> forCreateBucket();
            // each key, or the form's object, is authorized separately
            case DELETE_OBJECTS, POST_OBJECT -> List.of();
            case HEAD_BUCKET -> all(Action.LIST_BUCKET);
            case LIST_OBJECTS, LIST_OBJECTS_V2 ->
                    AsOf.isRequested(head)
                            ? all(
                                    Action.LIST_BUCKET,
                                    Action.LIST_BUCKET_VERSIONS,
                                    Action.LIST_BUCKET_AS_OF)
                            : all(Action.LIST_BUCKET);
            case LIST_OBJECT_VERSIONS -> all(Action.LIST_BUCKET_VERSIONS);
            case LIST_MULTIPART_UPLOADS -> all(Action.LIST_BUCKET_MULTIPART_UPLOADS);
            case DELETE_BUCKET -> all(Action.DELETE_BUCKET);
            case GET_BUCKET_LOCATION -> all(Action.GET_BUCKET_LOCATION);
            case GET_BUCKET_ACL -> all(Action.GET_BUCKET_ACL);
            case PUT_BUCKET_ACL -> all(Action.PUT_BUCKET_ACL);
            case BUCKET_VERSIONING ->
                    all(byMethod(Action.GET_BUCKET_VERSIONING, Action.PUT_BUCKET_VERSIONING));
            case BUCKET_TAGGING ->
                    all(byMethod(Action.GET_BUCKET_TAGGING, Action.PUT_BUCKET_TAGGING));
            case RESOURCE_TAGS ->
                    all(
                            head.method().equals("DELETE")
                                    ? Action.UNTAG_RESOURCE
                                    : byMethod(Action.LIST_TAGS_FOR_RESOURCE, Action.TAG_RESOURCE));
            case OBJECT_LOCK_CONFIGURATION ->
                    all(
                            byMethod(
                                    Action.GET_BUCKET_OBJECT_LOCK_CONFIGURATION,
                                    Action.PUT_BUCKET_OBJECT_LOCK_CONFIGURATION));
            case BUCKET_CORS -> all(byMethod(Action.GET_BUCKET_CORS, Action.PUT_BUCKET_CORS));
            case BUCKET_DEFAULT_STORAGE_CLASS ->
                    all(
                            byMethod(
                                    Action.GET_BUCKET_DEFAULT_STORAGE_CLASS,
                                    Action.PUT_BUCKET_DEFAULT_STORAGE_CLASS));
            case BUCKET_LIFECYCLE ->
                    all(
                            byMethod(
                                    Action.GET_LIFECYCLE_CONFIGURATION,
                                    Action.PUT_LIFECYCLE_CONFIGURATION));
            case BUCKET_ENCRYPTION ->
                    all(
                            byMethod(
                                    Action.GET_ENCRYPTION_CONFIGURATION,
                                    Action.PUT_ENCRYPTION_CONFIGURATION));
            case PUBLIC_ACCESS_BLOCK ->
                    all(
                            byMethod(
                                    Action.GET_BUCKET_PUBLIC_ACCESS_BLOCK,
                                    Action.PUT_BUCKET_PUBLIC_ACCESS_BLOCK));
            case OWNERSHIP_CONTROLS ->
                    all(
                            byMethod(
                                    Action.GET_BUCKET_OWNERSHIP_CONTROLS,
                                    Action.PUT_BUCKET_OWNERSHIP_CONTROLS));
            case BUCKET_POLICY ->
                    all(
                            head.method().equals("DELETE")
                                    ? Action.DELETE_BUCKET_POLICY
                                    : byMethod(Action.GET_BUCKET_POLICY, Action.PUT_BUCKET_POLICY));
            case GET_BUCKET_POLICY_STATUS -> all(Action.GET_BUCKET_POLICY_STATUS);
            case LISTEN_BUCKET_NOTIFICATION -> all(Action.LISTEN_BUCKET_NOTIFICATION);
            case LISTEN_NOTIFICATION -> all(Action.LISTEN_NOTIFICATION);
            case BUCKET_NOTIFICATION ->
                    all(byMethod(Action.GET_BUCKET_NOTIFICATION, Action.PUT_BUCKET_NOTIFICATION));
            case BUCKET_LOGGING ->
                    all(byMethod(Action.GET_BUCKET_LOGGING, Action.PUT_BUCKET_LOGGING));
            case BUCKET_WEBSITE ->
                    all(
                            head.method().equals("DELETE")
                                    ? Action.DELETE_BUCKET_WEBSITE
                                    : byMethod(
                                            Action.GET_BUCKET_WEBSITE, Action.PUT_BUCKET_WEBSITE));
            case BUCKET_REPLICATION ->
                    all(
                            byMethod(
                                    Action.GET_REPLICATION_CONFIGURATION,
                                    Action.PUT_REPLICATION_CONFIGURATION));
            case BUCKET_INVENTORY ->
                    all(
                            byMethod(
                                    Action.GET_INVENTORY_CONFIGURATION,
                                    Action.PUT_INVENTORY_CONFIGURATION));
            case GET_BUCKET_SETTING, PUT_BUCKET_SETTING -> all(setting());
            case PUT_OBJECT -> forWrite(Action.PUT_OBJECT);
            case COPY_OBJECT -> forWrite(Action.PUT_OBJECT);
            case CREATE_MULTIPART_UPLOAD -> forWrite(Action.PUT_OBJECT);
            case COMPLETE_MULTIPART_UPLOAD -> forWrite(Action.PUT_OBJECT);
            case UPLOAD_PART, UPLOAD_PART_COPY -> all(Action.PUT_OBJECT);
            case ABORT_MULTIPART_UPLOAD -> afterLookup(Action.ABORT_MULTIPART_UPLOAD);
            case GET_PART -> List.of(); // the actions depend on the upload, so the handler checks
            case LIST_PARTS -> afterLookup(Action.LIST_MULTIPART_UPLOAD_PARTS);
            case GET_OBJECT, HEAD_OBJECT -> forRead(Action.GET_OBJECT, Action.GET_OBJECT_VERSION);
            case RESTORE_OBJECT -> afterLookup(Action.RESTORE_OBJECT);
            case DELETE_OBJECT -> forDelete();
            case GET_OBJECT_ACL -> forRead(Action.GET_OBJECT_ACL, Action.GET_OBJECT_VERSION_ACL);
            case PUT_OBJECT_ACL ->
                    afterLookup(byVersion(Action.PUT_OBJECT_ACL, Action.PUT_OBJECT_VERSION_ACL));
            case GET_OBJECT_ATTRIBUTES ->
                    Stream.concat(
                                    forRead(Action.GET_OBJECT, Action.GET_OBJECT_VERSION).stream(),
                                    forRead(
                                            Action.GET_OBJECT_ATTRIBUTES,
                                            Action.GET_OBJECT_VERSION_ATTRIBUTES)
                                            .stream())
                            .distinct()
                            .toList();
            case OBJECT_TAGGING -> tagging();
            case PUT_OBJECT_ANNOTATION ->
                    forAnnotationChange(
                            Action.PUT_OBJECT_ANNOTATION, Action.PUT_OBJECT_VERSION_ANNOTATION);
            case DELETE_OBJECT_ANNOTATION ->
                    forAnnotationChange(
                            Action.DELETE_OBJECT_ANNOTATION,
                            Action.DELETE_OBJECT_VERSION_ANNOTATION);
            case GET_OBJECT_ANNOTATION ->
                    afterLookup(
                            byVersion(
                                    Action.GET_OBJECT_ANNOTATION,
                                    Action.GET_OBJECT_VERSION_ANNOTATION));
            case LIST_OBJECT_ANNOTATIONS ->
                    afterLookup(
                            byVersion(
                                    Action.LIST_OBJECT_ANNOTATIONS,
                                    Action.LIST_OBJECT_VERSION_ANNOTATIONS));
            case UPDATE_OBJECT_ENCRYPTION -> afterLookup(Action.UPDATE_OBJECT_ENCRYPTION);
            case OBJECT_RETENTION ->
                    head.method().equals("GET")
                            ? forRead(Action.GET_OBJECT_RETENTION, Action.GET_OBJECT_RETENTION)
                            : withGovernanceBypass(Action.PUT_OBJECT_RETENTION);
            case OBJECT_LEGAL_HOLD ->
                    head.method().equals("GET")
                            ? forRead(Action.GET_OBJECT_LEGAL_HOLD, Action.GET_OBJECT_LEGAL_HOLD)
                            : all(Action.PUT_OBJECT_LEGAL_HOLD);
        };
    }

    private List<RequiredPermission> all(Action... actions) {
        List<RequiredPermission> required = new ArrayList<>();
        for (Action action : actions) {
            required.add(
                    new RequiredPermission(
                            action,
                            action.onObject() ? key : null,
                            action.onObject() ? head.query().first("versionId") : null,
                            true));
        }
        return required;
    }

    /** Returns permissions that the handler evaluates again after looking up the target. */
    private List<RequiredPermission> afterLookup(Action... actions) {
        return all(actions).stream().map(RequiredPermission::deferredUntilLookup).toList();
    }

    /**
     * Returns the permissions for reading an object. An as-of read can return the current or an old
     * version, so it needs both actions and the action for reading history.
     */
    private List<RequiredPermission> forRead(Action current, Action version) {
        return AsOf.isRequested(head)
                ? afterLookup(current, version, Action.GET_OBJECT_AS_OF)
                : afterLookup(byVersion(current, version));
    }

    /** Returns CreateBucket plus the actions for the settings that the headers request. */
    private List<RequiredPermission> forCreateBucket() {
        Headers headers = head.headers();
        List<RequiredPermission> required = all(Action.CREATE_BUCKET);
        if (AclHeaders.areGiven(headers) && !AclHeaders.isPrivate(headers)) {
            required.addAll(all(Action.PUT_BUCKET_ACL));
        }
        if ("true".equalsIgnoreCase(headers.first("x-amz-bucket-object-lock-enabled"))) {
            required.addAll(
                    all(Action.PUT_BUCKET_OBJECT_LOCK_CONFIGURATION, Action.PUT_BUCKET_VERSIONING));
        }
        if (headers.has("x-amz-object-ownership")) {
            required.addAll(all(Action.PUT_BUCKET_OWNERSHIP_CONTROLS));
        }
        return required;
    }

    /** Returns the write action plus the actions that the headers imply. */
    private List<RequiredPermission> forWrite(Action write) {
        Headers headers = head.headers();
        List<RequiredPermission> required = all(write);
        if (AclHeaders.areGiven(headers)) {
            required.addAll(all(Action.PUT_OBJECT_ACL));
        }
        if (headers.has("x-amz-tagging")) {
            required.addAll(all(Action.PUT_OBJECT_TAGGING));
        }
        if (LockParser.requestsRetention(headers)) {
            required.addAll(all(Action.PUT_OBJECT_RETENTION));
        }
        if (headers.has(LockParser.HOLD_HEADER)) {
            required.addAll(all(Action.PUT_OBJECT_LEGAL_HOLD));
        }
        if (ImportHeaders.areGiven(head.headers())) {
            required.addAll(all(Action.IMPORT_OBJECT));
        }
        String ifNoneMatch = headers.first("if-none-match");
        if (headers.has("if-match") || (ifNoneMatch != null && !ifNoneMatch.equals("*"))) {
            required.addAll(all(Action.GET_OBJECT)); // the outcome reveals the object's ETag
        }
        return required;
    }

    private List<RequiredPermission> forDelete() {
        List<RequiredPermission> required =
                withGovernanceBypass(byVersion(Action.DELETE_OBJECT, Action.DELETE_OBJECT_VERSION));
        if (ImportHeaders.areGiven(head.headers())) {
            required.addAll(all(Action.IMPORT_OBJECT));
        }
        if (head.headers().has("if-match")) {
            required.addAll(all(Action.GET_OBJECT));
        }
        return required;
    }

    private List<RequiredPermission> withGovernanceBypass(Action action) {
        List<RequiredPermission> required = all(action);
        if (LockParser.bypassesGovernance(head.headers())) {
            required.addAll(all(Action.BYPASS_GOVERNANCE_RETENTION));
        }
        return required;
    }

    /** Selects the action by HTTP method. Deleting a setting requires its put action. */
    private Action byMethod(Action get, Action put) {
        return head.method().equals("GET") ? get : put;
    }

    private Action byVersion(Action current, Action version) {
        return head.query().has("versionId") ? version : current;
    }

    private List<RequiredPermission> forAnnotationChange(Action current, Action version) {
        return withGovernanceBypass(byVersion(current, version)).stream()
                .map(RequiredPermission::deferredUntilLookup)
                .toList();
    }

    private List<RequiredPermission> tagging() {
        return switch (head.method()) {
            case "GET" -> forRead(Action.GET_OBJECT_TAGGING, Action.GET_OBJECT_VERSION_TAGGING);
            case "PUT" ->
                    afterLookup(
                            byVersion(
                                    Action.PUT_OBJECT_TAGGING, Action.PUT_OBJECT_VERSION_TAGGING));
            default ->
                    afterLookup(
                            byVersion(
                                    Action.DELETE_OBJECT_TAGGING,
                                    Action.DELETE_OBJECT_VERSION_TAGGING));
        };
    }

    private Action setting() {
        String name = S3Api.subresource(head.query());
        return switch (name == null ? "" : name) {
            case "abac" -> byMethod(Action.GET_BUCKET_ABAC, Action.PUT_BUCKET_ABAC);
            case "accelerate" ->
                    byMethod(
                            Action.GET_ACCELERATE_CONFIGURATION,
                            Action.PUT_ACCELERATE_CONFIGURATION);

            case "requestPayment" ->
                    byMethod(Action.GET_BUCKET_REQUEST_PAYMENT, Action.PUT_BUCKET_REQUEST_PAYMENT);
            default -> throw S3Error.NOT_IMPLEMENTED.failure();
        };
    }
}
