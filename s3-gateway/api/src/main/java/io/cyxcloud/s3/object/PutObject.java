package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.object.WriteMethod;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.lifecycle.core.LifecycleFormatter;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.ImportHeaders;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import io.cyxcloud.s3.request.VersionParameter;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/** Handles PutObject. Stores the data first, then commits the object with a single command. */
public final class PutObject implements OperationHandler {
    /** A verified and durable body, which becomes an object when its command is executed. */
    public record Stored(ObjectCommand.CommitObject commit, BodyEncryption key) {}

    @Override
    public Reply handle(S3Call call) throws IOException {
        Stored stored = store(call, call::upload, call::reserveQuota, true);
        ObjectReply.ObjectWritten written = S3ErrorMapper.written(call.execute(stored.commit()));
        Map<String, String> headers = checksumHeaders(stored.commit().version().checksums());
        headers.put("ETag", "\"" + written.etag() + "\"");
        headers.putAll(stored.key().responseHeaders());
        headers.putAll(VersionParameter.headerForWrite(written.name()));
        headers.putAll(LifecycleFormatter.headers(written.expiry()));
        headers.put("x-amz-checksum-type", "FULL_OBJECT");
        return new Reply.Empty(200, headers);
    }

    /**
     * Does everything for an authorized request but the commit.
     *
     * @param quota reserves a number of objects and bytes, or throws
     * @param mayInline false keeps a body out of the command; it needs a known, positive length
     */
    public static Stored store(
            S3Call call,
            Supplier<Upload> payload,
            ObjLongConsumer<Integer> quota,
            boolean mayInline)
            throws IOException {
        ObjectNames.checkKey(call.key());

        WriteCondition condition =
                ImportHeaders.condition(call, Parameters.writeCondition(call.headers()));
        ImportHeaders.requireNotPurged(call);
        BodyEncryption key = BodyEncryption.ofNew(call);
        ObjectAttributes attributes = RequestedAttributes.of(call, key);
        Backend backend = key.backendForWrite(call, attributes);
        Upload upload = payload.get();
        Set<ChecksumAlgorithm> requested = CopySupport.algorithms(call, Set.of());
        if (upload.algorithm() == null) {
            requested.forEach(upload::compute);
        }
        BucketId bucket = call.bucket();
        boolean isKnown = upload.lengthBytes() != RequestBody.UNKNOWN_LENGTH;
        quota.accept(1, isKnown ? upload.lengthBytes() : 0);
        var placement = call.placement(attributes.storageClass());
        ObjectBody body =
                mayInline
                        ? ObjectBodies.store(backend, placement, upload, upload.lengthBytes())
                        : ObjectBodies.storeOnDisks(
                                backend, placement, upload, upload.lengthBytes());
        Upload.Digests digests = upload.finish();
        if (!isKnown) {
            quota.accept(0, upload.lengthBytes());
        }
        ObjectVersion version =
                new ObjectVersion(
                        new ObjectIdentity(backend.versionId(), ImportHeaders.modifiedMs(call)),
                        new ObjectContent(
                                upload.lengthBytes(),
                                digests.md5(),
                                digests.checksums(),
                                body,
                                Bytes.EMPTY,
                                Bytes.EMPTY),
                        attributes);
        ImportHeaders.requireNotPurged(call); // The upload may have outlasted a whole purge.
        return new Stored(
                new ObjectCommand.CommitObject(
                        backend.commandId(),
                        bucket,
                        call.key(),
                        version,
                        condition,
                        method(call),
                        0,
                        List.of(),
                        RequestOrigin.UNKNOWN,
                        null),
                key);
    }

    private static WriteMethod method(S3Call call) {
        return call.context().operation() == Operation.POST_OBJECT
                ? WriteMethod.POST
                : WriteMethod.PUT;
    }

    /** Converts the computed checksums to response headers. */
    public static Map<String, String> checksumHeaders(Map<String, String> checksums) {
        Map<String, String> headers = new TreeMap<>();
        checksums.forEach((name, value) -> {
            ChecksumAlgorithm algorithm = ChecksumAlgorithm.ofName(name);
            if (algorithm != null) {
                headers.put(algorithm.header(), value);
            }
        });
        return headers;
    }
}
