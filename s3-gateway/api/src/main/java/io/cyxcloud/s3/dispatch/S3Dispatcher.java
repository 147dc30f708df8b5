package io.cyxcloud.s3.dispatch;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.s3.acl.BucketOwnership;
import io.cyxcloud.s3.acl.GetAcl;
import io.cyxcloud.s3.acl.PutAcl;
import io.cyxcloud.s3.annotation.DeleteObjectAnnotation;
import io.cyxcloud.s3.annotation.GetObjectAnnotation;
import io.cyxcloud.s3.annotation.ListObjectAnnotations;
import io.cyxcloud.s3.annotation.PutObjectAnnotation;
import io.cyxcloud.s3.auth.AuthorizedBucket;
import io.cyxcloud.s3.auth.BucketAccessCache;
import io.cyxcloud.s3.auth.Denial;
import io.cyxcloud.s3.auth.RequestAuthorizer;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.auth.core.AccessKeyLimiter;
import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.Authenticator;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.bucket.CreateBucket;
import io.cyxcloud.s3.bucket.DefaultStorageClassHandler;
import io.cyxcloud.s3.bucket.DeleteBucket;
import io.cyxcloud.s3.bucket.GetBucketLocation;
import io.cyxcloud.s3.bucket.GetBucketSetting;
import io.cyxcloud.s3.bucket.HeadBucket;
import io.cyxcloud.s3.bucket.ListBuckets;
import io.cyxcloud.s3.bucket.PutBucketSetting;
import io.cyxcloud.s3.cors.CorsHandler;
import io.cyxcloud.s3.cors.core.CorsRules;
import io.cyxcloud.s3.encryption.core.BucketProtection;
import io.cyxcloud.s3.inventory.InventoryConfigurations;
import io.cyxcloud.s3.lifecycle.LifecycleConfiguration;
import io.cyxcloud.s3.listing.ListObjectVersions;
import io.cyxcloud.s3.listing.ListObjects;
import io.cyxcloud.s3.listing.ListObjectsV2;
import io.cyxcloud.s3.lock.ObjectLegalHold;
import io.cyxcloud.s3.lock.ObjectLockConfiguration;
import io.cyxcloud.s3.lock.ObjectRetention;
import io.cyxcloud.s3.logging.BucketLogging;
import io.cyxcloud.s3.multipart.AbortMultipartUpload;
import io.cyxcloud.s3.multipart.CompleteMultipartUpload;
import io.cyxcloud.s3.multipart.CreateMultipartUpload;
import io.cyxcloud.s3.multipart.GetPart;
import io.cyxcloud.s3.multipart.ListMultipartUploads;
import io.cyxcloud.s3.multipart.ListParts;
import io.cyxcloud.s3.multipart.UploadPartCopy;
import io.cyxcloud.s3.multipart.UploadPartHandler;
import io.cyxcloud.s3.notification.ListenNotification;
import io.cyxcloud.s3.notification.Listeners;
import io.cyxcloud.s3.notification.NotificationConfiguration;
import io.cyxcloud.s3.object.CopyObject;
import io.cyxcloud.s3.object.DeleteObject;
import io.cyxcloud.s3.object.DeleteObjects;
import io.cyxcloud.s3.object.GetObject;
import io.cyxcloud.s3.object.GetObjectAttributes;
import io.cyxcloud.s3.object.HeadObject;
import io.cyxcloud.s3.object.PutObject;
import io.cyxcloud.s3.object.RestoreObject;
import io.cyxcloud.s3.object.UpdateObjectEncryption;
import io.cyxcloud.s3.operations.core.ApiRequest;
import io.cyxcloud.s3.operations.core.ControlApi;
import io.cyxcloud.s3.operations.core.S3Api;
import io.cyxcloud.s3.policy.BucketPolicyDocument;
import io.cyxcloud.s3.policy.core.AccountMembers;
import io.cyxcloud.s3.post.PostObject;
import io.cyxcloud.s3.post.core.PostSignature;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.Addressing.Resource;
import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.SnapshotAlias;
import io.cyxcloud.s3.quota.QuotaEnforcer;
import io.cyxcloud.s3.replication.ReplicationConfiguration;
import io.cyxcloud.s3.request.AccountService;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.BucketSettingHandler;
import io.cyxcloud.s3.request.DefaultEncryptionCache;
import io.cyxcloud.s3.request.DefaultStorageClasses;
import io.cyxcloud.s3.request.MinioApi;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.RequestContext;
import io.cyxcloud.s3.request.RequiredPermissions;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import io.cyxcloud.s3.request.StaleOk;
import io.cyxcloud.s3.snowball.SnowballUpload;
import io.cyxcloud.s3.tagging.ObjectTags;
import io.cyxcloud.s3.tagging.ResourceTags;
import io.cyxcloud.s3.tagging.core.Tagging;
import io.cyxcloud.s3.versioning.BucketVersioningHandler;
import io.cyxcloud.s3.website.WebsiteHandler;
import io.cyxcloud.s3.website.core.WebsiteParser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates a request, resolves and authorizes its operation, and runs the handler.
 * Thread-safe.
 */
