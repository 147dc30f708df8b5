package io.cyxcloud.s3.dispatch;

import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.AsOf;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.request.S3Call;
import java.util.EnumSet;
import java.util.Set;

/** Applies the restrictions of a snapshot's alias and of a read-through migration to a request. */
final class BucketModes {
    private static final Set<Operation> READS_SNAPSHOT =
            EnumSet.of(
                    Operation.HEAD_BUCKET,
                    Operation.GET_BUCKET_LOCATION,
                    Operation.LIST_OBJECTS,
                    Operation.LIST_OBJECTS_V2,
                    Operation.LIST_OBJECT_VERSIONS,
                    Operation.LIST_MULTIPART_UPLOADS,
                    Operation.GET_OBJECT,
                    Operation.HEAD_OBJECT,
                    Operation.GET_OBJECT_ATTRIBUTES,
                    Operation.GET_OBJECT_ACL,
                    Operation.OBJECT_TAGGING,
                    Operation.GET_OBJECT_ANNOTATION,
                    Operation.LIST_OBJECT_ANNOTATIONS);

    /** These do not depend on the key's versions, or can read them at the source. */
    private static final Set<Operation> WITHOUT_PULL =
            EnumSet.of(
                    Operation.GET_OBJECT,
                    Operation.HEAD_OBJECT,
                    Operation.UPLOAD_PART,
                    Operation.UPLOAD_PART_COPY,
                    Operation.LIST_PARTS,
                    Operation.ABORT_MULTIPART_UPLOAD);

    /** These writes pull the key themselves, once they have passed their other checks. */
    private static final Set<Operation> PULLS_LATER =
            EnumSet.of(
                    Operation.PUT_OBJECT,
                    Operation.COPY_OBJECT,
                    Operation.CREATE_MULTIPART_UPLOAD,
                    Operation.COMPLETE_MULTIPART_UPLOAD,
                    Operation.PUT_OBJECT_ACL,
                    Operation.DELETE_OBJECT,
                    Operation.OBJECT_TAGGING,
                    Operation.UPDATE_OBJECT_ENCRYPTION,
                    Operation.OBJECT_RETENTION,
                    Operation.OBJECT_LEGAL_HOLD);

    private BucketModes() {}

    /** Prepares an authorized request to an existing bucket, or throws an S3 error. */
    static void admit(S3Call call, Operation operation) {
        boolean isRead = call.head().method().equals("GET") || call.head().method().equals("HEAD");
        if (call.target() != null && call.target().isSnapshot()) {
            if (!isRead || !READS_SNAPSHOT.contains(operation)) {
                throw S3Error.ACCESS_DENIED.failure(
                        "A snapshot's objects can only be listed and read. Fork it to change them.");
            }
            if (AsOf.isRequested(call.head())) {
                throw S3Error.INVALID_REQUEST.failure("A snapshot cannot be read as of a time.");
            }
            return;
        }
        String key = call.resource().key();
        if (operation == Operation.DELETE_BUCKET
                || AsOf.isRequested(call.head())
                || (operation == Operation.BUCKET_VERSIONING && !isRead)) {
            if (ReadThrough.of(call).isPresent()) {
                throw S3Error.INVALID_BUCKET_STATE.failure(
                        "This is not possible while the bucket reads through to the source of its migration.");
            }
        } else if (operation == Operation.LIST_OBJECT_VERSIONS) {
            if (ReadThrough.of(call).filter(source -> !source.isCopied()).isPresent()) {
                throw S3Error.INVALID_BUCKET_STATE.failure(
                        "Versions cannot be listed until the bucket's migration has copied them all.");
            }
        } else if (key != null
                && operation != Operation.GET_PART
                && (isRead || !PULLS_LATER.contains(operation))
                && (!WITHOUT_PULL.contains(operation)
                        || (isRead && call.query().has("partNumber")))) {
            ReadThrough.pull(call);
        }
    }
}
