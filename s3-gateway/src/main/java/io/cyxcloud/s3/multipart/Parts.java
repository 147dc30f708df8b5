package io.cyxcloud.s3.multipart;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.UploadChecksum;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.query.PartPage;
import io.cyxcloud.events.state.UploadRow;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import org.jspecify.annotations.Nullable;

/** Helpers that the multipart upload operations share. */
final class Parts {
    private Parts() {}

    /** Returns an in-progress upload and a page of its parts, or throws NoSuchUpload. */
    static PartPage page(
            S3Call call, BucketId bucket, UploadId upload, int afterPart, int partsMax) {
        return call.backend()
                .metadata()
                .parts(bucket, call.key(), upload, afterPart, partsMax)
                .orElseThrow(
                        () -> S3Error.NO_SUCH_UPLOAD.failure().with("UploadId", upload.toString()));
    }

    /** Returns an in-progress upload without its parts. */
    static UploadRow row(S3Call call, BucketId bucket, UploadId upload) {
        return page(call, bucket, upload, 0, 0).upload();
    }

    /**
     * Returns the checksum algorithm of all parts, or null if the upload was created without one.
     */
    static @Nullable ChecksumAlgorithm algorithm(ObjectTemplate template) {
        UploadChecksum checksum = template.checksum();
        return checksum == null ? null : ChecksumAlgorithm.ofName(checksum.algorithm());
    }

    static void commit(S3Call call, BucketId bucket, UploadId upload, UploadPart part) {
        S3ErrorMapper.accepted(
                call.backend()
                        .metadata()
                        .execute(
                                new ObjectCommand.CommitPart(
                                        call.backend().commandId(),
                                        bucket,
                                        call.key(),
                                        upload,
                                        part)));
    }
}
