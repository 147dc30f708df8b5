package io.cyxcloud.s3.handlers;

import io.cyxcloud.s3.core.AskedEncryption;
import io.cyxcloud.s3.core.CopySource;
import io.cyxcloud.s3.core.Peer;
import io.cyxcloud.s3.core.RequestHead;
import io.cyxcloud.s3.core.Tagging;
import io.cyxcloud.s3.core.api.S3Api;
import io.cyxcloud.s3.core.policy.Action;
import io.cyxcloud.s3.core.policy.ConditionKey;
import io.cyxcloud.s3.core.policy.ConditionValues;
import io.cyxcloud.s3.core.policy.GlobalValues;
import io.cyxcloud.s3.core.policy.Requester;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the condition key values of an S3 request.
 * @param nowMs the request time in Unix ms
 * @param need the permission being evaluated
 */
record RequestValues(RequestHead head, Requester requester, Peer peer, long nowMs, Need need)
        implements ConditionValues {
    /**
 * The ACL that conditions see for a part, which cannot specify one.
 */
    private static final String OWNERS_ACL = "bucket-owner-full-control";

    /**
 * The keys that CreateMultipartUpload fixes for all parts.
 */
    private static final Set<ConditionKey> ENCRYPTION =
            EnumSet.of(
                    ConditionKey.SERVER_SIDE_ENCRYPTION,
                    ConditionKey.SERVER_SIDE_ENCRYPTION_CUSTOMER,
                    ConditionKey.SERVER_SIDE_ENCRYPTION_KEY);

    private static final Set<Action> LISTING =
            EnumSet.of(
                    Action.LIST_BUCKET,
                    Action.LIST_BUCKET_VERSIONS,
                    Action.LIST_BUCKET_AS_OF,
                    Action.LIST_BUCKET_MULTIPART_UPLOADS);

    /**
 * The actions that use request headers to set object properties or access.
 */
    private static final Set<Action> HEEDING =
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
        return switch (key) {
            case CURRENT_TIME,
                    EPOCH_TIME,
                    PRINCIPAL_ACCOUNT,
                    USER_ID,
                    PRINCIPAL_ARN,
                    USER_NAME,
                    REFERER,
                    USER_AGENT,
                    SECURE_TRANSPORT,
                    SOURCE_IP,
                    EXTERNAL_ID ->
                    new GlobalValues(head, requester, peer, nowMs).find(key, tag);
            case SOURCE_ACCOUNT, SOURCE_ARN, IDENTITY_AUDIENCE, IDENTITY_SUBJECT -> null;
            case VERSION_ID -> need.version();
            case DELIMITER -> parameter("delimiter");
            case MAX_KEYS ->
                    need.action() == Action.LIST_BUCKET_MULTIPART_UPLOADS
                            ? null // this listing uses max-uploads instead
                            : parameter("max-keys");
            case PREFIX -> need.prefix() != null ? need.prefix() : parameter("prefix");
            case EXISTING_OBJECT_TAG -> need.tags() == null ? null : need.tags().get(tag);
            case REQUEST_OBJECT_TAG -> tag(tag);
            case ACL -> isOfUpload() ? OWNERS_ACL : header("x-amz-acl");
            case COPY_SOURCE -> copySource();
            case GRANT_FULL_CONTROL -> ofNew("x-amz-grant-full-control");
            case GRANT_READ -> ofNew("x-amz-grant-read");
            case GRANT_READ_ACP -> ofNew("x-amz-grant-read-acp");
            case GRANT_WRITE -> ofNew("x-amz-grant-write");
            case GRANT_WRITE_ACP -> ofNew("x-amz-grant-write-acp");
            case METADATA_DIRECTIVE -> header("x-amz-metadata-directive");
            case SERVER_SIDE_ENCRYPTION -> header(AskedEncryption.METHOD);
            case SERVER_SIDE_ENCRYPTION_CUSTOMER ->
                    header("x-amz-server-side-encryption-customer-algorithm");
            case SERVER_SIDE_ENCRYPTION_KEY -> header(AskedEncryption.KEY_ID);
            case STORAGE_CLASS -> header("x-amz-storage-class");
        };
    }

    @Override
    public boolean isSettled(ConditionKey key) {
        return key == ConditionKey.EXISTING_OBJECT_TAG
                ? need.onceFound() && need.tags() == null
                : ENCRYPTION.contains(key) && heedsHeaders() && isOfUpload();
    }

    @Override
    public boolean isUnknown(ConditionKey key) {
        return key == ConditionKey.REQUEST_OBJECT_TAG
                && HEEDING.contains(need.action())
                && !isOfUpload()
                && !hasTagsInHeader();
    }

    /**
 * Returns a header only if the action uses it. An ignored header must not satisfy a condition.
 */
    private @Nullable String header(String name) {
        return heedsHeaders() ? head.headers().first(name) : null;
    }

    private boolean heedsHeaders() {
        return need.ofTarget() && HEEDING.contains(need.action());
    }

    /**
 * Returns a header, or null for a part, because CreateMultipartUpload already set the value.
 */
    private @Nullable String ofNew(String name) {
        return isOfUpload() ? null : header(name);
    }

    /**
 * Returns the copy source in the canonical form bucket/key.
 */
    private @Nullable String copySource() {
        String said = header("x-amz-copy-source");
        if (said == null) {
            return null;
        }
        CopySource source = CopySource.parse(said);
        return source.bucket() + "/" + source.key();
    }

    /**
 * Returns the value of a tag that the request sets on the object.
 */
    private @Nullable String tag(String tag) {
        return heedsHeaders() && hasTagsInHeader() && !isOfUpload()
                ? Tagging.ofHeader(head.headers()).get(tag)
                : null;
    }

    /**
 * Returns whether the tags come from a header. Tags in the body or on a copy source are not yet known.
 */
    private boolean hasTagsInHeader() {
        boolean replaced =
                "REPLACE".equals(head.headers().first("x-amz-tagging-directive"))
                        || !head.headers().has("x-amz-copy-source");
        return replaced && !"tagging".equals(subresource());
    }

    /**
 * Returns whether the request continues a multipart upload, whose object properties were set at creation.
 */
    private boolean isOfUpload() {
        return "uploadId".equals(subresource());
    }

    private @Nullable String subresource() {
        return S3Api.subresource(head.query());
    }

    /**
 * Returns a listing parameter, or null if the action is not a listing.
 */
    private @Nullable String parameter(String name) {
        return need.ofTarget() && LISTING.contains(need.action()) ? head.query().first(name) : null;
    }
}
