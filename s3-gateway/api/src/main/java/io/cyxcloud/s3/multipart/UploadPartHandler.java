package io.cyxcloud.s3.multipart;

import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.placement.api.row.UploadRow;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.multipart.core.UploadChecksums;
import io.cyxcloud.s3.object.ObjectBodies;
import io.cyxcloud.s3.object.PutObject;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.VersionParameter;
import java.io.IOException;
import java.util.Map;

/** Handles UploadPart. Replaces any earlier part with the same number. */
public final class UploadPartHandler implements OperationHandler {
    @Override
    public Reply handle(S3Call call) throws IOException {
        int number = Parameters.partNumber(call.query());
        UploadId uploadId = Parameters.uploadId(call.query());
        Upload upload = call.upload();
        BucketId bucket = call.bucket();
        UploadRow row = Parts.row(call, bucket, uploadId);
        ObjectTemplate template = row.template();
        BodyEncryption key = BodyEncryption.ofPart(call, template);
        Backend backend = key.backendForWrite(call, uploadId, number, template);
        StorageClass storageClass = call.placement(template.attributes().storageClass());
        UploadChecksums.checkPart(upload.algorithm(), template.checksum());
        upload.compute(Parts.algorithm(template));
        call.reserveQuota(0, upload.lengthBytes());
        StreamManifest stream =
                ObjectBodies.storeStream(backend, storageClass, upload, upload.lengthBytes());
        Upload.Digests digests = upload.finish();
        Parts.commit(
                call,
                bucket,
                uploadId,
                UploadPart.ofOneStream(
                        number,
                        digests.md5(),
                        backend.nowMs().getAsLong(),
                        digests.checksums(),
                        stream),
                /* copied= */ false);
        Map<String, String> headers =
                PutObject.checksumHeaders(UploadChecksums.reported(digests.checksums()));
        headers.putAll(VersionParameter.header(row.name()));
        headers.put("ETag", "\"" + digests.md5() + "\"");
        headers.putAll(key.responseHeaders());
        return new Reply.Empty(200, headers);
    }
}