public final class S3Dispatcher {
    /** The operations that no policy can allow to anonymous senders, as in S3. */
    private static final Set<Operation> AUTHENTICATED_ONLY =
            EnumSet.of(
                    Operation.LIST_BUCKETS,
                    Operation.LISTEN_NOTIFICATION,
                    Operation.CREATE_BUCKET,
                    Operation.CREATE_MULTIPART_UPLOAD,
                    Operation.COPY_OBJECT,
                    Operation.UPDATE_OBJECT_ENCRYPTION,
                    Operation.UPLOAD_PART_COPY);

    /**
     * The operations that have no existing bucket, and POST Object, which is authorized after its
     * form is read.
     */
    private static final Set<Operation> WITHOUT_BUCKET_CHECK =
            EnumSet.of(
                    Operation.LIST_BUCKETS,
                    Operation.LISTEN_NOTIFICATION,
                    Operation.CREATE_BUCKET,
                    Operation.POST_OBJECT);

    /** Clients find a bucket's region with these, often unsigned, so a denial reports it too. */
    private static final Set<Operation> REPORTS_REGION =
            EnumSet.of(Operation.HEAD_BUCKET, Operation.LIST_OBJECTS, Operation.LIST_OBJECTS_V2);

    /** The operations that change a bucket's access rules. */
    private static final Set<Operation> CHANGES_ACCESS =
            EnumSet.of(
                    Operation.BUCKET_POLICY,
                    Operation.PUBLIC_ACCESS_BLOCK,
                    Operation.OWNERSHIP_CONTROLS,
                    Operation.PUT_BUCKET_ACL,
                    Operation.CREATE_BUCKET);

    private final Authenticator signatures;
    private final Addressing addressing;
    private final Backend backend;
    private final @Nullable AccountService accounts;
    private final CorsHandler cors;
    private final BucketAccessCache policies;
    private final DefaultEncryptionCache encryption;
    private final DefaultStorageClasses defaultClasses;
    private final QuotaEnforcer quotas;
    private final WebsiteHandler websites;
    private final Listeners listeners = new Listeners();
    private final AccessKeyLimiter limits;
    private final WriteLimiter writes;
    private final Map<Operation, OperationHandler> handlers = new EnumMap<>(Operation.class);

    /**
     * Creates a dispatcher that also serves an account API on the same endpoint.
     *
     * @param accounts the account API, or null
     * @param signatureV2 whether Signature Version 2 is accepted
     */
    public S3Dispatcher(
            Addressing addressing,
            Backend backend,
            @Nullable AccountService accounts,
            AccessKeyLimiter limits,
            WriteLimiter writes,
            boolean signatureV2) {
        this.accounts = accounts;
        this.limits = limits;
        this.writes = writes;
        this.signatures = new Authenticator(backend.regions(), signatureV2);
        this.addressing = addressing;
        this.backend = backend;
        this.cors = new CorsHandler(backend);
        this.policies = new BucketAccessCache(backend.metadata());
        this.encryption = new DefaultEncryptionCache(backend.metadata());
        this.defaultClasses = new DefaultStorageClasses(backend.metadata());
        this.quotas = new QuotaEnforcer(backend.metadata(), backend.credentials());
        this.websites = new WebsiteHandler(backend, this::dispatch);
        for (Operation operation : Operation.values()) {
            handlers.put(operation, handler(operation));
        }
        handlers.put(
                Operation.POST_OBJECT,
                new PostObject(new PostSignature(backend.regions(), signatureV2), this::dispatch));
    }

