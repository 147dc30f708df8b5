package io.cyxcloud.s3.multipart;

import io.cyxcloud.events.object.PartReference;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Names the part at fault in the errors of CompleteMultipartUpload. */
final class PartErrors {
    private PartErrors() {}

    static S3Exception invalid(PartReference part) {
        return naming(part, S3Error.INVALID_PART.failure());
    }

    /**
     * Adds the first part that explains an InvalidPart or EntityTooSmall rejection. Adds nothing if
     * the parts have changed since, so that none does.
     *
     * @param stored the upload's parts by number; null if the upload has ended
     */
    static S3Exception describe(
            S3Exception rejection,
            List<PartReference> listed,
            @Nullable Map<Integer, UploadPart> stored) {
        if (stored == null) {
            return rejection;
        }
        for (PartReference reference : listed) {
            UploadPart part = stored.get(reference.number());
            if (part == null || !part.etag().equalsIgnoreCase(reference.etag())) {
                return rejection.error() == S3Error.INVALID_PART ? invalid(reference) : rejection;
            }
            if (rejection.error() == S3Error.ENTITY_TOO_SMALL
                    && part.sizeBytes() < UploadPart.SIZE_BYTES_MIN) {
                return naming(
                        reference,
                        rejection
                                .with("ProposedSize", part.sizeBytes())
                                .with("MinSizeAllowed", UploadPart.SIZE_BYTES_MIN));
            }
        }
        return rejection;
    }

    private static S3Exception naming(PartReference part, S3Exception failure) {
        return failure.with("PartNumber", part.number()).with("ETag", part.etag());
    }
}
