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
 * A request, authenticated or from nobody in particular. No bucket comes out of it that the sender
 * may not use for what the request needs. One thread at a time.
 *
 * @param api the request members that its operation accepts
 * @param needs the actions that it needs to be allowed on the bucket it is addressed to
 * @param encryption what buckets have as default
 * @param quotas what they may hold
 * @param notes for whoever tells of it afterwards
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

    /** Where it was sent to, without its query. */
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
     * Who signed it.
     *
     * @throws io.cyxcloud.s3.core.S3Exception AccessDenied when nobody did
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

    /** The bucket's id for calls about objects, which notice when it is gone. */
    BucketId bucket() {
        return resolved(bucketName(), EXPECTED_OWNER, needs).bucket();
    }

    /** The same of the bucket that is copied from, when the object there may be read. */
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

    /** Refuses to copy what was found, where its own access list or its tags do not allow it. */
    void requireSourceFound(CopySource source, ObjectVersion found) {
        List<Need> read = List.of(readOf(source));
        BucketRow row = resolved(source.bucket(), EXPECTED_SOURCE_OWNER, read);
        if (!access.allowsOnceFound(row, read, found.acl(), found.tags(), false)) {
            throw S3Error.ACCESS_DENIED.failure();
        }
    }

    /**
     * Refuses what the sender may not do with an object that was found, by its own access list and
     * its tags.
     *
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

    /** Whether the sender may also perform {@code action} on the object that was found. */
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

    /** How new objects in the bucket are encrypted where nothing is said of it. */
    AskedEncryption defaultEncryption() {
        return encryption.of(resolved(bucketName(), EXPECTED_OWNER, needs));
    }

    /** A storage class as the bucket's region has it. */
    StorageClass inRegion(StorageClass rules) {
        BucketRow row = resolved(bucketName(), EXPECTED_OWNER, needs);
        return backend.regions().bind(rules, row.location());
    }

    /**
     * Refuses what the bucket or its owner have no room for.
     *
     * @param objectCount new versions
     * @throws io.cyxcloud.s3.core.S3Exception QuotaExceeded
     */
    void requireRoom(int objectCount, long sizeBytes) {
        quotas.take(
                resolved(bucketName(), EXPECTED_OWNER, needs),
                new StoredSize(objectCount, sizeBytes));
    }

    /** What access lists give in the bucket. */
    BucketAcls acls() {
        return access.acls(resolved(bucketName(), EXPECTED_OWNER, needs));
    }

    /** Whose something in the bucket is, by what is written of it: null for the bucket owner's. */
    Function<@Nullable String, Owner> owners() {
        BucketAcls acls = acls();
        return written ->
                backend.credentials()
                        .owner(
                                written == null || !acls.ownership().listsCount()
                                        ? acls.owner()
                                        : written);
    }

    /** Refuses to give the copy the tags of its source, unless both may be done. */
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
     * Refuses what the sender may not do in the bucket that the request is addressed to.
     *
     * @throws io.cyxcloud.s3.core.S3Exception AccessDenied, NoSuchBucket
     */
    void require(List<Need> more) {
        var _ = resolved(bucketName(), EXPECTED_OWNER, more);
    }

    /**
     * Refuses what the sender's own policies deny, where there is no bucket to ask.
     *
     * @throws io.cyxcloud.s3.core.S3Exception AccessDenied
     */
    void requireUndenied() {
        String bucket = resource.bucket();
        if (access.denies(bucket == null ? "*" : bucket, needs)) {
            throw S3Error.ACCESS_DENIED.failure();
        }
    }

    /**
     * What a sender who may not list a bucket is told of an object that is not there: nothing.
     *
     * @param bucket of the object
     * @param key of the object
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

    /** The bucket as it is now. */
    BucketRow bucketRow() {
        String name = bucketName();
        ObjectNames.checkBucket(name);
        return allowed(name, backend.metadata().bucket(name).orElse(null), EXPECTED_OWNER, needs);
    }

    /**
     * A bucket that this gateway remembers, or, when the caller may not use that one, as it is now:
     * another owner may have made a bucket of that name since.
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

    /** The body as an upload, to be checked by its {@link Upload#finish}. */
    Upload upload() {
        return Upload.of(body, headers(), signature);
    }

    /** A small body, checked. */
    byte[] document(int bytesMax) throws java.io.IOException {
        return read(upload(), bytesMax);
    }

    /** The same where the headers' S3 checksum is not this body's, but the object's. */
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
