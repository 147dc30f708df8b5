package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.api.row.UploadRow;

/**
 * Limits the slices of an upload, so that its object fits into one record whichever parts follow.
 */
final class SliceBudget {
    private static final int MANIFEST_BYTES = 132;
    private static final int SLICE_BYTES = 28;
    private static final int ETAG_BYTES = 16;

    /** The slice that each part gets when a snapshot or a fork shares the object. */
    private static final int SHARED_BYTES = 9;

    private static final int ATTRIBUTES_BYTES = 100_000;

    /** What 10,000 uploaded parts without checksums leave of the record: about 1 MB. */
    private static final int SPARE_BYTES =
            Topics.RECORD_BYTES_MAX
                    - ATTRIBUTES_BYTES
                    - UploadPart.NUMBER_MAX * (MANIFEST_BYTES + ETAG_BYTES + SHARED_BYTES);

    private SliceBudget() {}

    /** Returns how many bytes more than an uploaded part this part adds to the object's record. */
    static int cost(UploadPart part) {
        return (part.stream().slice() == null ? 0 : SLICE_BYTES)
                + part.rest().size() * (MANIFEST_BYTES + SLICE_BYTES);
    }

    /** Returns whether the upload can take the part. A replaced part is not refunded. */
    static boolean admits(UploadRow upload, UploadPart part) {
        int checksumBytes =
                part.checksums().values().stream()
                        .mapToInt(base64 -> base64.length() * 3 / 4)
                        .max()
                        .orElse(0);
        int cost = cost(part);
        return cost == 0
                || upload.sliceBytes() + cost
                        <= SPARE_BYTES - UploadPart.NUMBER_MAX * checksumBytes;
    }
}
