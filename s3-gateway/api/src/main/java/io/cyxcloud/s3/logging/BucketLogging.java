package io.cyxcloud.s3.logging;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.object.Grant;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.auth.BucketAccessCache;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.delivery.DeliveryTarget;
import io.cyxcloud.s3.logging.core.BucketLog;
import io.cyxcloud.s3.logging.core.LoggingTarget;
import io.cyxcloud.s3.object.ObjectAcls;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.BucketSettingHandler;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles GetBucketLogging and PutBucketLogging. The target bucket must have the same owner, and
 * the sender must be allowed to write to it.
 */
public final class BucketLogging implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 64 << 10;

    @Override
    public Reply handle(S3Call call) throws IOException {
        BucketRow bucket = call.bucketRow();
        if (!call.head().method().equals("PUT")) {
            BucketLog log = of(call.backend().metadata(), bucket);
            return Reply.xml(
                    LoggingTarget.document(
                            log == null ? null : log.target(),
                            call.backend().credentials()::owner));
        }
        LoggingTarget target =
                LoggingTarget.parse(call.document(DOCUMENT_BYTES_MAX), bucket.owner());
        if (target != null) {
            call.requireDelegable(List.of(RequiredPermission.forListing(""))); // Logs name keys.
            BucketRow logs =
                    DeliveryTarget.require(
                            call,
                            bucket,
                            target.bucket(),
                            target.prefix(),
                            S3Error.INVALID_TARGET_BUCKET);
            requireGrantable(call, logs, target.grants());
        }
        BucketSettingHandler.set(call, bucket, BucketSetting.LOGGING, document(target));
        return Reply.empty(200);
    }

    private static void requireGrantable(S3Call call, BucketRow logs, List<Grant> grants) {
        if (!grants.isEmpty()
                && !BucketAccessCache.acls(call.backend().metadata(), logs)
                        .ownership()
                        .aclsEnabled()) {
            throw S3Error.ACCESS_CONTROL_LIST_NOT_SUPPORTED.failure();
        }
        ObjectAcls.requireAllowed(call, logs.name(), grants);
    }

    /** Returns the bucket's access log, or null if logging is disabled. */
    static @Nullable BucketLog of(Metadata metadata, BucketRow bucket) {
        LoggingTarget target =
                metadata.setting(bucket.name(), BucketSetting.LOGGING)
                        .map(row -> LoggingTarget.parse(row.document().toArray(), bucket.owner()))
                        .orElse(null);
        return target == null ? null : new BucketLog(bucket.name(), bucket.owner(), target);
    }

    private static @Nullable Bytes document(@Nullable LoggingTarget target) {
        return target == null
                ? null
                : Bytes.copyOf(
                        LoggingTarget.document(target, id -> new Owner(id, id))
                                .getBytes(StandardCharsets.UTF_8));
    }
}
