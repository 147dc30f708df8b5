package io.cyxcloud.s3.multipart;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.placement.api.row.UploadRow;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import io.cyxcloud.s3.request.VersionParameter;

/** Handles AbortMultipartUpload. */
public final class AbortMultipartUpload implements OperationHandler {
    @Override
    public Reply handle(S3Call call) {
        Backend backend = call.backend();
        UploadId upload = Parameters.uploadId(call.query());
        UploadRow row = Parts.row(call, call.bucket(), upload);
        call.authorizeFound(row.template());
        S3ErrorMapper.accepted(
                call.execute(
                        new ObjectCommand.AbortUpload(
                                backend.commandId(),
                                call.bucket(),
                                call.key(),
                                upload,
                                backend.nowMs().getAsLong())));
        return new Reply.Empty(204, VersionParameter.header(row.name()));
    }
}
