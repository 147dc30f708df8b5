package io.cyxcloud.s3.bucket;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.acl.BucketOwnership;
import io.cyxcloud.s3.acl.core.AclHeaders;
import io.cyxcloud.s3.acl.core.BucketAclDocument;
import io.cyxcloud.s3.acl.core.Ownership;
import io.cyxcloud.s3.auth.BucketAccessCache;
import io.cyxcloud.s3.auth.Denial;
import io.cyxcloud.s3.auth.DocumentValues;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.auth.core.SigV4;
import io.cyxcloud.s3.policy.core.AccountId;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.BucketAcls;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.policy.core.Sharing;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.BucketSettingHandler;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import io.cyxcloud.s3.tagging.core.Tagging;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Handles CreateBucket. */
public final class CreateBucket implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 64 << 10;
    private static final String ROOT = "CreateBucketConfiguration";
    private static final String OWNERSHIP = "x-amz-object-ownership";

    /** The names in some account's regional namespace. */
    private static final Pattern ACCOUNT_REGIONAL = Pattern.compile(".+-[0-9]{12}-[a-z0-9-]+-an");

    /** The region in which S3 has always let an owner re-create an existing bucket. */
    private static final String LENIENT_REGION = "us-east-1";

    /** The settings that the request specifies for the new bucket. */
    private record RequestedSettings(
            String location,
            boolean locked,
            @Nullable String ownership,
            Acl acl,
            @Nullable Bytes tags) {}

    @Override
    public Reply handle(S3Call call) throws IOException {
        String name = call.bucketName();
        ObjectNames.checkBucket(name);
        XmlElement configuration = configuration(call);
        String location = location(call, configuration);
        checkNamespace(call, name, location);
        Bytes tags = tags(call, configuration);
        Backend backend = call.backend();
        String owner = call.caller().account();
        String requested = call.headers().first(OWNERSHIP);
        Ownership ownership = requested == null ? backend.ownership() : ownership(requested);
        Acl acl = requestedAcl(call, ownership, owner);
        boolean locked = // older SDKs write True
                "true".equalsIgnoreCase(call.headers().first("x-amz-bucket-object-lock-enabled"));
        BucketReply reply =
                backend.metadata()
                        .execute(
                                new BucketCommand.CreateBucket(
                                        backend.commandId(),
                                        name,
                                        new BucketId(backend.ids().get()),
                                        owner,
                                        location,
                                        backend.nowMs().getAsLong(),
                                        locked,
                                        bucketLimit(call),
                                        List.of(),
                                        call.origin()));
        switch (reply) {
            case BucketReply.BucketRejected rejected ->
                    handleRejection(
                            call,
                            name,
                            rejected,
                            new RequestedSettings(location, locked, requested, acl, tags));
            // if the following steps fail, the bucket stays private to its owner
            case BucketReply.BucketDone done -> {
                BucketOwnership.set(call, done.row(), ownership);
                Bytes document = BucketAclDocument.encode(acl);
                if (document != null) {
                    BucketSettingHandler.set(
                            call, done.row(), BucketSetting.ACL, document, Sharing.indexKeys(acl));
                }
                if (tags != null) {
                    BucketSettingHandler.set(call, done.row(), BucketSetting.TAGGING, tags);
                }
            }
        }
        return new Reply.Empty(
                200, Map.of("Location", "/" + name, "x-amz-bucket-arn", PolicyRequest.arn(name)));
    }

    /**
     * Returns the maximum number of buckets that the caller's account may have; 0 for no limit, as
     * for the root key.
     */
    private static long bucketLimit(S3Call call) {
        if (call.caller().root()) {
            return 0;
        }
        long own = call.backend().credentials().quota(call.caller().account()).bucketCountMax();
        return own > 0 ? own : call.backend().bucketsPerUserMax();
    }

    /** Only an account itself can create names that end with its id, a region and "an". */
    private static void checkNamespace(S3Call call, String name, String location) {
        if ("account-regional".equalsIgnoreCase(call.headers().first("x-amz-bucket-namespace"))) {
            String suffix =
                    "-%s-%s-an"
                            .formatted(
                                    AccountId.of(call.caller().account()),
                                    call.backend().regions().regionOf(location));
            if (!name.endsWith(suffix)) {
                throw S3Error.INVALID_BUCKET_NAMESPACE
                        .failure(
                                "A name in your account regional namespace must end with " + suffix)
                        .with("BucketName", name);
            }
        } else if (ACCOUNT_REGIONAL.matcher(name).matches()) {
            throw S3Error.INVALID_BUCKET_NAMESPACE
                    .failure("This name needs x-amz-bucket-namespace: account-regional.")
                    .with("BucketName", name);
        }
    }

    /** Throws, unless the caller already owns an equivalent bucket and re-creation is allowed. */
    private static void handleRejection(
            S3Call call,
            String name,
            BucketReply.BucketRejected rejected,
            RequestedSettings requested) {
        if (rejected.reason() != Rejection.BUCKET_EXISTS) {
            throw S3ErrorMapper.of(rejected.reason(), rejected.detail());
        }
        Metadata metadata = call.backend().metadata();
        BucketRow row = metadata.bucket(name).orElse(null);
        if (row == null
                || !row.owner().equals(call.caller().account())
                // re-creation never changes an existing bucket's settings
                || !aclsMatch(BucketAccessCache.acls(metadata, row), requested)) {
            throw S3Error.BUCKET_ALREADY_EXISTS.failure().with("BucketName", name);
        }
        Regions regions = call.backend().regions();
        boolean isElsewhere =
                !regions.regionOf(row.location()).equals(regions.regionOf(requested.location));
        boolean lacksTags =
                requested.tags != null
                        && metadata.setting(name, BucketSetting.TAGGING)
                                .filter(stored -> stored.document().equals(requested.tags))
                                .isEmpty();
        // scripts for MinIO take a success to mean that the bucket is new
        boolean isLenient =
                regions.own().equals(LENIENT_REGION) && !call.head().isFromMinioClient();
        // the existing bucket may lack object lock, which is irreversible and not enabled
        // implicitly
        if (requested.locked || lacksTags || isElsewhere || !isLenient) {
            throw S3Error.BUCKET_ALREADY_OWNED_BY_YOU.failure().with("BucketName", name);
        }
    }

    private static boolean aclsMatch(BucketAcls acls, RequestedSettings requested) {
        return (requested.ownership == null
                        || acls.ownership() == Ownership.of(requested.ownership))
                && Set.copyOf(acls.acl().grants()).equals(Set.copyOf(requested.acl.grants()));
    }

    private static Ownership ownership(String name) {
        Ownership ownership = Ownership.of(name);
        if (ownership == null) {
            throw Parameters.invalid(OWNERSHIP, name, "Invalid x-amz-object-ownership header");
        }
        return ownership;
    }

    /** Returns the ACL that the headers request, or the owner-only ACL by default. */
    private static Acl requestedAcl(S3Call call, Ownership ownership, String owner) {
        Acl requested = AclHeaders.acl(call.headers(), owner, owner);
        Acl ownerOnly = Acl.ofOwner(owner);
        if (requested != null && !requested.equals(ownerOnly) && !ownership.aclsEnabled()) {
            throw S3Error.INVALID_BUCKET_ACL_WITH_OWNERSHIP.failure();
        }
        return requested == null ? ownerOnly : requested;
    }

    /** Parses the request body. Returns an empty element if there is no body. */
    private static XmlElement configuration(S3Call call) throws IOException {
        boolean hasBody = call.body().lengthBytes() > 0 || call.body().isSelfDelimiting();
        byte[] document = hasBody ? call.document(DOCUMENT_BYTES_MAX) : new byte[0];
        if (!hasBody) {
            call.authorizeDocument(document);
        }
        return document.length == 0
                ? new XmlElement(ROOT, "", List.of())
                : XmlElement.parse(document, ROOT);
    }

    /** Returns the tags as PutBucketTagging would store them, or null if there are none. */
    private static @Nullable Bytes tags(S3Call call, XmlElement configuration) {
        XmlElement listed = configuration.child("Tags");
        Map<String, String> tags =
                listed == null ? Map.of() : Tagging.parse(listed, Tagging.BUCKET_TAGS_MAX);
        if (tags.isEmpty()) {
            return null;
        }
        RequiredPermission tagging =
                new RequiredPermission(Action.TAG_RESOURCE, null, null, false)
                        .withDocument(DocumentValues.ofTags(tags));
        call.authorizer()
                .denialWithoutBucket(call.bucketName(), List.of(tagging))
                .ifPresent(Denial::reject);
        return Bytes.copyOf(Tagging.document(tags).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the location constraint, or an empty string if none is given. */
    private static String location(S3Call call, XmlElement configuration) {
        @Nullable String location = configuration.childText("LocationConstraint");
        String signedFor =
                call.signature() instanceof SigV4.Verified v4 ? v4.scope().region() : null;
        return call.backend()
                .regions()
                .constraint(location == null ? "" : location.strip(), signedFor);
    }
}
