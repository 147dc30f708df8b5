package io.cyxcloud.s3.delivery;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.body.DigestingSource;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.object.ObjectBodies;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.quota.QuotaEnforcer;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.DefaultStorageClasses;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.request.S3ErrorMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes gateway-generated objects, such as access logs and inventory reports, to buckets. These
 * writes are not client requests, so they do not appear in access logs.
 */
public final class SystemObjectWriter {
    private final Backend backend;
    private final QuotaEnforcer quotas;
    private final String task;
    private final @Nullable Acl acl;

    /** Creates a writer whose objects are private to the bucket owner. */
    public SystemObjectWriter(Backend backend, String task) {
        this(backend, new QuotaEnforcer(backend.metadata(), backend.credentials()), task, null);
    }

    private SystemObjectWriter(
            Backend backend, QuotaEnforcer quotas, String task, @Nullable Acl acl) {
        this.quotas = quotas;
        this.task = task;
        this.backend = backend;
        this.acl = acl;
    }

    /** Returns a copy that applies this ACL. Null means private to the bucket owner. */
    public SystemObjectWriter withAcl(@Nullable Acl list) {
        return new SystemObjectWriter(backend, quotas, task, list);
    }

    /** Returns the target bucket, or null if it no longer exists or has a different owner. */
    public @Nullable BucketRow target(String bucket, String owner) {
        return backend.metadata()
                .bucket(bucket)
                .filter(row -> row.owner().equals(owner))
                .orElse(null);
    }

    /**
     * Writes an object.
     *
     * @param lengthBytes the body length, or {@link RequestBody#UNKNOWN_LENGTH} to read until the
     *     end
     * @throws io.cyxcloud.s3.protocol.core.S3Exception if the write is rejected
     */
    public ObjectVersion write(
            BucketRow target,
            String key,
            String contentType,
            BodySource body,
            long lengthBytes,
            WriteCondition condition)
            throws IOException {
        Backend pinned = backend.pinned();
        boolean isKnown = lengthBytes != RequestBody.UNKNOWN_LENGTH;
        quotas.reserve(target, new StoredSize(1, isKnown ? lengthBytes : 0));
        Map<String, String> headers = Map.of("content-type", contentType);
        String storageClass = DefaultStorageClasses.read(backend.metadata(), target.name());
        ObjectAttributes attributes =
                ObjectAttributes.DEFAULT
                        .withStorageClass(storageClass)
                        .withMetadata(headers, Map.of())
                        .withAcl(acl);
        StreamOrigin origin = StreamOrigin.of(target.name(), key, attributes);
        DigestingSource digesting = new DigestingSource(body, Set.of(ChecksumAlgorithm.DEFAULT));
        ObjectBody stored =
                ObjectBodies.store(
                        backend.withOrigin(origin),
                        backend.regions()
                                .bind(backend.classes().storedAs(storageClass), target.location()),
                        digesting,
                        lengthBytes);
        if (!isKnown) {
            quotas.reserve(target, new StoredSize(0, stored.lengthBytes()));
        }
        Upload.Digests digests = digesting.digests();
        ObjectVersion version =
                new ObjectVersion(
                        new ObjectIdentity(backend.versionId(), backend.nowMs().getAsLong()),
                        ObjectContent.withoutParts(digests.md5(), digests.checksums(), stored),
                        attributes);
        var commit =
                CommitObject.withoutAnnotations(
                                backend.commandId(), target.bucket(), key, version, condition)
                        .withOrigin(RequestOrigin.system(task, target.name()));
        backend.readThrough()
                .source(backend.metadata(), target)
                .ifPresent(source -> ReadThrough.beforeClientWrite(backend, source, commit));
        var _ = S3ErrorMapper.written(pinned.metadata().execute(commit));
        return version;
    }

    /** Writes an object from a byte array. */
    public ObjectVersion write(
            BucketRow target, String key, String contentType, byte[] body, WriteCondition condition)
            throws IOException {
        ByteBuffer remaining = ByteBuffer.wrap(body);
        return write(
                target,
                key,
                contentType,
                into -> remaining.hasRemaining() ? ObjectBodies.move(remaining, into) : -1,
                body.length,
                condition);
    }
}
