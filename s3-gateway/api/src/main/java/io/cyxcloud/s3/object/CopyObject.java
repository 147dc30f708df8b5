package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.object.WriteMethod;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.s3.body.DigestingSource;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.encryption.core.RequestedEncryption;
import io.cyxcloud.s3.lifecycle.core.LifecycleFormatter;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.CopySource;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import io.cyxcloud.s3.request.VersionParameter;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles CopyObject. The copy shares the source's streams if it can; see {@link SharedCopy}.
 * Otherwise the source is read and written again with the destination's key and storage class.
 */
public final class CopyObject implements OperationHandler {
    @Override
    public Reply handle(S3Call call) throws IOException {
        ObjectNames.checkKey(call.key());
        boolean replace = isReplaced(call, "x-amz-metadata-directive");
        WriteCondition condition = Parameters.writeCondition(call.headers());
        BucketId bucket = call.bucket();
        CopySource source = CopySupport.source(call);
        var _ = ObjectAcls.ofNew(call); // Refuse a blocked ACL before the source is pulled.
        AnnotationCopy annotations = AnnotationCopy.find(call, source);
        VersionParameter.Found found = annotations.found();
        ObjectVersion from = found.row().version();
        Backend reading = BodyEncryption.ofSource(call, from).backend();
        BodyEncryption key = BodyEncryption.ofNew(call);
        ObjectAttributes attributes = attributes(call, source, from.attributes(), key, replace);
        String storageClass = attributes.storageClass();
        boolean changesNothing =
                source.bucket().equals(call.bucketName())
                        && source.key().equals(call.key())
                        && source.version() == null
                        && !replace
                        && storageClass.equals(from.attributes().storageClass())
                        && !call.headers().has(ObjectAttributes.REDIRECT);
        if (changesNothing
                && !requestsEncryption(call)
                && !call.headers().has(StorageClasses.HEADER)) {
            throw S3Error.INVALID_REQUEST.failure(
                    "This copy request is illegal because it is trying to copy an object to itself"
                            + " without changing the object's metadata, storage class, website"
                            + " redirect location or encryption attributes.");
        }
        if (from.sizeBytes() > Upload.LENGTH_BYTES_MAX) {
            throw S3Error.INVALID_REQUEST.failure(
                    "The specified copy source is larger than the maximum allowable size for a"
                            + " copy source: "
                            + Upload.LENGTH_BYTES_MAX);
        }
        call.reserveQuota(1, from.sizeBytes());
        CopySupport.keepAlive(call, found, key);
        Set<ChecksumAlgorithm> algorithms = CopySupport.algorithms(call, from.checksums().keySet());
        List<Annotation> copied = annotations.write(key, storageClass);
        Function<ObjectContent, ObjectReply> commit =
                content -> commit(call, bucket, condition, content, attributes, copied);
        // Restating an object's encryption or class is the way to have its bytes written anew.
        SharedCopy shared =
                changesNothing
                        ? null
                        : SharedCopy.of(call, source, found, key, storageClass, from.sizeBytes());
        ObjectReply reply = shared == null ? null : share(call, shared, from, commit);
        if (reply == null) {
            reply =
                    commit.apply(
                            store(
                                    reading,
                                    key.backendForWrite(call, attributes),
                                    call.placement(storageClass),
                                    StoredBody.of(source, found.row()),
                                    algorithms));
        }
        return result(S3ErrorMapper.written(reply), found, key);
    }

    private static @Nullable ObjectReply share(
            S3Call call,
            SharedCopy shared,
            ObjectVersion from,
            Function<ObjectContent, ObjectReply> commit)
            throws IOException {
        String requested = call.headers().first("x-amz-checksum-algorithm");
        Upload.Digests digests =
                shared.objectDigests(requested == null ? null : ChecksumAlgorithm.parse(requested));
        // The copy has parts only if it has the ETag of a multipart source.
        ObjectContent content =
                digests.md5().contains("-")
                        ? from.content().withChecksums(digests.checksums())
                        : ObjectContent.withoutParts(
                                digests.md5(), digests.checksums(), from.body());
        return shared.commitObject(
                streams -> commit.apply(content.withBody(new ObjectBody.Streamed(streams))));
    }

    private static ObjectAttributes attributes(
            S3Call call,
            CopySource source,
            ObjectAttributes original,
            BodyEncryption key,
            boolean replacesMetadata) {
        ObjectAttributes requested = RequestedAttributes.of(call, key);
        ObjectAttributes copied = AttributePath.COPY_OBJECT.carry(original, requested);
        if (isReplaced(call, "x-amz-tagging-directive")) {
            copied = copied.withTags(requested.tags());
        } else if (!original.tags().isEmpty()) {
            call.authorizeTagCopy(source, original.tags());
        }
        return replacesMetadata
                ? copied.withMetadata(requested.headers(), requested.userMetadata())
                : copied;
    }

    private static boolean isReplaced(S3Call call, String header) {
        String directive = call.headers().first(header);
        if (directive == null || directive.equals("COPY")) {
            return false;
        }
        if (!directive.equals("REPLACE")) {
            throw Parameters.invalid(header, directive, "Unknown directive.");
        }
        return true;
    }

    private static boolean requestsEncryption(S3Call call) {
        return !(RequestedEncryption.of(call.headers()) instanceof RequestedEncryption.Unspecified);
    }

    private static ObjectContent store(
            Backend reading,
            Backend writing,
            StorageClass storageClass,
            StoredBody from,
            Set<ChecksumAlgorithm> algorithms)
            throws IOException {
        long size = from.row().version().sizeBytes();
        return ObjectBodies.copy(
                reading,
                from,
                0,
                size,
                source -> {
                    DigestingSource digesting = new DigestingSource(source, algorithms);
                    ObjectBody body = ObjectBodies.store(writing, storageClass, digesting, size);
                    Upload.Digests digests = digesting.digests();
                    return ObjectContent.withoutParts(digests.md5(), digests.checksums(), body);
                });
    }

    private static ObjectReply commit(
            S3Call call,
            BucketId bucket,
            WriteCondition condition,
            ObjectContent content,
            ObjectAttributes attributes,
            List<Annotation> annotations) {
        Backend backend = call.backend();
        var identity = new ObjectIdentity(backend.versionId(), backend.nowMs().getAsLong());
        return call.execute(
                new ObjectCommand.CommitObject(
                        backend.commandId(),
                        bucket,
                        call.key(),
                        new ObjectVersion(identity, content, attributes),
                        condition,
                        WriteMethod.COPY,
                        0,
                        annotations,
                        RequestOrigin.UNKNOWN,
                        null));
    }

    private static Reply result(
            ObjectReply.ObjectWritten written, VersionParameter.Found source, BodyEncryption key) {
        return CopySupport.result(
                        "CopyObjectResult",
                        written.etag(),
                        written.modifiedMs(),
                        new Upload.Digests(written.etag(), written.checksums()),
                        source,
                        written.name(),
                        key)
                .with(LifecycleFormatter.headers(written.expiry()));
    }
}
