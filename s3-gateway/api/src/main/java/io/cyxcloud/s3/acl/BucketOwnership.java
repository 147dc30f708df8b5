package io.cyxcloud.s3.acl;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.acl.core.Ownership;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.BucketSettingHandler;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Handles GetBucketOwnershipControls, PutBucketOwnershipControls and DeleteBucketOwnershipControls.
 * Without ownership controls, the bucket owner owns all objects and ACLs are disabled.
 */
public final class BucketOwnership implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 64 << 10;

    @Override
    public Reply handle(S3Call call) throws IOException {
        BucketRow bucket = call.bucketRow();
        return switch (call.head().method()) {
            case "PUT" -> {
                Ownership ownership = Ownership.parse(call.document(DOCUMENT_BYTES_MAX));
                if (!ownership.aclsEnabled() && hasCustomAcl(call, bucket)) {
                    throw S3Error.INVALID_BUCKET_ACL_WITH_OWNERSHIP.failure();
                }
                set(call, bucket, ownership);
                yield Reply.empty(200);
            }
            case "DELETE" -> {
                BucketSettingHandler.set(call, bucket, BucketSetting.OWNERSHIP_CONTROLS, null);
                yield Reply.empty(204);
            }
            default ->
                    Reply.xml(
                            call.backend()
                                    .metadata()
                                    .setting(bucket.name(), BucketSetting.OWNERSHIP_CONTROLS)
                                    .map(row -> Ownership.parse(row.document().toArray()))
                                    .orElseThrow(() ->
                                            S3Error.NO_SUCH_OWNERSHIP_CONTROLS
                                                    .failure()
                                                    .with("BucketName", bucket.name()))
                                    .document());
        };
    }

    public static void set(S3Call call, BucketRow bucket, Ownership ownership) {
        byte[] document = ownership.document().getBytes(StandardCharsets.UTF_8);
        BucketSettingHandler.set(
                call, bucket, BucketSetting.OWNERSHIP_CONTROLS, Bytes.copyOf(document));
    }

    /** Returns whether the bucket has an ACL other than the owner-only default. */
    private static boolean hasCustomAcl(S3Call call, BucketRow bucket) {
        return call.backend().metadata().setting(bucket.name(), BucketSetting.ACL).isPresent();
    }
}
