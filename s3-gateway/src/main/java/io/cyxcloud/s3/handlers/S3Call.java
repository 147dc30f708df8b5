package io.cyxcloud.s3.handlers;

import io.cyxcloud.events.object.AccessList;
import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.query.StoredSize;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.core.Addressing.Resource;
import io.cyxcloud.s3.core.AskedEncryption;
import io.cyxcloud.s3.core.Authentication;
import io.cyxcloud.s3.core.CopySource;
import io.cyxcloud.s3.core.Credential;
import io.cyxcloud.s3.core.Headers;
import io.cyxcloud.s3.core.ObjectNames;
import io.cyxcloud.s3.core.Owner;
import io.cyxcloud.s3.core.Query;
import io.cyxcloud.s3.core.RequestHead;
import io.cyxcloud.s3.core.S3Error;
import io.cyxcloud.s3.core.S3Exception;
import io.cyxcloud.s3.core.SigV4;
import io.cyxcloud.s3.core.UriCodec;
import io.cyxcloud.s3.core.api.ApiOperation;
import io.cyxcloud.s3.core.policy.Action;
import io.cyxcloud.s3.core.policy.BucketAcls;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated or anonymous S3 request. Handlers obtain buckets through this class, which returns a bucket only if the sender has the required permissions on it. Used by one thread at a time.
 * @param api the request members that the operation accepts
 * @param needs the permissions that the request requires on its target bucket
 * @param encryption the buckets' default encryption settings
 * @param quotas the storage quota enforcer
 * @param notes collects facts for reporting when the request ends
 */
