package io.cyxcloud.s3.bucket;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedUpload;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.UploadPage;
import io.cyxcloud.placement.api.query.UploadsQuery;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;

/**
 * Handles DeleteBucket. The bucket must contain no object versions. As in S3, incomplete multipart
 * uploads do not prevent deletion; they are aborted.
 */
public final class DeleteBucket implements OperationHandler {
    /** The message of BucketNotEmpty if deleting the objects would not help. */
    public static final String HAS_SNAPSHOTS = "The bucket has snapshots. Delete them first.";

    @Override
    public Reply handle(S3Call call) {
        BucketRow row = call.bucketRow();
        Backend backend = call.backend();
        BucketReply reply = backend.metadata().deleteBucket(row.name(), call.origin());
        if (isNotEmpty(reply)
                && new Clones(backend.metadata())
                        .of(row.bucket()).stream().anyMatch(one -> one.id().isSnapshot())) {
            throw S3Error.BUCKET_NOT_EMPTY.failure(HAS_SNAPSHOTS).with("BucketName", row.name());
        }
        if (isNotEmpty(reply) && !hasVersions(backend, row.bucket())) {
            abortUploads(call, row.bucket());
            reply = backend.metadata().deleteBucket(row.name(), call.origin());
        }
        if (isNotEmpty(reply) && call.headers().has("x-minio-force-delete")) {
            throw S3Error.BUCKET_NOT_EMPTY
                    .failure(
                            "x-minio-force-delete does not delete objects. Delete all versions first.")
                    .with("BucketName", row.name());
        }
        if (reply instanceof BucketReply.BucketRejected rejected) {
            throw S3ErrorMapper.of(rejected.reason(), rejected.detail())
                    .with("BucketName", row.name());
        }
        return Reply.empty(204);
    }

    private static boolean isNotEmpty(BucketReply reply) {
        return reply instanceof BucketReply.BucketRejected rejected
                && rejected.reason() == Rejection.BUCKET_NOT_EMPTY;
    }

    private static boolean hasVersions(Backend backend, BucketId bucket) {
        VersionsQuery any = new VersionsQuery(bucket, "", "", "", null, 1);
        return !backend.metadata().versions(any).entries().isEmpty();
    }

    /** Aborts all uploads, ignoring any that finish concurrently. */
    private static void abortUploads(S3Call call, BucketId bucket) {
        Backend backend = call.backend();
        UploadPage page;
        UploadsQuery query = new UploadsQuery(bucket, "", "", "", null, ListQuery.KEYS_MAX);
        do {
            page = backend.metadata().uploads(query);
            page.entries().forEach(upload -> abort(call, bucket, upload));
            query =
                    new UploadsQuery(
                            bucket,
                            "",
                            "",
                            page.nextKeyMarker(),
                            page.nextUploadIdMarker(),
                            ListQuery.KEYS_MAX);
        } while (page.truncated());
    }

    private static void abort(S3Call call, BucketId bucket, ListedUpload upload) {
        Backend backend = call.backend();
        try {
            S3ErrorMapper.accepted(
                    call.execute(
                            new ObjectCommand.AbortUpload(
                                    backend.commandId(),
                                    bucket,
                                    upload.key(),
                                    upload.upload(),
                                    backend.nowMs().getAsLong())));
        } catch (S3Exception e) {
            if (e.error() != S3Error.NO_SUCH_UPLOAD) {
                throw e;
            }
        }
    }
}
