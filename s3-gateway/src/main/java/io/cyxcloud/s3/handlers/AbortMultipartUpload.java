package io.cyxcloud.s3.handlers;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.value.UploadId;

/**
 * Handles AbortMultipartUpload.
 */
final class AbortMultipartUpload implements OperationHandler {
    @Override
    public Reply handle(S3Call call) {
        Backend backend = call.backend();
        UploadId upload = Parameters.uploadId(call.query());
        call.authorizeFound(Parts.row(call, call.bucket(), upload).template());
        S3ErrorMapper.accepted(
                backend.metadata()
                        .execute(
                                new ObjectCommand.AbortUpload(
                                        backend.commandId(),
                                        call.bucket(),
                                        call.key(),
                                        upload,
                                        backend.nowMs().getAsLong())));
        return Reply.empty(204);
    }
}
