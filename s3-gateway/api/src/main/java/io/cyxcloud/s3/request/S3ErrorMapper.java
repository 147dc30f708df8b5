package io.cyxcloud.s3.request;

import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.NoSuchBucketException;
import io.cyxcloud.placement.api.OutOfHistoryException;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.EOFException;
import java.net.ProtocolException;
import org.jspecify.annotations.Nullable;

/** Maps backend failures and command rejections to S3 errors. */
public final class S3ErrorMapper {
    private S3ErrorMapper() {}

    /**
     * Returns the S3 error for a failure, or null for an unexpected failure that the caller should
     * log.
     */
    public static @Nullable S3Exception toS3Exception(Throwable failure) {
        return switch (failure) {
            case S3Exception rejected -> rejected;
            case NoSuchBucketException _ -> S3Error.NO_SUCH_BUCKET.failure();
            case OutOfHistoryException e ->
                    S3Error.INVALID_ARGUMENT.failure(text(e)).with("ArgumentName", AsOf.HEADER);
            case MetadataUnavailableException e -> S3Error.SERVICE_UNAVAILABLE.failure(text(e));
            case LogUnavailableException e -> S3Error.SERVICE_UNAVAILABLE.failure(text(e));
            case IngestException e -> ofIngest(e);
            case EOFException _ -> S3Error.INCOMPLETE_BODY.failure();
            case ProtocolException _ -> S3Error.INCOMPLETE_BODY.failure();
            default -> null;
        };
    }

    private static S3Exception ofIngest(IngestException e) {
        return switch (e.kind()) {
            case TOO_FEW_DISKS, UNREADABLE -> S3Error.SERVICE_UNAVAILABLE.failure(text(e));
            case STORAGE_FULL -> S3Error.INSUFFICIENT_STORAGE.failure(text(e));
            case OVERLOADED -> S3Error.SLOW_DOWN.failure();
            case NO_SUCH_KEY -> S3Error.KMS_NOT_FOUND.failure(text(e));
            case KEY_DISABLED -> S3Error.KMS_DISABLED.failure(text(e));
            case CORRUPT, KEY -> S3Error.INTERNAL_ERROR.failure(text(e));
        };
    }

    private static String text(Exception e) {
        String message = e.getMessage();
        return message == null ? S3Error.SERVICE_UNAVAILABLE.message() : message;
    }

    /** Returns an accepted reply, or throws the S3 error for a rejection. */
    public static ObjectReply.ObjectAccepted accepted(ObjectReply reply) {
        return switch (reply) {
            case ObjectReply.ObjectAccepted accepted -> accepted;
            case ObjectReply.ObjectRejected rejected ->
                    throw of(rejected.reason(), rejected.detail());
            case ObjectReply.ObjectWritten _, ObjectReply.PartitionFenced _ ->
                    throw new IllegalStateException(
                            "unexpected reply to a command that writes no object: " + reply);
        };
    }

    /** Returns the bucket after a command, or throws the S3 error for a rejection. */
    public static BucketRow done(BucketReply reply) {
        return switch (reply) {
            case BucketReply.BucketDone done -> done.row();
            case BucketReply.BucketRejected rejected ->
                    throw of(rejected.reason(), rejected.detail());
        };
    }

    /** Returns the written object, or throws the S3 error for a rejection. */
    public static ObjectReply.ObjectWritten written(ObjectReply reply) {
        return switch (reply) {
            case ObjectReply.ObjectWritten written -> written;
            case ObjectReply.ObjectRejected rejected ->
                    throw of(rejected.reason(), rejected.detail());
            case ObjectReply.ObjectAccepted _, ObjectReply.PartitionFenced _ ->
                    throw new IllegalStateException(
                            "unexpected reply to an object write: " + reply);
        };
    }

    public static S3Exception of(Rejection reason, String detail) {
        return switch (reason) {
            case BUCKET_FENCED, WRITES_PAUSED, WRONG_PARTITION, LOG_RECOVERED ->
                    S3Error.OPERATION_ABORTED.failure();
            case NO_SUCH_UPLOAD -> S3Error.NO_SUCH_UPLOAD.failure();
            case INVALID_PART -> S3Error.INVALID_PART.failure();
            case INVALID_PART_ORDER -> S3Error.INVALID_PART_ORDER.failure();
            case ENTITY_TOO_SMALL -> S3Error.ENTITY_TOO_SMALL.failure();
            case PRECONDITION_FAILED -> S3Error.PRECONDITION_FAILED.failure();
            case CONDITIONAL_CONFLICT ->
                    S3Error.CONDITIONAL_REQUEST_CONFLICT.failure().with("Condition", detail);
            case NO_SUCH_KEY -> S3Error.NO_SUCH_KEY.failure();
            case NO_SUCH_VERSION -> S3Error.NO_SUCH_VERSION.failure();
            case IS_DELETE_MARKER -> VersionParameter.isDeleteMarker();
            case OBJECT_LOCKED ->
                    S3Error.ACCESS_DENIED.failure(
                            "Access Denied because object protected by object lock.");
            case LOCK_NOT_ENABLED ->
                    S3Error.INVALID_REQUEST.failure("Bucket is missing Object Lock Configuration");
            case INVALID_BUCKET_STATE -> S3Error.INVALID_BUCKET_STATE.failure(detail);
            case BUCKET_EXISTS -> S3Error.BUCKET_ALREADY_EXISTS.failure();
            case TOO_MANY_BUCKETS ->
                    S3Error.TOO_MANY_BUCKETS.failure(
                            detail
                                    + " Delete a bucket, or ask the operator to raise the limit"
                                    + " of a tenant (cyxcloud user quota --buckets). Root has none.");
            case TOO_MANY_ANNOTATIONS -> S3Error.ANNOTATION_LIMIT_EXCEEDED.failure();
            case NO_SUCH_BUCKET -> S3Error.NO_SUCH_BUCKET.failure();
            case BUCKET_NOT_EMPTY -> S3Error.BUCKET_NOT_EMPTY.failure();
            case DELETION_SUPERSEDED -> S3Error.OPERATION_ABORTED.failure();
            case BAD_DIGEST ->
                    S3Error.BAD_DIGEST.failure(
                            "The checksum you specified did not match the calculated checksum.");
            case LEASE_EXPIRED ->
                    S3Error.REQUEST_TIMEOUT.failure("The upload took too long: " + detail);
            case INVALID_ARGUMENT -> S3Error.INVALID_ARGUMENT.failure(detail);
        };
    }
}
