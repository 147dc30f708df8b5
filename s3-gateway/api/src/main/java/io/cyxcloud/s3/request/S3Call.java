package io.cyxcloud.s3.request;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.auth.AuthorizedBucket;
import io.cyxcloud.s3.auth.Denial;
import io.cyxcloud.s3.auth.RequestAuthorizer;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.encryption.core.BucketEncryption;
import io.cyxcloud.s3.operations.core.ApiOperation;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.BucketAcls;
import io.cyxcloud.s3.protocol.core.Addressing.Resource;
import io.cyxcloud.s3.protocol.core.CopySource;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.SnapshotAlias;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.s3.quota.QuotaEnforcer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated or anonymous S3 request. Handlers obtain buckets through this class, which
 * returns a bucket only if the sender has the required permissions on it. Used by one thread at a
 * time.
 *
 * @param api the request members that the operation accepts
 * @param target the bucket that the request addresses; null if it addresses none
 * @param encryption the buckets' default encryption settings
 * @param defaultClasses the buckets' default storage classes
 * @param quotas the storage quota enforcer
 * @param context collects facts for reporting when the request ends
 */
public record S3Call(
        ApiOperation api,
        RequestHead head,
        Resource resource,
        Authentication signature,
        RequestBody body,
        Backend backend,
        RequestAuthorizer authorizer,
        @Nullable AuthorizedBucket target,
        DefaultEncryptionCache encryption,
        DefaultStorageClasses defaultClasses,
        QuotaEnforcer quotas,
        RequestContext context) {
    public static final String EXPECTED_OWNER = "x-amz-expected-bucket-owner";
    private static final String EXPECTED_SOURCE_OWNER = "x-amz-source-expected-bucket-owner";

    public Headers headers() {
        return head.headers();
    }

    /** Returns the request URL without its query. */
    public String url() {
        String host = headers().first("host");
        return (authorizer.peer().secure() ? "https://" : "http://")
                + (host == null ? "" : host)
                + UriCodec.encodePath(head.path());
    }

    public Query query() {
        return head.query();
    }

    /**
     * Returns the credential that signed the request.
     *
     * @throws S3Exception AccessDenied if the request is anonymous
     */
    public Credential caller() {
        return switch (signature) {
            case Authentication.Signed signed -> signed.credential();
            case Authentication.Anonymous _ ->
                    throw S3Error.ACCESS_DENIED
                            .failure()
                            .because("The operation needs a signed request.");
        };
    }

    /** Executes a command on the request's bucket, with this request as its origin. Thread-safe. */
    public ObjectReply execute(ObjectCommand.ForKey command) {
        return backend.metadata().execute(prepare(command));
    }

    /** Does all of {@link #execute} that precedes the append. It may block. Thread-safe. */
    public ObjectCommand.ForKey prepare(ObjectCommand.ForKey command) {
        ObjectCommand.ForKey attributed = command.withOrigin(origin());
        ReadThrough.beforeWrite(this, attributed);
        return attributed;
    }

    /** Returns the origin for the commands that this request sends. */
    public RequestOrigin origin() {
        String principal = isAnonymous() ? RequestOrigin.ANONYMOUS : caller().arn();
        return new RequestOrigin(
                bucketName(), principal, authorizer.peer().address(), context.requestId());
    }

    public boolean isAnonymous() {
        return signature instanceof Authentication.Anonymous;
    }

    public String bucketName() {
        String bucket = resource.bucket();
        if (bucket == null) {
            throw S3Error.METHOD_NOT_ALLOWED.failure();
        }
        return bucket;
    }

    public String key() {
        String key = resource.key();
        if (key == null) {
            throw S3Error.METHOD_NOT_ALLOWED.failure();
        }
        return key;
    }

    /**
     * Returns the bucket id, possibly from the cache. Object calls detect a deleted bucket
     * themselves.
     */
    public BucketId bucket() {
        return requireTarget().id();
    }

    /** Returns a copy's source bucket, for a sender who may read the source object. */
    public AuthorizedBucket sourceBucket(CopySource source) {
        RequiredPermission read = onSource(source, Action.GET_OBJECT, Action.GET_OBJECT_VERSION);
        return authorized(
                source.bucket(), EXPECTED_SOURCE_OWNER, List.of(read.deferredUntilLookup()));
    }

    private static RequiredPermission onSource(
            CopySource source, Action onCurrent, Action onVersion) {
        VersionName version = source.version();
        return version == null
                ? RequiredPermission.onObject(onCurrent, source.key(), null)
                : RequiredPermission.onObject(onVersion, source.key(), version.text());
    }

    /**
     * Authorizes the request against the ACL and tags of the object that was looked up.
     *
     * @throws S3Exception AccessDenied
     */
    public void authorizeFound(ObjectVersion found) {
        requireTarget().authorizeFound(found.attributes().acl(), found.attributes().tags());
    }

    /**
     * Authorizes an as-of read against the object's past ACL, and its past and latest tags.
     *
     * @throws S3Exception AccessDenied
     */
    public void authorizeFoundAsOf(VersionParameter.Found found) {
        requireTarget()
                .authorizeFoundAsOf(
                        found.row().version().attributes().acl(),
                        tagSets(found).toList(),
                        found.row().name().text());
    }

    private static Stream<Map<String, String>> tagSets(VersionParameter.Found found) {
        return Stream.concat(
                Stream.of(found.row().version().attributes().tags()), found.latestTags().stream());
    }

    /** Returns whether the sender may also perform {@code action} on the object that was found. */
    public boolean allows(Action action, VersionParameter.Found found) {
        BucketRow row = requireTarget().row();
        RequiredPermission permission =
                RequiredPermission.onObject(action, key(), query().first("versionId"));
        return authorizer.allows(row, tagSets(found).map(permission::withTags).toList());
    }

    /** Like {@link #authorizeFound(ObjectVersion)}, for an upload. */
    public void authorizeFound(ObjectTemplate upload) {
        requireTarget().authorizeFound(upload.attributes().acl(), Map.of());
    }

    /**
     * Authorizes permissions that became known with the lookup of an object or an upload.
     *
     * @throws S3Exception AccessDenied
     */
    public void authorizeFound(
            List<RequiredPermission> required, @Nullable Acl acl, Map<String, String> tags) {
        List<RequiredPermission> deferred =
                required.stream().map(RequiredPermission::deferredUntilLookup).toList();
        authorized(bucketName(), EXPECTED_OWNER, deferred).authorizeFound(acl, tags);
    }

    /** Returns the bucket's encryption configuration. */
    public BucketEncryption bucketEncryption() {
        return encryption.of(requireTarget().row());
    }

    /**
     * Returns the name of a new object's storage class: the requested one, or the bucket's default.
     *
     * @throws S3Exception InvalidStorageClass
     */
    public String storageClass() {
        String name = headers().first(StorageClasses.HEADER);
        return name == null
                ? defaultClasses.of(requireTarget().row())
                : backend.classes().checked(name);
    }

    /** Returns the class that stores a name's data, bound to the bucket's region. */
    public StorageClass placement(String storageClass) {
        BucketRow row = requireTarget().row();
        return backend.regions().bind(backend.classes().storedAs(storageClass), row.location());
    }

    /**
     * Counts a write against the quotas of the bucket and its owner.
     *
     * @param objectCount the number of new versions
     * @throws S3Exception QuotaExceeded
     */
    public void reserveQuota(int objectCount, long sizeBytes) {
        quotas.reserve(requireTarget().row(), new StoredSize(objectCount, sizeBytes));
    }

    /** Returns the header with the bucket's region, which needs no permission, as in S3. */
    public Map<String, String> regionHeader() {
        return backend.metadata()
                .resolve(SnapshotAlias.parse(bucketName()).bucket())
                .map(row ->
                        Map.of("x-amz-bucket-region", backend.regions().regionOf(row.location())))
                .orElse(Map.of());
    }

    /** Returns the bucket's ACL settings. */
    public BucketAcls acls() {
        return authorizer.acls(requireTarget().row());
    }

    /**
     * Returns a function that resolves an object's stored owner id, where null means the bucket
     * owner.
     */
    public Function<@Nullable String, Owner> owners() {
        BucketAcls acls = acls();
        return storedOwner ->
                backend.credentials()
                        .owner(
                                storedOwner == null || !acls.ownership().aclsEnabled()
                                        ? acls.owner()
                                        : storedOwner);
    }

    /** Requires permission to read the source's tags and to set them on the copy. */
    public void authorizeTagCopy(CopySource source, Map<String, String> tags) {
        RequiredPermission read =
                onSource(source, Action.GET_OBJECT_TAGGING, Action.GET_OBJECT_VERSION_TAGGING);
        var _ =
                authorized(source.bucket(), EXPECTED_SOURCE_OWNER, List.of(read.withTags(tags)))
                        .row();
        require(List.of(RequiredPermission.onObject(Action.PUT_OBJECT_TAGGING, key(), null)));
    }

    /** Requires permission to read the source's annotations and to set them on the copy. */
    public void authorizeAnnotationCopy(CopySource source, Map<String, String> sourceTags) {
        RequiredPermission read =
                onSource(
                        source, Action.GET_OBJECT_ANNOTATION, Action.GET_OBJECT_VERSION_ANNOTATION);
        var _ =
                authorized(
                                source.bucket(),
                                EXPECTED_SOURCE_OWNER,
                                List.of(read.withTags(sourceTags)))
                        .row();
        require(List.of(RequiredPermission.onObject(Action.PUT_OBJECT_ANNOTATION, key(), null)));
    }

    /**
     * Requires further permissions on the request's bucket. Thread-safe.
     *
     * @throws S3Exception AccessDenied, NoSuchBucket
     */
    public void require(List<RequiredPermission> additional) {
        var _ = authorized(bucketName(), EXPECTED_OWNER, additional).row();
    }

    /**
     * Requires that the sender may have the cluster use permissions on the request's bucket.
     *
     * @throws S3Exception AccessDenied
     * @see RequestAuthorizer#mayDelegate
     */
    public void requireDelegable(List<RequiredPermission> used) {
        for (RequiredPermission one : used) {
            if (!authorizer.mayDelegate(requireTarget().row(), List.of(one))) {
                throw S3Error.ACCESS_DENIED
                        .failure(
                                "Access Denied. This configuration covers keys on which a policy denies you %s."
                                        .formatted(one.action().policyName()))
                        .because(
                                authorizer
                                        .denial(requireTarget().row(), List.of(one))
                                        .map(Denial::cause)
                                        .orElse("A policy denies the configured action."));
            }
        }
    }

    /**
     * Replaces NoSuchKey or NoSuchVersion with AccessDenied if the sender may not list the bucket.
     */
    public S3Exception maskNotFound(S3Exception missing, String bucket, String key) {
        boolean otherError =
                missing.error() != S3Error.NO_SUCH_KEY
                        && missing.error() != S3Error.NO_SUCH_VERSION;
        BucketRow row =
                otherError
                        ? null
                        : backend.metadata()
                                .resolve(SnapshotAlias.parse(bucket).bucket())
                                .orElse(null);
        return Optional.ofNullable(row)
                .flatMap(found ->
                        authorizer.denial(found, List.of(RequiredPermission.forListing(key))))
                .map(denial ->
                        S3Error.ACCESS_DENIED
                                .failure()
                                .because(
                                        "The object does not exist, and the caller may not list the bucket. "
                                                + denial.cause()))
                .orElse(missing);
    }

    /** Returns the bucket's current row, bypassing the cache. */
    public BucketRow bucketRow() {
        return requireTarget().currentRow();
    }

    private AuthorizedBucket requireTarget() {
        if (target == null) {
            throw S3Error.METHOD_NOT_ALLOWED.failure();
        }
        return target;
    }

    private AuthorizedBucket authorized(
            String name, String ownerHeader, List<RequiredPermission> required) {
        return new AuthorizedBucket(
                backend.metadata(), authorizer, name, headers().first(ownerHeader), required);
    }

    /** Returns the body as an upload. The caller must verify it with {@link Upload#finish}. */
    public Upload upload() {
        return Upload.of(body, headers(), signature);
    }

    /** Reads and verifies a small body. */
    public byte[] document(int bytesMax) throws IOException {
        return read(upload(), bytesMax);
    }

    /**
     * Like {@link #document}, for a request whose checksum header describes the object rather than
     * the body.
     */
    public byte[] documentIgnoringChecksum(int bytesMax) throws IOException {
        return read(Upload.withoutChecksum(body, headers(), signature), bytesMax);
    }

    /** Reads a small body, and checks its digests and its XML elements. */
    public byte[] read(Upload upload, int bytesMax) throws IOException {
        byte[] document = upload.readAll(bytesMax);
        upload.finish();
        api.checkDocument(document);
        authorizeDocument(document);
        return document;
    }

    /**
     * Evaluates the policy conditions on the request's document. Reading a document does this, so a
     * handler calls it only for an optional document that is absent.
     *
     * @throws S3Exception AccessDenied
     */
    public void authorizeDocument(byte[] document) {
        if (target != null && api.root() != null) {
            target.authorizeDocument(api.root(), document);
        }
    }
}