record S3Call(
        ApiOperation api,
        RequestHead head,
        Resource resource,
        Authentication signature,
        RequestBody body,
        Backend backend,
        Access access,
        List<Need> needs,
        BucketEncryption encryption,
        Quotas quotas,
        RequestNotes notes) {
    private static final String EXPECTED_OWNER = "x-amz-expected-bucket-owner";
    private static final String EXPECTED_SOURCE_OWNER = "x-amz-source-expected-bucket-owner";

    Headers headers() {
        return head.headers();
    }

    /**
 * Returns the request URL without its query.
 */
    String url() {
        String host = headers().first("host");
        return (access.peer().secure() ? "https://" : "http://")
                + (host == null ? "" : host)
                + UriCodec.encodePath(head.path());
    }

    Query query() {
        return head.query();
    }

    /**
 * Returns the credential that signed the request.
 * @throws io.cyxcloud.s3.core.S3Exception AccessDenied if the request is anonymous
 */
    Credential caller() {
        return switch (signature) {
            case SigV4.Verified verified -> verified.credential();
            case Authentication.SignedForm form -> form.credential();
            case Authentication.Anonymous _ -> throw S3Error.ACCESS_DENIED.failure();
        };
    }

    boolean isAnonymous() {
        return signature instanceof Authentication.Anonymous;
    }

    String bucketName() {
        String bucket = resource.bucket();
        if (bucket == null) {
            throw S3Error.METHOD_NOT_ALLOWED.failure();
        }
        return bucket;
    }

    String key() {
        String key = resource.key();
        if (key == null) {
            throw S3Error.METHOD_NOT_ALLOWED.failure();
        }
        return key;
    }

    /**
 * Returns the bucket id, possibly from the cache. Object calls detect a deleted bucket themselves.
 */
    BucketId bucket() {
        return resolved(bucketName(), EXPECTED_OWNER, needs).bucket();
    }

    /**
 * Returns the id of a copy's source bucket, if the sender may read the source object.
 */
    BucketId sourceBucket(CopySource source) {
        return resolved(source.bucket(), EXPECTED_SOURCE_OWNER, List.of(readOf(source))).bucket();
    }

    private static Need readOf(CopySource source) {
        VersionName version = source.version();
        return Need.onObject(
                        version == null ? Action.GET_OBJECT : Action.GET_OBJECT_VERSION,
                        source.key(),
                        version == null ? null : version.text())
                .judgedOnceFound();
    }

    /**
 * Authorizes reading a copy source against its ACL and tags.
 */
    void requireSourceFound(CopySource source, ObjectVersion found) {
        List<Need> read = List.of(readOf(source));
        BucketRow row = resolved(source.bucket(), EXPECTED_SOURCE_OWNER, read);
        if (!access.allowsOnceFound(row, read, found.acl(), found.tags(), false)) {
            throw S3Error.ACCESS_DENIED.failure();
        }
    }

    /**
 * Authorizes the request against the ACL and tags of the object that was looked up.
 * @throws io.cyxcloud.s3.core.S3Exception AccessDenied
 */
    void requireFound(ObjectVersion found) {
        requireFound(found.acl(), found.tags());
    }

    /**
     * Authorizes an as-of read with the object's past and latest tags, each with and without its
     * version id, so that a time cannot bypass a Deny on tags or on {@code s3:VersionId}.
     *
     * @throws io.cyxcloud.s3.core.S3Exception AccessDenied
     */
    void requireFoundAsOf(VersionParameter.Found found) {
        BucketRow row = resolved(bucketName(), EXPECTED_OWNER, needs);
        String versionId = found.row().name().text();
        List<Need> both =
                needs.stream()
                        .flatMap(need -> Stream.of(need, need.withVersion(versionId)))
                        .toList();
        AccessList acl = found.row().version().acl();
        if (!tagSets(found).allMatch(tags -> access.allowsOnceFound(row, both, acl, tags, true))) {
            throw S3Error.ACCESS_DENIED.failure();
        }
    }

    private static Stream<Map<String, String>> tagSets(VersionParameter.Found found) {
        return Stream.concat(Stream.of(found.row().version().tags()), found.latestTags().stream());
    }

    /**
 * Returns whether the sender may also perform {@code action} on the object that was found.
 */
    boolean allows(Action action, VersionParameter.Found found) {
        BucketRow row = resolved(bucketName(), EXPECTED_OWNER, needs);
        Need need = Need.onObject(action, key(), query().first("versionId"));
        return access.allows(row, tagSets(found).map(need::found).toList());
    }

    /** Like {@link #requireFound(ObjectVersion)}, for an upload. */
    void requireFound(ObjectTemplate upload) {
        requireFound(upload.acl(), Map.of());
    }

    private void requireFound(@Nullable AccessList list, Map<String, String> tags) {
        BucketRow row = resolved(bucketName(), EXPECTED_OWNER, needs);
        if (!access.allowsOnceFound(row, needs, list, tags, false)) {
            throw S3Error.ACCESS_DENIED.failure();
        }
    }

    /**
 * Returns the bucket's default encryption for new objects.
 */
    AskedEncryption defaultEncryption() {
        return encryption.of(resolved(bucketName(), EXPECTED_OWNER, needs));
    }

    /**
 * Binds a storage class to the bucket's region.
 */
    StorageClass inRegion(StorageClass rules) {
        BucketRow row = resolved(bucketName(), EXPECTED_OWNER, needs);
        return backend.regions().bind(rules, row.location());
    }

    /**
 * Counts a write against the quotas of the bucket and its owner.
 * @param objectCount the number of new versions
 * @throws io.cyxcloud.s3.core.S3Exception QuotaExceeded
 */
    void requireRoom(int objectCount, long sizeBytes) {
        quotas.take(
                resolved(bucketName(), EXPECTED_OWNER, needs),
                new StoredSize(objectCount, sizeBytes));
    }

    /**
 * Returns the bucket's ACL settings.
 */
    BucketAcls acls() {
        return access.acls(resolved(bucketName(), EXPECTED_OWNER, needs));
    }

    /**
 * Returns a function that resolves an object's stored owner id, where null means the bucket owner.
 */
    Function<@Nullable String, Owner> owners() {
        BucketAcls acls = acls();
        return written ->
                backend.credentials()
                        .owner(
                                written == null || !acls.ownership().listsCount()
                                        ? acls.owner()
                                        : written);
    }

    /**
 * Requires permission to read the source's tags and to set them on the copy.
 */
    void requireTagsCopied(CopySource source, Map<String, String> tags) {
        VersionName version = source.version();
        Need read =
                Need.onObject(
                        version == null
                                ? Action.GET_OBJECT_TAGGING
                                : Action.GET_OBJECT_VERSION_TAGGING,
                        source.key(),
                        version == null ? null : version.text());
        var _ = resolved(source.bucket(), EXPECTED_SOURCE_OWNER, List.of(read.found(tags)));
        require(List.of(Need.onObject(Action.PUT_OBJECT_TAGGING, key(), null)));
    }

    /**
 * Requires the given permissions on the request's bucket.
 * @throws io.cyxcloud.s3.core.S3Exception AccessDenied, NoSuchBucket
 */
    void require(List<Need> more) {
        var _ = resolved(bucketName(), EXPECTED_OWNER, more);
    }

    /**
 * Requires that the sender's identity policies do not deny the request. Used when no bucket policy applies.
 * @throws io.cyxcloud.s3.core.S3Exception AccessDenied
 */
    void requireUndenied() {
        String bucket = resource.bucket();
        if (access.denies(bucket == null ? "*" : bucket, needs)) {
            throw S3Error.ACCESS_DENIED.failure();
        }
    }

    /**
 * Replaces NoSuchKey or NoSuchVersion with AccessDenied if the sender may not list the bucket.
 */
    S3Exception hiding(S3Exception missing, String bucket, String key) {
        boolean tells =
                missing.error() != S3Error.NO_SUCH_KEY
                        && missing.error() != S3Error.NO_SUCH_VERSION;
        BucketRow row = tells ? null : backend.metadata().resolve(bucket).orElse(null);
        return row == null || access.allows(row, List.of(Need.toList(key)))
                ? missing
                : S3Error.ACCESS_DENIED.failure();
    }

    /**
 * Returns the bucket's current row, bypassing the cache.
 */
    BucketRow bucketRow() {
        String name = bucketName();
        ObjectNames.checkBucket(name);
        return allowed(name, backend.metadata().bucket(name).orElse(null), EXPECTED_OWNER, needs);
    }

    /**
 * Returns the cached bucket row. If that row denies access, reads the current one, because another owner may have re-created the bucket.
 */
    private BucketRow resolved(String name, String expectedOwner, List<Need> asked) {
        ObjectNames.checkBucket(name);
        BucketRow row = backend.metadata().resolve(name).orElse(null);
        return row != null && isAllowed(row, expectedOwner, asked)
                ? row
                : allowed(name, backend.metadata().bucket(name).orElse(null), expectedOwner, asked);
    }

    private BucketRow allowed(
            String name, @Nullable BucketRow row, String expectedOwner, List<Need> asked) {
        if (row == null) {
            throw S3Error.NO_SUCH_BUCKET.failure().with("BucketName", name);
        }
        if (!isAllowed(row, expectedOwner, asked)) {
            throw asked.stream().anyMatch(need -> need.action().readsHistory())
                    ? S3Error.ACCESS_DENIED.failure(
                            "Access Denied. An as-of read needs the S3 actions for current objects and for versions, and cyx:GetObjectAsOf or cyx:ListBucketAsOf.")
                    : S3Error.ACCESS_DENIED.failure();
        }
        return row;
    }

    private boolean isAllowed(BucketRow row, String expectedOwner, List<Need> asked) {
        String expected = headers().first(expectedOwner);
        return (expected == null || expected.equals(row.owner())) && access.allows(row, asked);
    }

    /**
 * Returns the body as an upload. The caller must verify it with {@link Upload#finish}.
 */
    Upload upload() {
        return Upload.of(body, headers(), signature);
    }

    /**
 * Reads and verifies a small body.
 */
    byte[] document(int bytesMax) throws java.io.IOException {
        return read(upload(), bytesMax);
    }

    /**
 * Like {@link #document}, for a request whose checksum header describes the object rather than the body.
 */
    byte[] documentAboutChecksum(int bytesMax) throws java.io.IOException {
        return read(Upload.withoutChecksum(body, headers(), signature), bytesMax);
    }

    /** Reads a small body, and checks its digests and its XML elements. */
    byte[] read(Upload upload, int bytesMax) throws java.io.IOException {
        byte[] document = upload.readAll(bytesMax);
        upload.finish();
        api.checkDocument(document);
        return document;
    }
}
