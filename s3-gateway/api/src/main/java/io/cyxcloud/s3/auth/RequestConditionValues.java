package io.cyxcloud.s3.auth;

import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.SigningMethod;
import io.cyxcloud.s3.encryption.core.RequestedEncryption;
import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.operations.core.S3Api;
import io.cyxcloud.s3.policy.core.AccountId;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.ConditionKey;
import io.cyxcloud.s3.policy.core.ConditionValues;
import io.cyxcloud.s3.policy.core.GlobalConditionValues;
import io.cyxcloud.s3.protocol.core.CopySource;
import io.cyxcloud.s3.protocol.core.Preconditions;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.SnapshotAlias;
import io.cyxcloud.s3.tagging.core.Tagging;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the condition key values of an S3 request.
 *
 * @param resourceOwner the owner id of the bucket
 * @param region the bucket's region
 * @param permission the permission being evaluated
 */
record RequestConditionValues(
        GlobalConditionValues global,
        Authentication authentication,
        @Nullable String resourceOwner,
        String region,
        RequiredPermission permission)
        implements ConditionValues {
    /** The ACL that conditions see for a part, which cannot specify one. */
    private static final String IMPLIED_PART_ACL = "bucket-owner-full-control";

    /** The keys that CreateMultipartUpload fixes for all parts. A part may repeat them. */
    private static final Set<ConditionKey> FIXED_BY_UPLOAD =
            EnumSet.of(
                    ConditionKey.SERVER_SIDE_ENCRYPTION,
                    ConditionKey.SERVER_SIDE_ENCRYPTION_CUSTOMER,
                    ConditionKey.SERVER_SIDE_ENCRYPTION_KEY,
                    ConditionKey.LOCK_EVENT_HOLD,
                    ConditionKey.LOCK_EVENT_HOLD_DAYS,
                    ConditionKey.LOCK_LEGAL_HOLD,
                    ConditionKey.LOCK_MODE,
                    ConditionKey.LOCK_REMAINING_DAYS,
                    ConditionKey.LOCK_RETAIN_UNTIL,
                    ConditionKey.STORAGE_CLASS,
                    ConditionKey.WEBSITE_REDIRECT);

    private static final Set<Action> DELETES =
            EnumSet.of(Action.DELETE_OBJECT, Action.DELETE_OBJECT_VERSION);

    private static final Set<Action> NAMES_VERSION =
            EnumSet.of(
                    Action.GET_OBJECT_VERSION,
                    Action.GET_OBJECT_VERSION_TAGGING,
                    Action.GET_OBJECT_VERSION_ANNOTATION,
                    Action.GET_OBJECT_AS_OF,
                    Action.DELETE_OBJECT_VERSION);
    private static final Set<Action> ANNOTATION_LISTING =
            EnumSet.of(Action.LIST_OBJECT_ANNOTATIONS, Action.LIST_OBJECT_VERSION_ANNOTATIONS);

    private static final Set<Action> ANNOTATION_WRITES =
            EnumSet.of(
                    Action.PUT_OBJECT_ANNOTATION,
                    Action.PUT_OBJECT_VERSION_ANNOTATION,
                    Action.DELETE_OBJECT_ANNOTATION,
                    Action.DELETE_OBJECT_VERSION_ANNOTATION);

    private static final Set<Action> LISTING =
            EnumSet.of(
                    Action.LIST_BUCKET,
                    Action.LISTEN_BUCKET_NOTIFICATION,
                    Action.LISTEN_NOTIFICATION,
                    Action.LIST_BUCKET_VERSIONS,
                    Action.LIST_BUCKET_AS_OF,
                    Action.LIST_BUCKET_MULTIPART_UPLOADS);

    /** The actions that use request headers to set object properties or access. */
    private static final Set<Action> HEADER_ACTIONS =
            EnumSet.of(
                    Action.PUT_OBJECT,
                    Action.PUT_OBJECT_TAGGING,
                    Action.PUT_OBJECT_VERSION_TAGGING,
                    Action.PUT_OBJECT_RETENTION,
                    Action.PUT_OBJECT_LEGAL_HOLD,
                    Action.PUT_OBJECT_ACL,
                    Action.PUT_OBJECT_VERSION_ACL,
                    Action.PUT_BUCKET_ACL,
                    Action.CREATE_BUCKET);

    @Override
    public @Nullable String find(ConditionKey key, String tag) {
        DocumentValues document = permission.document();
        if (isInDocument(key)) {
            return document == null ? null : document.find(key, tag);
        }
        return switch (key) {
            case RESOURCE_ACCOUNT -> resourceOwner == null ? null : AccountId.of(resourceOwner);
            case REQUESTED_REGION -> region;
            case TLS_VERSION ->
                    global.peer().tlsVersion().isEmpty() ? null : global.peer().tlsVersion();
            case AUTH_TYPE, CONTENT_SHA256, SIGNATURE_AGE, SIGNATURE_VERSION ->
                    signature().find(key, tag);
            case ANNOTATION_PREFIX -> parameter(ANNOTATION_LISTING, "annotation-prefix");
            case MAX_ANNOTATION_RESULTS -> parameter(ANNOTATION_LISTING, "max-annotation-results");
            case OBJECT_IF_MATCH -> header(ANNOTATION_WRITES, "x-amz-object-if-match");
            case OPERATION -> operation();
            case VERSION_ID -> permission.version();
            case DELIMITER -> parameter(LISTING, "delimiter");
            case MAX_KEYS ->
                    permission.action() == Action.LIST_BUCKET_MULTIPART_UPLOADS
                            ? null // this listing uses max-uploads instead
                            : parameter(LISTING, "max-keys");
            case PREFIX ->
                    permission.prefix() != null && !isOnEveryKey()
                            ? permission.prefix()
                            : parameter(LISTING, "prefix");
            case EXISTING_OBJECT_TAG ->
                    permission.tags() == null ? null : permission.tags().get(tag);
            default -> findWriteValue(key, tag);
        };
    }

    /** Returns the value of a key that describes what a request writes, or of a global key. */
    private @Nullable String findWriteValue(ConditionKey key, String tag) {
        return switch (key) {
            case REQUEST_OBJECT_TAG -> headerTags().get(tag);
            case ACL -> continuesUpload() ? IMPLIED_PART_ACL : header("x-amz-acl");
            case COPY_SOURCE -> copySource();
            case GRANT_FULL_CONTROL -> headerUnlessPart("x-amz-grant-full-control");
            case GRANT_READ -> headerUnlessPart("x-amz-grant-read");
            case GRANT_READ_ACP -> headerUnlessPart("x-amz-grant-read-acp");
            case GRANT_WRITE -> headerUnlessPart("x-amz-grant-write");
            case GRANT_WRITE_ACP -> headerUnlessPart("x-amz-grant-write-acp");
            case METADATA_DIRECTIVE -> header("x-amz-metadata-directive");
            case SERVER_SIDE_ENCRYPTION -> header(RequestedEncryption.METHOD);
            case SERVER_SIDE_ENCRYPTION_CUSTOMER ->
                    header("x-amz-server-side-encryption-customer-algorithm");
            case SERVER_SIDE_ENCRYPTION_KEY -> header(RequestedEncryption.KEY_ID);
            case STORAGE_CLASS -> header("x-amz-storage-class");
            case WEBSITE_REDIRECT -> header("x-amz-website-redirect-location");
            case ANNOTATION_DIRECTIVE -> header("x-amz-object-annotation-directive");
            case BUCKET_NAMESPACE -> header("x-amz-bucket-namespace");
            case OBJECT_OWNERSHIP -> header("x-amz-object-ownership");
            case IF_MATCH -> ifMatch();
            case IF_NONE_MATCH -> header("if-none-match");
            case OBJECT_CREATION_OPERATION -> createsObject();
            case UPLOAD -> startsUpload() ? "true" : null;
            case LOCK_LEGAL_HOLD -> header(LockParser.HOLD_HEADER);
            case LOCK_EVENT_HOLD,
                    LOCK_EVENT_HOLD_DAYS,
                    LOCK_MODE,
                    LOCK_REMAINING_DAYS,
                    LOCK_RETAIN_UNTIL ->
                    retention(key);
            default -> global.find(key, tag);
        };
    }

    @Override
    public List<String> findAll(ConditionKey key, String tag) {
        DocumentValues document = isInDocument(key) ? permission.document() : null;
        return switch (key) {
            case INVENTORY_FIELDS -> document == null ? List.of() : document.inventoryFields();
            case REQUEST_OBJECT_TAG_KEYS ->
                    List.copyOf((document == null ? headerTags() : document.tags()).keySet());
            case TAG_KEYS ->
                    document == null ? removedTagKeys() : List.copyOf(document.tags().keySet());
            default -> ConditionValues.super.findAll(key, tag);
        };
    }

    @Override
    public boolean isEvaluatedElsewhere(ConditionKey key) {
        if (isInDocument(key)) {
            return permission.awaitsDocument();
        }
        return key == ConditionKey.EXISTING_OBJECT_TAG
                ? permission.afterLookup() && permission.tags() == null
                : FIXED_BY_UPLOAD.contains(key)
                        && usesHeaders()
                        && continuesUpload()
                        && find(key, "") == null;
    }

    @Override
    public boolean isOnEveryKey() {
        return permission.isOnEveryKey();
    }

    @Override
    public boolean isUnknown(ConditionKey key) {
        if (key == ConditionKey.VERSION_ID && permission.isOnEveryVersion()) {
            return NAMES_VERSION.contains(permission.action());
        }
        if (isOnEveryKey() && key == ConditionKey.EXISTING_OBJECT_TAG) {
            // As in S3, policies do not see the tags of an object that is overwritten or deleted.
            return permission.action() != Action.PUT_OBJECT
                    && !DELETES.contains(permission.action());
        }
        if (isInDocument(key)) {
            return permission.document() == null;
        }
        if (key == ConditionKey.REQUEST_OBJECT_TAG || key == ConditionKey.REQUEST_OBJECT_TAG_KEYS) {
            return HEADER_ACTIONS.contains(permission.action())
                    && !continuesUpload()
                    && !hasTagsInHeader();
        }
        if (key == ConditionKey.IF_NONE_MATCH) {
            // S3 has only *, so policies test for the header alone. An ETag would allow overwrites.
            String condition = header("if-none-match");
            return condition != null && !Preconditions.unquote(condition).equals("*");
        }
        return global.isUnknownTime(key) || signature().isUnknown(key);
    }

    private RequestHead head() {
        return global.head();
    }

    private SignatureConditionValues signature() {
        return new SignatureConditionValues(authentication, global.nowMs());
    }

    private List<String> removedTagKeys() {
        return head().query().parameters().stream()
                .filter(p ->
                        permission.action() == Action.UNTAG_RESOURCE && p.name().equals("tagKeys"))
                .map(Query.Parameter::value)
                .toList();
    }

    private boolean isInDocument(ConditionKey key) {
        return DocumentValues.keys(permission.action(), head()).contains(key);
    }

    /** Returns the ETag of a conditional write or delete. A batch delete has it in its document. */
    private @Nullable String ifMatch() {
        if (!DELETES.contains(permission.action())) {
            return header("if-match");
        }
        DocumentValues document = permission.document();
        return document == null
                ? header(DELETES, "if-match")
                : document.find(ConditionKey.IF_MATCH, "");
    }

    /** Returns whether the request creates an object, rather than an upload or a part. */
    private @Nullable String createsObject() {
        if (!usesHeaders() || !permission.action().onObject()) {
            return null;
        }
        boolean completes = continuesUpload() && head().method().equals("POST");
        return Boolean.toString(subresource() == null || completes);
    }

    /** Returns whether the request gives a new object its properties. */
    private boolean startsUpload() {
        String subresource = subresource();
        return permission.action().onObject()
                && switch (head().method()) {
                    case "PUT" -> subresource == null;
                    case "POST" -> subresource == null || subresource.equals("uploads");
                    default -> false;
                };
    }

    private @Nullable String operation() {
        if (SigningMethod.Location.FORM.text().equals(find(ConditionKey.AUTH_TYPE, ""))) {
            return "PostObject";
        }
        boolean copies = head().headers().has("x-amz-copy-source");
        return switch (head().method() + " " + Objects.toString(subresource(), "")) {
            case "PUT " -> copies ? "CopyObject" : null;
            case "PUT uploadId" -> copies ? "UploadPartCopy" : "UploadPart";
            case "POST uploadId" -> "CompleteMultipartUpload";
            case "POST delete" -> "DeleteObjects";
            case "GET attributes" -> "GetObjectAttributes";
            default -> null;
        };
    }

    private @Nullable String retention(ConditionKey key) {
        long nowMs = global.nowMs();
        return usesHeaders()
                ? LockConditionValues.of(LockParser.retention(head().headers(), nowMs), nowMs)
                        .get(key)
                : null;
    }

    /**
     * Returns a header only if the action uses it. An ignored header must not satisfy a condition.
     */
    private @Nullable String header(String name) {
        return header(HEADER_ACTIONS, name);
    }

    private @Nullable String header(Set<Action> actions, String name) {
        return isOneOf(actions) ? head().headers().first(name) : null;
    }

    private boolean isOneOf(Set<Action> actions) {
        return permission.usesRequestValues() && actions.contains(permission.action());
    }

    private boolean usesHeaders() {
        return isOneOf(HEADER_ACTIONS);
    }

    /**
     * Returns a header, or null for a part, because CreateMultipartUpload already set the value.
     */
    private @Nullable String headerUnlessPart(String name) {
        return continuesUpload() ? null : header(name);
    }

    /** Returns the copy source in the canonical form bucket/key, also for a snapshot. */
    private @Nullable String copySource() {
        String value = header("x-amz-copy-source");
        if (value == null) {
            return null;
        }
        CopySource source = CopySource.parse(value);
        return SnapshotAlias.parse(source.bucket()).bucket() + "/" + source.key();
    }

    /** Returns the tags that the request's header sets on the object. */
    private Map<String, String> headerTags() {
        return usesHeaders() && hasTagsInHeader() && !continuesUpload()
                ? Tagging.ofHeader(head().headers())
                : Map.of();
    }

    /** Returns whether the tags come from a header. Those on a copy source are not yet known. */
    private boolean hasTagsInHeader() {
        return "REPLACE".equals(head().headers().first("x-amz-tagging-directive"))
                || !head().headers().has("x-amz-copy-source");
    }

    /**
     * Returns whether the request continues a multipart upload, whose object properties were set at
     * creation.
     */
    private boolean continuesUpload() {
        return "uploadId".equals(subresource());
    }

    private @Nullable String subresource() {
        return S3Api.subresource(head().query());
    }

    /** Returns a query parameter, or null unless the action is one of those that use it. */
    private @Nullable String parameter(Set<Action> actions, String name) {
        return isOneOf(actions) ? head().query().first(name) : null;
    }
}
