package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.ImportHeaders;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import io.cyxcloud.s3.request.VersionParameter;
import java.util.Map;
import java.util.TreeMap;

/** Handles DeleteObject. Returns 204 whether or not the object existed. */
public final class DeleteObject implements OperationHandler {
    @Override
    public Reply handle(S3Call call) {
        ObjectNames.checkKey(call.key());
        Backend backend = call.backend();
        ObjectAccepted accepted =
                S3ErrorMapper.accepted(
                        call.execute(
                                new ObjectCommand.DeleteObject(
                                        backend.commandId(),
                                        call.bucket(),
                                        call.key(),
                                        ImportHeaders.condition(
                                                call,
                                                Parameters.deleteCondition(
                                                        call.headers().first("if-match"))),
                                        ImportHeaders.modifiedMs(call),
                                        VersionParameter.of(call.query()),
                                        LockParser.bypassesGovernance(call.headers()))));
        Map<String, String> headers = new TreeMap<>(VersionParameter.header(accepted.name()));
        if (accepted.deleteMarker()) {
            headers.put(VersionParameter.MARKER_HEADER, "true");
        }
        return new Reply.Empty(204, headers);
    }
}
