package io.cyxcloud.s3.lock;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.DefaultRetention;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import io.cyxcloud.s3.versioning.BucketVersioningHandler;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Handles GetObjectLockConfiguration and PutObjectLockConfiguration. */
public final class ObjectLockConfiguration implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 64 << 10;

    @Override
    public Reply handle(S3Call call) throws IOException {
        if (call.head().method().equals("PUT")) {
            set(
                    call,
                    call.bucketRow(),
                    LockParser.configuration(call.document(DOCUMENT_BYTES_MAX)));
            return Reply.empty(200);
        }
        BucketRules rules = BucketVersioningHandler.rules(call);
        if (!rules.objectLock()) {
            throw S3Error.NO_SUCH_OBJECT_LOCK_CONFIGURATION
                    .failure()
                    .with("BucketName", call.bucketName());
        }
        return Reply.xml(LockParser.configurationDocument(rules.defaultRetention()));
    }

    private static void set(
            S3Call call, BucketRow row, @Nullable DefaultRetention defaultRetention) {
        Backend backend = call.backend();
        var _ =
                S3ErrorMapper.done(
                        backend.metadata()
                                .execute(
                                        new BucketCommand.SetObjectLock(
                                                backend.commandId(),
                                                row.name(),
                                                defaultRetention,
                                                backend.nowMs().getAsLong(),
                                                row.bucket(),
                                                call.origin())));
    }
}
