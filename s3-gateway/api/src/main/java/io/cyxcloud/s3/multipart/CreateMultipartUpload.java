package io.cyxcloud.s3.multipart;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.UploadChecksum;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.lifecycle.core.LifecycleFormatter;
import io.cyxcloud.s3.multipart.core.UploadChecksums;
import io.cyxcloud.s3.object.RequestedAttributes;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.ImportHeaders;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import io.cyxcloud.s3.request.VersionParameter;
import java.util.Map;
import java.util.TreeMap;

/** Handles CreateMultipartUpload. */
public final class CreateMultipartUpload implements OperationHandler {
    @Override
    public Reply handle(S3Call call) {
        ObjectNames.checkKey(call.key());
        ImportHeaders.requireNotPurged(call);
        BodyEncryption key = BodyEncryption.ofNew(call);
        ObjectAttributes attributes = RequestedAttributes.of(call, key);
        Map<String, String> responseHeaders = new TreeMap<>(key.responseHeaders());
        UploadChecksum checksum = UploadChecksums.requested(call.headers());
        if (checksum != null) {
            responseHeaders.put("x-amz-checksum-algorithm", checksum.algorithm());
            responseHeaders.put("x-amz-checksum-type", checksum.type().name());
        }
        Backend backend = key.backend(); // fails if the key does not exist
        // fail early if no part could be stored
        backend.writer().requireWritable(call.placement(attributes.storageClass()));
        ReadThrough.pull(call);
        UploadId upload = backend.uploadId();
        ObjectReply.ObjectAccepted started =
                S3ErrorMapper.accepted(
                        call.execute(
                                new ObjectCommand.StartUpload(
                                        backend.commandId(),
                                        call.bucket(),
                                        call.key(),
                                        upload,
                                        new ObjectTemplate(
                                                attributes,
                                                checksum,
                                                call.isAnonymous()
                                                        ? null
                                                        : call.caller().ownerId()),
                                        backend.nowMs().getAsLong())));
        responseHeaders.putAll(LifecycleFormatter.abortHeaders(started.expiry()));
        responseHeaders.putAll(VersionParameter.header(started.name()));
        return new Reply.Document(
                200,
                responseHeaders,
                XmlWriter.document("InitiateMultipartUploadResult")
                        .text("Bucket", call.bucketName())
                        .text("Key", call.key())
                        .text("UploadId", upload.toString())
                        .finish());
    }
}