    /**
     * Handles a request and returns its response. Blocks until done.
     *
     * @param peer the client connection
     * @param context receives facts about the request, even if it is rejected
     * @throws io.cyxcloud.s3.protocol.core.S3Exception if the request is rejected; {@link
     *     S3ErrorMapper#toS3Exception} maps other exceptions to S3 errors
     */
    public Reply dispatch(RequestHead head, RequestBody body, Peer peer, RequestContext context)
            throws IOException {
        context.set(head);
        if (ControlApi.isAddressed(head)) {
            return serveControl(head, body, peer, context);
        }
        String host = head.headers().first("host");
        String site = addressing.website(host);
        if (site != null) {
            return serveWebsite(head, site, body, peer, context);
        }
        Resource resource = addressing.resolve(host, head.path());
        if (accounts != null && MinioApi.isAddressed(head, resource.bucket())) {
            return accounts.minio().handle(head, body, peer, context, limits);
        }
        context.set(resource);
        if (accounts != null && resource.bucket() == null && head.method().equals("POST")) {
            return accounts.handle(head, body, peer, context);
        }
        if (head.method().equals("OPTIONS")) {
            return cors.preflight(head, resource);
        }
        Map<String, String> corsHeaders = cors.headers(head, resource);
        context.setCorsHeaders(corsHeaders);
        try {
            Authenticator.Result signed =
                    signatures.authenticate(
                            head, resource, backend.credentials(), backend.nowMs().getAsLong());
            return dispatch(signed.head(), resource, signed.authentication(), body, peer, context)
                    .with(corsHeaders);
        } catch (IOException | RuntimeException e) {
            S3Exception rejected = corsHeaders.isEmpty() ? null : S3ErrorMapper.toS3Exception(e);
            if (rejected == null) {
                throw e;
            }
            // error responses need CORS headers too
            throw rejected.withHeaders(corsHeaders);
        }
    }

    private Reply serveControl(
            RequestHead head, RequestBody body, Peer peer, RequestContext context)
            throws IOException {
        try {
            Resource resource = ControlApi.resource(head);
            context.set(resource);
            Authentication signature =
                    signatures.requireV4(head, backend.credentials(), backend.nowMs().getAsLong());
            return serve(ControlApi.resolve(head), resource, signature, body, peer, context);
        } catch (S3Exception e) {
            context.setDenial(e.denial());
            return new Reply.Document(
                    e.error().status(),
                    e.headers(),
                    ControlApi.errorDocument(e, context.requestId()));
        }
    }

    private Reply serveWebsite(
            RequestHead head, String bucket, RequestBody body, Peer peer, RequestContext context)
            throws IOException {
        String path = head.path().replaceFirst("^/", "");
        Resource resource = new Resource(bucket, path.isEmpty() ? null : path);
        context.set(resource);
        if (head.method().equals("OPTIONS")) {
            return cors.preflight(head, resource);
        }
        Reply page = websites.serve(head, bucket, path, body, peer, context);
        context.set(resource); // report the requested path, not the index or error document
        return page.with(cors.headers(head, resource));
    }

    private Reply dispatch(
            RequestHead sent,
            Resource resource,
            Authentication signature,
            RequestBody body,
            Peer peer,
            RequestContext context)
            throws IOException {
        return serve(S3Api.resolve(sent, resource), resource, signature, body, peer, context);
    }

    private Reply serve(
            ApiRequest request,
            Resource resource,
            Authentication signature,
            RequestBody body,
            Peer peer,
            RequestContext context)
            throws IOException {
        RequestHead head = request.head();
        Operation operation = request.operation();
        context.set(head);
        context.set(operation);
        context.set(resource);
        context.set(signature);
        context.begin(limits);
        OperationHandler handler = handlers.get(operation);
        if (handler == null) {
            throw new IllegalStateException(operation + " has no handler");
        }
        boolean staleOk = StaleOk.of(head, operation);
        RequestAuthorizer access =
                new RequestAuthorizer(
                        policies,
                        signature,
                        head,
                        peer,
                        backend.regions(),
                        backend.nowMs().getAsLong(),
                        staleOk,
                        context::countPolicyEvaluation);
        Backend view = staleOk ? backend.staleOk() : backend.pinned();
        List<RequiredPermission> required =
                RequiredPermissions.of(request, resource.key(), backend);
        String bucket = resource.bucket();
        AuthorizedBucket target =
                bucket == null
                        ? null
                        : new AuthorizedBucket(
                                view.metadata(),
                                access,
                                bucket,
                                expectedOwner(head, signature),
                                required);
        S3Call call =
                new S3Call(
                        request.api(),
                        head,
                        resource,
                        signature,
                        body,
                        view,
                        access,
                        target,
                        encryption,
                        defaultClasses,
                        quotas,
                        context);
        if (bucket != null
                && target != null
                && target.isSnapshot()) { // for the bucket's access log and usage
            context.set(new Resource(SnapshotAlias.parse(bucket).bucket(), resource.key()));
        }
        var _ = access.isInternal();
        authorize(call, operation, required);
        request.api().checkHeaders(head.headers(), bodyBytesMin(request, body));
        var _ = ReadThrough.isMigration(call);
        if (!WITHOUT_BUCKET_CHECK.contains(operation)) {
            writes.admit(call, operation);
            BucketModes.admit(call, operation);
        }
        Reply reply = invoke(call, operation, handler);
        invalidateCaches(call, operation);
        return reply;
    }

