package io.cyxcloud.s3.annotation;

import io.cyxcloud.events.object.ObjectCommand.DeleteAnnotation;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.annotation.core.AnnotationNames;
import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.object.VersionUpdate;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.VersionParameter;
import java.io.IOException;

/** Handles DeleteObjectAnnotation. It also succeeds if the annotation does not exist. */
public final class DeleteObjectAnnotation implements OperationHandler {
    @Override
    public Reply handle(S3Call call) throws IOException {
        ObjectNames.checkKey(call.key());
        String name = AnnotationNames.name(call.query());
        VersionName version = VersionUpdate.run(call, row -> command(call, row, name));
        return new Reply.Empty(204, AnnotationHeaders.version(version));
    }

    private static DeleteAnnotation command(S3Call call, ObjectRow row, String name) {
        AnnotationHeaders.checkCondition(call, row);
        return new DeleteAnnotation(
                call.backend().commandId(),
                call.bucket(),
                call.key(),
                VersionParameter.of(call.query()),
                row.id(),
                name,
                LockParser.bypassesGovernance(call.headers()),
                call.backend().nowMs().getAsLong());
    }
}
