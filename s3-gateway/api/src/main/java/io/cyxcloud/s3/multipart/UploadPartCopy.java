package io.cyxcloud.s3.multipart;

import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.row.UploadRow;
import io.cyxcloud.s3.body.DigestingSource;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.object.CopySupport;
import io.cyxcloud.s3.object.ObjectBodies;
import io.cyxcloud.s3.object.SharedCopy;
import io.cyxcloud.s3.object.StoredBody;
import io.cyxcloud.s3.protocol.core.ByteRange;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.CopySource;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import io.cyxcloud.s3.request.VersionParameter;
import java.io.IOException;
import java.util.Set;

/**
 * Handles UploadPartCopy, which creates a part from an object or a range of it. The part shares the
 * source's streams if it can; see {@link SharedCopy}.
 */
public final class UploadPartCopy implements OperationHandler {
    private record Stored(StreamManifest stream, Upload.Digests digests) {}

    @Override
    public Reply handle(S3Call call) throws IOException {
        int number = Parameters.partNumber(call.query());
        UploadId uploadId = Parameters.uploadId(call.query());
        BucketId bucket = call.bucket();
        UploadRow row = Parts.row(call, bucket, uploadId);
        ObjectTemplate template = row.template();
        StorageClass storageClass = call.placement(template.attributes().storageClass());
        Set<ChecksumAlgorithm> algorithms = Set.of(Parts.algorithm(template));
        CopySource source = CopySupport.source(call);
        VersionParameter.Found found = CopySupport.find(call, source);
        ObjectVersion from = found.row().version();
        Backend reading = BodyEncryption.ofSource(call, from).backend();
        BodyEncryption key = BodyEncryption.ofPart(call, template);
        String range = call.headers().first("x-amz-copy-source-range");
        long offset = 0;
        long length = from.sizeBytes();
        if (range != null) {
            ByteRange.Part part = CopySource.range(range, from.sizeBytes());
            offset = part.first();
            length = part.lengthBytes();
        }
        if (length > Upload.LENGTH_BYTES_MAX) {
            throw S3Error.ENTITY_TOO_LARGE.failure();
        }
        call.reserveQuota(0, length);
        CopySupport.keepAlive(call, found, row.name(), key);
        SharedCopy shared =
                SharedCopy.of(
                        call, source, found, key, template.attributes().storageClass(), length);
        if (shared != null) {
            Upload.Digests digests =
                    shared.partDigests(
                            offset, length, Parts.algorithm(template), template.checksum() != null);
            long atMs = call.backend().nowMs().getAsLong();
            ObjectReply reply =
                    shared.commitPart(
                            offset,
                            length,
                            streams ->
                                    Parts.execute(
                                            call,
                                            bucket,
                                            uploadId,
                                            new UploadPart(
                                                    number,
                                                    digests.md5(),
                                                    atMs,
                                                    digests.checksums(),
                                                    streams.getFirst(),
                                                    streams.subList(1, streams.size())),
                                            /* copied= */ true));
            if (reply != null) {
                S3ErrorMapper.accepted(reply);
                return CopySupport.result(
                        "CopyPartResult", digests.md5(), atMs, digests, found, row.name(), key);
            }
        }
        Backend writing = key.backendForWrite(call, uploadId, number, template);
        Stored stored =
                store(
                        reading,
                        writing,
                        storageClass,
                        algorithms,
                        StoredBody.of(source, found.row()),
                        offset,
                        length);
        long nowMs = call.backend().nowMs().getAsLong();
        String etag = stored.digests().md5();
        Parts.commit(
                call,
                bucket,
                uploadId,
                UploadPart.ofOneStream(
                        number, etag, nowMs, stored.digests().checksums(), stored.stream()),
                /* copied= */ true);
        return CopySupport.result(
                "CopyPartResult", etag, nowMs, stored.digests(), found, row.name(), key);
    }

    private static Stored store(
            Backend reading,
            Backend writing,
            StorageClass storageClass,
            Set<ChecksumAlgorithm> algorithms,
            StoredBody from,
            long offset,
            long length)
            throws IOException {
        return ObjectBodies.copy(
                reading,
                from,
                offset,
                length,
                source -> {
                    DigestingSource digesting = new DigestingSource(source, algorithms);
                    StreamManifest stream =
                            ObjectBodies.storeStream(writing, storageClass, digesting, length);
                    return new Stored(stream, digesting.digests());
                });
    }
}