    /**
     * Returns the owner that the request's bucket must have, or null. A migration must never reach
     * a bucket that another account has created under the name of its destination.
     */
    private static @Nullable String expectedOwner(RequestHead head, Authentication signature) {
        String stated = head.headers().first(S3Call.EXPECTED_OWNER);
        return stated == null
                        && head.headers().has(ReadThrough.HEADER)
                        && signature instanceof Authentication.Signed signed
                ? signed.credential().account()
                : stated;
    }

    /** Chunked and HTTP/2 bodies have no Content-Length, so only a read can detect them. */
    private static long bodyBytesMin(ApiRequest request, RequestBody body) throws IOException {
        return request.api().rejectsBody() && body.isSelfDelimiting()
                ? body.read(ByteBuffer.allocate(1))
                : body.lengthBytes();
    }

    /**
     * Authorizes the request before its handler runs. The handler's bucket lookups reuse the
     * result.
     */
    private static void authorize(
            S3Call call, Operation operation, List<RequiredPermission> required) {
        if (AUTHENTICATED_ONLY.contains(operation)) {
            var _ = call.caller();
        }
        if (!WITHOUT_BUCKET_CHECK.contains(operation)) {
            try {
                var _ = call.bucket();
            } catch (S3Exception e) {
                throw REPORTS_REGION.contains(operation) && e.error() == S3Error.ACCESS_DENIED
                        ? e.withHeaders(call.regionHeader())
                        : e;
            }
            return;
        }
        String bucket = call.resource().bucket();
        call.authorizer()
                .denialWithoutBucket(bucket == null ? "*" : bucket, required)
                .ifPresent(Denial::reject);
    }

    private static Reply invoke(S3Call call, Operation operation, OperationHandler handler)
            throws IOException {
        boolean copies =
                operation == Operation.COPY_OBJECT || operation == Operation.UPLOAD_PART_COPY;
        try {
            return handler.handle(call);
        } catch (S3Exception e) {
            String key = call.resource().key();
            throw copies || key == null ? e : call.maskNotFound(e, call.bucketName(), key);
        }
    }

    private void invalidateCaches(S3Call call, Operation operation) {
        if (operation == Operation.BUCKET_CORS) {
            cors.invalidate(call.bucketName());
        }
        if (operation == Operation.BUCKET_DEFAULT_STORAGE_CLASS) {
            defaultClasses.invalidate(call.bucketName());
        }
        if (operation == Operation.BUCKET_WEBSITE) {
            websites.invalidate(call.bucketName());
        }
        if (operation == Operation.BUCKET_ENCRYPTION) {
            encryption.invalidate(call.bucketName());
        }
        if (CHANGES_ACCESS.contains(operation)) {
            policies.invalidate(call.bucketName());
        }
    }

    public Listeners listeners() {
        return listeners;
    }

    private AccountMembers members() {
        return accounts == null ? AccountMembers.NONE : accounts.members();
    }

    private static Function<S3Call, String> missing(S3Error error) {
        return call -> {
            throw error.failure().with("BucketName", call.bucketName());
        };
    }

