package io.cyxcloud.s3.lock;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.object.ObjectReads;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import io.cyxcloud.s3.request.VersionParameter;
import java.io.IOException;

/** Handles GetObjectLegalHold and PutObjectLegalHold. */
public final class ObjectLegalHold implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 64 << 10;

    @Override
    public Reply handle(S3Call call) throws IOException {
        ObjectNames.checkKey(call.key());
        if (call.head().method().equals("PUT")) {
            return put(call);
        }
        ObjectRetention.requireLock(call);
        ObjectAttributes attributes = ObjectReads.lookup(call).row().version().attributes();
        if (!attributes.hasLegalHoldStatus()) {
            throw S3Error.NO_SUCH_OBJECT_LOCK.failure();
        }
        return Reply.xml(LockParser.legalHoldDocument(attributes.legalHold()));
    }

    private static Reply put(S3Call call) throws IOException {
        Backend backend = call.backend();
        boolean hold = LockParser.legalHold(call.document(DOCUMENT_BYTES_MAX));
        var _ =
                S3ErrorMapper.accepted(
                        call.execute(
                                new ObjectCommand.SetObjectLegalHold(
                                        backend.commandId(),
                                        call.bucket(),
                                        call.key(),
                                        VersionParameter.of(call.query()),
                                        hold,
                                        backend.nowMs().getAsLong())));
        return Reply.empty(200);
    }
}
