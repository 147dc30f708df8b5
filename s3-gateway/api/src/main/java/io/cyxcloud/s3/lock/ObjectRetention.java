package io.cyxcloud.s3.lock;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.value.Retention;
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
import io.cyxcloud.s3.versioning.BucketVersioningHandler;
import java.io.IOException;

/** Handles GetObjectRetention and PutObjectRetention. */
public final class ObjectRetention implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 64 << 10;

    @Override
    public Reply handle(S3Call call) throws IOException {
        ObjectNames.checkKey(call.key());
        if (call.head().method().equals("PUT")) {
            return put(call);
        }
        requireLock(call);
        Retention retention = ObjectReads.lookup(call).row().version().attributes().retention();
        if (retention == null) {
            throw S3Error.NO_SUCH_OBJECT_LOCK.failure();
        }
        return Reply.xml(LockParser.document(retention, call.backend().nowMs().getAsLong()));
    }

    private static Reply put(S3Call call) throws IOException {
        Backend backend = call.backend();
        long nowMs = backend.nowMs().getAsLong();
        Retention retention = LockParser.retention(call.document(DOCUMENT_BYTES_MAX), nowMs);
        var _ =
                S3ErrorMapper.accepted(
                        call.execute(
                                new ObjectCommand.SetObjectRetention(
                                        backend.commandId(),
                                        call.bucket(),
                                        call.key(),
                                        VersionParameter.of(call.query()),
                                        retention,
                                        LockParser.bypassesGovernance(call.headers()),
                                        nowMs)));
        return Reply.empty(200);
    }

    /** Rejects the request unless the bucket has object lock enabled. */
    static void requireLock(S3Call call) {
        if (!BucketVersioningHandler.rules(call).objectLock()) {
            throw S3Error.INVALID_REQUEST.failure("Bucket is missing Object Lock Configuration");
        }
    }
}