    /**
     * Creates an operation's handler. The constructor replaces POST Object's, which needs this
     * dispatcher.
     */
    private OperationHandler handler(Operation operation) {
        return switch (operation) {
            case LIST_BUCKETS -> new ListBuckets();
            case CREATE_BUCKET -> new CreateBucket();
            case HEAD_BUCKET -> new HeadBucket();
            case DELETE_BUCKET -> new DeleteBucket();
            case GET_BUCKET_LOCATION -> new GetBucketLocation();
            case GET_BUCKET_ACL, GET_OBJECT_ACL -> new GetAcl();
            case PUT_BUCKET_ACL, PUT_OBJECT_ACL -> new PutAcl();
            case GET_OBJECT_ATTRIBUTES -> new GetObjectAttributes();
            case BUCKET_VERSIONING -> new BucketVersioningHandler();
            case BUCKET_TAGGING ->
                    new BucketSettingHandler(
                            BucketSetting.TAGGING,
                            Tagging::bucketDocument,
                            missing(S3Error.NO_SUCH_TAG_SET),
                            204);
            case RESOURCE_TAGS -> new ResourceTags();
            case BUCKET_CORS ->
                    new BucketSettingHandler(
                            BucketSetting.CORS,
                            document -> CorsRules.parse(document).document(),
                            missing(S3Error.NO_SUCH_CORS_CONFIGURATION),
                            200);
            case BUCKET_DEFAULT_STORAGE_CLASS -> new DefaultStorageClassHandler();
            case BUCKET_LIFECYCLE -> new LifecycleConfiguration();
            case BUCKET_ENCRYPTION ->
                    new BucketSettingHandler(
                            BucketSetting.ENCRYPTION,
                            BucketProtection::encryption,
                            _ -> BucketProtection.defaultEncryption(),
                            200);
            case PUBLIC_ACCESS_BLOCK ->
                    new BucketSettingHandler(
                            BucketSetting.PUBLIC_ACCESS_BLOCK,
                            BucketProtection::publicAccessBlock,
                            missing(S3Error.NO_SUCH_PUBLIC_ACCESS_BLOCK),
                            200);
            case OWNERSHIP_CONTROLS -> new BucketOwnership();
            case BUCKET_POLICY -> new BucketPolicyDocument(this::members);
            case GET_BUCKET_POLICY_STATUS -> BucketPolicyDocument::status;
            case OBJECT_LOCK_CONFIGURATION -> new ObjectLockConfiguration();
            case BUCKET_NOTIFICATION -> new NotificationConfiguration();
            case LISTEN_BUCKET_NOTIFICATION, LISTEN_NOTIFICATION ->
                    new ListenNotification(listeners, backend.metadata());
            case BUCKET_LOGGING -> new BucketLogging();
            case BUCKET_WEBSITE ->
                    new BucketSettingHandler(
                            BucketSetting.WEBSITE,
                            WebsiteParser::check,
                            missing(S3Error.NO_SUCH_WEBSITE_CONFIGURATION),
                            200);
            case BUCKET_REPLICATION -> new ReplicationConfiguration();
            case BUCKET_INVENTORY -> new InventoryConfigurations();
            case GET_BUCKET_SETTING -> new GetBucketSetting();
            case PUT_BUCKET_SETTING -> new PutBucketSetting();
            case LIST_OBJECTS -> new ListObjects();
            case LIST_OBJECTS_V2 -> new ListObjectsV2();
            case LIST_OBJECT_VERSIONS -> new ListObjectVersions();
            case LIST_MULTIPART_UPLOADS -> new ListMultipartUploads();
            case DELETE_OBJECTS -> new DeleteObjects();
            case PUT_OBJECT, POST_OBJECT -> SnowballUpload.orElse(new PutObject());
            case COPY_OBJECT -> new CopyObject();
            case GET_OBJECT -> new GetObject();
            case HEAD_OBJECT -> new HeadObject();
            case RESTORE_OBJECT -> new RestoreObject();
            case DELETE_OBJECT -> new DeleteObject();
            case OBJECT_TAGGING -> new ObjectTags();
            case PUT_OBJECT_ANNOTATION -> new PutObjectAnnotation();
            case GET_OBJECT_ANNOTATION -> new GetObjectAnnotation();
            case DELETE_OBJECT_ANNOTATION -> new DeleteObjectAnnotation();
            case LIST_OBJECT_ANNOTATIONS -> new ListObjectAnnotations();
            case UPDATE_OBJECT_ENCRYPTION -> new UpdateObjectEncryption();
            case OBJECT_RETENTION -> new ObjectRetention();
            case OBJECT_LEGAL_HOLD -> new ObjectLegalHold();
            case CREATE_MULTIPART_UPLOAD -> new CreateMultipartUpload();
            case UPLOAD_PART -> new UploadPartHandler();
            case UPLOAD_PART_COPY -> new UploadPartCopy();
            case COMPLETE_MULTIPART_UPLOAD -> new CompleteMultipartUpload();
            case ABORT_MULTIPART_UPLOAD -> new AbortMultipartUpload();
            case LIST_PARTS -> new ListParts();
            case GET_PART -> new GetPart();
        };
    }
}
